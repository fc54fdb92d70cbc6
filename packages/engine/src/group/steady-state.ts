/**
 * Connects one group to the fast path for a stable leader (core steady-state.ts), which driver/coalescing.ts takes for
 * many groups at once.
 */

import {
  acceptOf,
  acceptReplyOf,
  NO_EFFECTS,
  type Effects,
  type Message,
  type NextInstance,
  type Proposed,
  type Send,
  type Speaker,
  type Vote,
} from '@gaios/core';
import type { CoalescedGroup } from '../driver/coalescing.ts';
import type { Due } from '../util/deadlines.ts';
import type { Driven } from '../driver/driver.ts';
import type { GroupBootstrap } from '../recovery/bootstrap.ts';
import type { GroupShared } from './types.ts';
import type { GuardedReplica } from '../driver/guarded-replica.ts';
import type { Tuning } from '../api/tuning.ts';

/** The shortest interval between two ticks of a replica. */
export const TICK_MIN_MS = 1;

export interface SteadyStateHost extends Driven, Due {
  readonly bootstrap: GroupBootstrap;
  readonly tuning: Pick<Tuning, 'announceDelayMs'>;
  readonly isStopped: boolean;
  readonly leads: boolean;
  readonly historyId: number;
  receive(from: Speaker, message: Message, historyId: number): void;
  send(send: Send): void;
}

export class GroupSteadyState implements CoalescedGroup {
  readonly groupIdx: number;
  readonly life: number;
  readonly #group: SteadyStateHost;
  readonly #replica: GuardedReplica;
  readonly #shared: Pick<GroupShared, 'driver' | 'deadlines' | 'self'>;

  constructor(
    group: SteadyStateHost,
    replica: GuardedReplica,
    shared: Pick<GroupShared, 'driver' | 'deadlines' | 'self'>,
  ) {
    this.groupIdx = group.groupIdx;
    this.life = group.bootstrap.life;
    this.#group = group;
    this.#replica = replica;
    this.#shared = shared;
  }

  get historyId(): number {
    return this.#group.historyId;
  }

  get isStopped(): boolean {
    return this.#group.isStopped;
  }

  propose(bytesMax: number): Pick<Proposed, 'next' | 'to'> | undefined {
    const proposed = this.#group.leads ? this.#replica.proposeNext(bytesMax) : undefined;
    if (proposed === undefined) return undefined;
    this.#perform(proposed.effects);
    const { next, to } = proposed;
    const { links } = this.#shared.driver.outbox;
    let shared = to;
    for (const nodeId of to) {
      // Send a separate `Accept` to a follower whose link does not admit the shared message. The shared message goes on
      // the consensus channel, where it may find no room, or would overtake a large value.
      if (links.at(nodeId)?.admits(this.groupIdx, 'Accept', next.value.length) !== false) continue;
      this.#group.send({ to: nodeId, historyId: this.historyId, message: acceptOf(next), after: 0 });
      shared = shared.filter((each) => each !== nodeId);
    }
    return shared === to ? proposed : { next, to: shared };
  }

  accept(from: Speaker, historyId: number, next: NextInstance): boolean {
    const effects = this.#replica.acceptNext(from, historyId, next);
    // Unlike `#perform`, this sets no deadline, because accepting a value gives a follower nothing to do later.
    if (effects !== undefined) this.#shared.driver.performStep(this.#group, effects);
    return effects !== undefined;
  }

  count(voters: readonly Speaker[], historyId: number, vote: Vote): void {
    const effects = this.#replica.countNext(voters, historyId, vote);
    if (effects === undefined) {
      const message = acceptReplyOf(vote, this.#shared.self.storageId);
      for (const voter of voters) this.#group.receive(voter, message, historyId);
    } else if (effects !== NO_EFFECTS) {
      this.#perform(effects);
    }
  }

  /**
   * Performs the effects of a step on the leader, and makes sure that the group has a deadline. An earlier deadline is
   * kept, since the group computes its next deadline when that deadline comes. If the present deadline is within
   * `announceDelayMs`, it is soon enough for anything that a step starts, so no new deadline is computed.
   */
  #perform(effects: Effects): void {
    const { driver, deadlines } = this.#shared;
    driver.performStep(this.#group, effects);
    const { heapIndex, dueMs, tuning } = this.#group;
    const isSet = heapIndex >= 0;
    if (isSet && dueMs <= driver.nowMs + tuning.announceDelayMs) return;
    const nextMs = Math.max(this.#replica.stepDeadlineMs, driver.nowMs + TICK_MIN_MS);
    if (!isSet || dueMs > nextMs) deadlines.set(this.#group, nextMs);
  }
}
