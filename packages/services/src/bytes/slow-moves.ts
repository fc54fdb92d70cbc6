/**
 * Logs the values that wait long for their slot to move (docs/operating.md, "Slow proposals"). Such a value waits in its handle,
 * which may be in another process. So the node that has refused the value watches the slot until it takes values again.
 */

import type { MachinesContext } from '../machines/context.ts';
import { timeLeft, type ServedGroup } from '@gaios/engine/internal';
import type { SlotFinder } from './slot-finder.ts';

/** How often a slot is looked for, once its value is slow, ms. */
const CHECK_MS = 100;
/** The time for one search, ms. */
const FIND_MS = 2_000;
/** How long a slot is watched beyond the limit for a slow proposal, ms. */
const WATCH_MS_MAX = 30_000;
/** Callers with an old route are refused too, perhaps for thousands of slots. So only this many that have left are watched. */
const LEFT_SLOTS_MAX = 16;

export interface RefusedValue {
  readonly smId: number;
  readonly slot: number;
  readonly key: string | undefined;
  /** How long its caller may still wait. */
  readonly timeoutMs: number;
}

export class SlowMoves {
  readonly #context: MachinesContext;
  readonly #finder: Pick<SlotFinder, 'find'>;
  /** By `smId/slot`. The first value that a slot refuses stands for all. */
  readonly #watched = new Set<string>();

  constructor(context: MachinesContext, finder: Pick<SlotFinder, 'find'>) {
    this.#context = context;
    this.#finder = finder;
  }

  refused(group: ServedGroup, value: RefusedValue): void {
    const { smId, slot, timeoutMs } = value;
    const id = `${smId}/${slot}`;
    const isFrozen = group.executor.slots.get(smId)?.get(slot)?.state === 'leaving';
    if (group.slowProposals === undefined || timeoutMs < group.tuning.slowProposalMs) return;
    if (this.#watched.has(id) || (!isFrozen && this.#watched.size >= LEFT_SLOTS_MAX)) return;
    this.#watched.add(id);
    void this.#watch(group, value, isFrozen).finally(() => this.#watched.delete(id));
  }

  async #watch(
    group: ServedGroup,
    { smId, slot, key, timeoutMs }: RefusedValue,
    wasFrozen: boolean,
  ): Promise<void> {
    const { clock } = this.#context;
    const { groupIdx, tuning } = group;
    const startMs = clock.monotonicMs();
    // If the slot had left already, an owner that does not answer is no sign of a move.
    const isMoving = (): Promise<boolean> =>
      this.#finder.find(smId, slot, timeLeft(clock, { timeoutMs: FIND_MS })).then(
        (found) => found?.isFrozen !== false,
        () => wasFrozen,
      );
    await this.#sleep(tuning.slowProposalMs);
    if (group.isStopped || !(await isMoving())) return;
    const untilMs = startMs + Math.min(timeoutMs, tuning.slowProposalMs + WATCH_MS_MAX);
    while (clock.monotonicMs() < untilMs && !group.isStopped && (await isMoving()))
      await this.#sleep(CHECK_MS);
    if (!group.isStopped) group.slowProposals?.reportMove(startMs, { groupIdx, smId, slot, key });
  }

  /** Sets no timer of its own, so that nothing is left when the node has closed. */
  #sleep(ms: number): Promise<unknown> {
    const { clock, deadlines } = this.#context;
    return new Promise((onDue) =>
      deadlines.set({ dueMs: Infinity, heapIndex: -1, onDue }, clock.monotonicMs() + ms),
    );
  }
}
