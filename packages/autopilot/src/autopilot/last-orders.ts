/** What the leader of group 0 has last told this node, and whether it can tell it more. */

import type { Member } from '@gaios/core';
import type { AutopilotContext } from '@gaios/engine/internal';
import { validMs } from './context.ts';
import type { Orders } from './coordinator.ts';
import type { Roster } from './roster.ts';

export class LastOrders {
  /** When the last orders came. */
  atMs = -Infinity;
  readonly #context: AutopilotContext;
  readonly #roster: Roster;
  #orders: Orders | undefined;

  constructor(context: AutopilotContext, roster: Roster) {
    this.#context = context;
    this.#roster = roster;
  }

  received(orders: Orders, nowMs: number): void {
    this.#orders = orders;
    this.atMs = nowMs;
  }

  get fresh(): Orders | undefined {
    const { clock, options } = this.#context.node;
    return clock.monotonicMs() < this.atMs + validMs(options.tuning) ? this.#orders : undefined;
  }

  /** Without a quorum in group 0, or with a leader that runs without `discover`, there will be none. */
  get mayCome(): boolean {
    const zero = this.#context.groups.at(0);
    return (
      zero !== undefined && !zero.isStopped && zero.quorum.waitsFor === undefined && !this.isLeaderManual
    );
  }

  /** Whether the leader runs without `discover`. */
  get isLeaderManual(): boolean {
    const leader = this.#leader && this.#roster.factsOf(this.#leader);
    return leader?.state === 'up' && leader.phase === undefined;
  }

  get #leader(): Member | undefined {
    const zero = this.#context.groups.at(0);
    return zero?.members.find(({ nodeId }) => nodeId === zero.view.leader);
  }
}
