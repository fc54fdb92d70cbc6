/**
 * A signal for each stretch of time in which this node is the master of a group. A lease begins and ends without an
 * event, so it is polled, but only while this node leads and somebody has work for the master.
 */

import { GaiosError } from '@gaios/sm-base';
import type { Due, ServedGroup, NodeContext } from '@gaios/engine/internal';

export class Mastership implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #group: ServedGroup;
  readonly #shared: NodeContext;
  readonly #polled: () => void;
  #current: { readonly version: number; readonly controller: AbortController } | undefined;
  #isStopped = false;

  /** `polled` is called when it is time for the next `check`. */
  constructor(group: ServedGroup, shared: NodeContext, polled: () => void) {
    this.#group = group;
    this.#shared = shared;
    this.#polled = polled;
  }

  /** The signal of the present mastership; undefined if this node is not the master. Aborts that of an earlier one. */
  check(): AbortSignal | undefined {
    const { master, leads, tuning, isStopped, executor } = this.#group;
    const { clock, deadlines } = this.#shared;
    const mayLead = leads && !isStopped && !this.#isStopped;
    const version = mayLead && !executor.isStalled && master.isMine ? master.known.version : 0;
    if (this.#current?.version !== version) this.end();
    if (mayLead && this.heapIndex < 0)
      deadlines.set(this, clock.monotonicMs() + tuning.heartbeatIntervalMs / 2);
    if (version === 0) return undefined;
    this.#current ??= { version, controller: new AbortController() };
    return this.#current.controller.signal;
  }

  onDue(): void {
    this.#polled();
  }

  stop(): void {
    this.#isStopped = true;
    this.#shared.deadlines.remove(this);
    this.end();
  }

  /** Aborts the signal. If this node stays the master, the next `check` returns a new one. */
  end(): void {
    const ended = this.#current;
    this.#current = undefined;
    const facts = { groupIdx: this.#group.groupIdx };
    ended?.controller.abort(new GaiosError('NOT_MASTER', 'this node is no longer the master', { facts }));
  }
}
