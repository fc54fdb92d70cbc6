/**
 * Notices when deletions have emptied a segment. It is removed only by the next flush, and on a quiet node the journal
 * may take days to fill, so the engine flushes early then.
 */

import type { GroupWrite } from '@gaios/sm-base';
import type { Tables } from '../tables/tables.ts';

export class Reclaimable {
  readonly #tables: Tables;
  /** For each group: below which instance it was deleted since the last flush began. */
  readonly #deleted = new Map<number, number>();
  #isReviewed = true;
  #isDue = false;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /** Whether a flush would free a segment, as of the last `review`. */
  get isDue(): boolean {
    return this.#isDue;
  }

  get mayBeDue(): boolean {
    return this.#isDue || !this.#isReviewed;
  }

  note(writes: readonly GroupWrite[]): void {
    for (const { groupIdx, drop, deleteBelow } of writes) {
      if (drop === undefined && deleteBelow === undefined) continue;
      const below = drop ? Infinity : (deleteBelow ?? 0);
      this.#deleted.set(groupIdx, Math.max(below, this.#deleted.get(groupIdx) ?? 0));
      this.#isReviewed = false;
    }
  }

  /** `segmentBytes`: the size at which a segment ends now. Throws STORAGE_DAMAGED, as the flush would. */
  review(segmentBytes: () => number): void {
    if (this.#isReviewed) return;
    this.#isReviewed = true;
    const rows = this.#tables.segmentRows();
    // The last segment is still being filled, unless the room has become short.
    const closed = (rows.at(-1)?.bytes ?? 0) > segmentBytes() ? rows : rows.slice(0, -1);
    if (closed.length === 0) return;
    const gone = new Map<number, number>();
    for (const [groupIdx, below] of this.#deleted) {
      for (const { segment, lastInstanceId } of this.#tables.extents.headsOf(this.#tables.group(groupIdx))) {
        if (lastInstanceId < below) gone.set(segment, (gone.get(segment) ?? 0) + 1);
      }
    }
    this.#isDue = closed.some(({ segment, extentCount }) => gone.get(segment) === extentCount);
  }

  /** Call when a flush begins. */
  flushed(): void {
    this.#deleted.clear();
    this.#isDue = false;
  }
}
