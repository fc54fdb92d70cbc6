/** What the recipes need of a `Node` or a `Client`. */

import type { AnyMachine, Handle } from '@gaios/machine/caller';
import type { CleanUp, HandleOptions, Timing } from '@gaios/handles/internal';

export interface Caller {
  machine<M extends AnyMachine>(smId: number, options?: HandleOptions): Handle<M>;
  readonly timing: Timing;
  /** Without it, what the caller holds when it closes has to run out. */
  onClose?(cleanUp: CleanUp): unknown;
}
