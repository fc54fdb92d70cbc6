/**
 * The proposals that wait for a check before they may go to their group, and those that were made after them. A node's
 * proposals to one group are executed in the order of the calls, so none may overtake one that waits.
 */

import { GaiosError, type Clock } from '@gaios/sm-base';
import type { Tuning } from '../api/tuning.ts';
import { notExecuted } from '../util/errors.ts';
import { limited, timeLeft, type TimeLeft } from '../util/with-timeout.ts';

interface HoldingGroup {
  readonly groupIdx: number;
  readonly tuning: Pick<Tuning, 'maxPending' | 'maxWaitingForRoom'>;
}

interface Queue {
  count: number;
  /** Resolves when all its calls have gone on, or have failed. */
  emptied: Promise<unknown>;
}

export class HeldCalls {
  readonly #clock: Clock;
  readonly #queues = new Map<HoldingGroup, Queue>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  has(group: HoldingGroup): boolean {
    return this.#queues.size > 0 && this.#queues.has(group);
  }

  /** @throws GaiosError OVERLOADED */
  checkRoom(group: HoldingGroup): void {
    const { groupIdx, tuning } = group;
    if (!this.has(group) || this.#queues.get(group)!.count < tuning.maxPending + tuning.maxWaitingForRoom)
      return;
    throw new GaiosError('OVERLOADED', 'too many proposals wait to be checked', { facts: { groupIdx } });
  }

  /** Calls `propose` after `checked`, which must keep to the limits of `options` itself, and after all earlier calls. */
  async add<T>(
    group: HoldingGroup,
    checked: Promise<unknown> | undefined,
    options: ReturnType<TimeLeft>,
    propose: (left: ReturnType<TimeLeft>) => Promise<T>,
  ): Promise<T> {
    const left = timeLeft(this.#clock, options);
    const queue = this.#queues.get(group) ?? { count: 0, emptied: Promise.resolve() };
    const earlier = queue.emptied;
    let leave!: (after: Promise<unknown>) => void;
    queue.emptied = new Promise((resolve) => (leave = resolve));
    queue.count++;
    this.#queues.set(group, queue);
    try {
      await checked;
      await limited(this.#clock, earlier, { facts: { groupIdx: group.groupIdx }, ...left() });
      // oxlint-disable-next-line typescript/return-await -- the next call may follow as soon as this one is passed on
      return propose(left());
    } catch (error) {
      throw notExecuted(error);
    } finally {
      if (--queue.count === 0) this.#queues.delete(group);
      leave(earlier);
    }
  }
}
