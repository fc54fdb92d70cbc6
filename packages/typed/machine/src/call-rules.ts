/**
 * The port through which the recipes refuse calls before the log. The services ask it about each call of a typed machine.
 * It never decides what an entry does, so the entries that are in the log replay as they ran.
 */

import type { MachineTarget } from '@gaios/handles/internal';
import type { Clock } from '@gaios/sm-base';
import type { Definition } from './replica/definition.ts';

/** What a rule may know of the machine that a call has reached, and of its node. */
export interface CalledMachine {
  readonly facts: MachineTarget;
  readonly clock: Pick<Clock, 'wallMs'>;
  /** The time that the group agrees on. `leadMs` says how far that is ahead of the clocks. */
  readonly agreedTime: { presentMs(): number; leadMs(): number };
  /** The node's option `performEffects`. */
  readonly performsEffects: boolean;
}

/** Throws to refuse a call. `definition` is the version in force, and `argument` is the output of its schema. */
export type CallRule = (
  machine: CalledMachine,
  definition: Definition,
  name: string,
  argument: Uint8Array,
) => void;

export interface CallRules {
  /** Checks a call of any kind, after its schema and `authorize`. */
  readonly checkCall: CallRule;
  /** Checks a command once more, just before it is proposed. */
  readonly checkCommand: CallRule;
  /** Whether a member is one of the calls of `TypedCaller.optIn`, and not a user's own member with such a name. */
  readonly needsOptIn: (definition: Definition, name: string) => boolean;
}
