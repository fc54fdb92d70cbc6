/**
 * Holds proposals that must wait for an asynchronous check before they may go to their group, and also the proposals
 * made after them. A node's proposals to one group are executed in the order of the calls, so no proposal may overtake
 * a held proposal. Held proposals have the same memory limits as the proposals that are under way.
 */

import { GaiosError, type Clock } from '@gaios/sm-base';
import type { Telemetry } from '../api/telemetry.ts';
import type { Tuning } from '../api/tuning.ts';
import { notExecuted } from '../util/errors.ts';
import { limited, timeLeft, type TimeLeft } from '../util/with-timeout.ts';

interface HoldingGroup {
  readonly groupIdx: number;
  readonly tuning: Pick<Tuning, 'maxPending' | 'pendingBytesMax' | 'maxWaitingForRoom'>;
}

/** Values that are proposed with one call. */
interface Load {
  readonly values: readonly Uint8Array[];
  readonly waitForRoom?: boolean | undefined;
}

interface Queue {
  count: number;
  /** The number of held values; `bytes` is their size. Neither field counts calls with `waitForRoom`. */
  pending: number;
  bytes: number;
  /** Resolves when all calls that are now in the queue have been passed on, or have failed. */
  emptied: Promise<unknown>;
}

const sizeOf = ({ values, waitForRoom }: Load): Pick<Queue, 'pending' | 'bytes'> =>
  waitForRoom === true
    ? { pending: 0, bytes: 0 }
    : { pending: values.length, bytes: values.reduce((sum, { length }) => sum + length, 0) };

export class HeldCalls {
  readonly #clock: Clock;
  readonly #telemetry: Pick<Telemetry, 'count'>;
  readonly #queues = new Map<HoldingGroup, Queue>();

  constructor({ clock, telemetry }: { readonly clock: Clock; readonly telemetry: Pick<Telemetry, 'count'> }) {
    this.#clock = clock;
    this.#telemetry = telemetry;
  }

  has(group: HoldingGroup): boolean {
    return this.#queues.size > 0 && this.#queues.has(group);
  }

  /**
   * Checks that these values fit beside the calls that are already held for the group.
   * @throws GaiosError OVERLOADED
   */
  checkRoom(group: HoldingGroup, values: Load['values'], waitForRoom?: boolean): void {
    if (!this.has(group)) return;
    const { groupIdx, tuning } = group;
    const [queue, { pending, bytes }] = [this.#queues.get(group)!, sizeOf({ values, waitForRoom })];
    const fits =
      queue.pending + pending <= tuning.maxPending && queue.bytes + bytes <= tuning.pendingBytesMax;
    const hasRoom = fits || pending === 0 || queue.pending === 0;
    if (hasRoom && queue.count < tuning.maxPending + tuning.maxWaitingForRoom) return;
    this.#telemetry.count('gaios_overload_refusals_total', values.length, { place: 'proposals' });
    throw new GaiosError('OVERLOADED', 'too many proposals wait to be checked', { facts: { groupIdx } });
  }

  /**
   * Holds a call, and calls `propose` once `checked` has resolved and all earlier calls have been passed on. `checked`
   * must itself obey the timeout and the signal in `options`.
   */
  async add<T>(
    group: HoldingGroup,
    load: Load,
    checked: Promise<unknown> | undefined,
    options: ReturnType<TimeLeft>,
    propose: (left: ReturnType<TimeLeft>) => Promise<T>,
  ): Promise<T> {
    const left = timeLeft(this.#clock, options);
    const queue = this.#queues.get(group) ?? { count: 0, pending: 0, bytes: 0, emptied: Promise.resolve() };
    const earlier = queue.emptied;
    let leave!: (after: Promise<unknown>) => void;
    queue.emptied = new Promise((resolve) => (leave = resolve));
    const { pending, bytes } = sizeOf(load);
    queue.count++;
    queue.pending += pending;
    queue.bytes += bytes;
    this.#queues.set(group, queue);
    try {
      await checked;
      await limited(this.#clock, earlier, { facts: { groupIdx: group.groupIdx }, ...left() });
      // oxlint-disable-next-line typescript/return-await -- the next call may follow as soon as this one is passed on
      return propose(left());
    } catch (error) {
      throw notExecuted(error);
    } finally {
      queue.pending -= pending;
      queue.bytes -= bytes;
      if (--queue.count === 0) this.#queues.delete(group);
      leave(earlier);
    }
  }
}
