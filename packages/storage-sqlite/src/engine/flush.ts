/**
 * A fold moves a lot out of the journal. It appends the lot unchanged to a segment, unless the lot is in one already.
 * Then it updates the index: the latest meta of each group, what was deleted, and where the values of the records are.
 * It runs in steps (background.ts), so that nobody waits long for it.
 *
 * The index must not become durable before the segment, and the journal file may be overwritten only when both are
 * durable. A crash in between is harmless: the next opening applies the whole journal again on top of the tables,
 * except for groups whose row says that it already includes the commit.
 */

import type { Work } from './background.ts';
import type { Checkpoint } from './wal-checkpoint.ts';
import { pageBytes } from '../folder/files.ts';
import type { Frames, LotPlace } from '../journal/buffer.ts';
import type { GroupOverlay, Overlay } from './memtable.ts';
import type { Segments } from '../journal/segments.ts';
import type { EngineSizes } from '../base/sizes.ts';
import type { Tables } from '../tables/tables.ts';

export interface FoldParts {
  readonly tables: Tables;
  readonly overlay: Overlay;
  readonly segments: Segments;
  /** If absent, the caller makes durable what was written to SQLite. */
  readonly checkpoint?: Checkpoint;
  readonly sizes: EngineSizes;
}

/** The lot to be moved out of the journal, or to be indexed where it is. */
export interface FoldedLot {
  readonly frames: Frames;
  /** The last commit in the lot. */
  readonly upTo: number;
  /** Where to write the lot. Default: after the contents of the last segment, or in a new one. */
  readonly into?: LotPlace;
  /** Set if the lot is already in a segment, durably. */
  readonly standsAt?: LotPlace | undefined;
}

export class Fold {
  /** Where the next lot may be written directly, even while this fold is still running. */
  readonly behind: LotPlace;
  readonly #parts: FoldParts;
  readonly #frames: Frames;
  readonly #upTo: number;
  readonly #place: LotPlace;
  readonly #groups: readonly GroupOverlay[];
  readonly #node: Uint8Array | undefined;
  /** Bytes to append to the segment: the whole lot, or none if it is already there. */
  readonly #toAppend: number;
  #appended = 0;
  /** Number of groups that are already in the index. */
  #indexed = 0;

  /**
   * Freezes the overlay, which holds exactly what the frames hold: everything up to `upTo`. Before that, it opens the
   * only file that the fold needs, so a shortage (base/shortage.ts) leaves everything as it was.
   */
  constructor(parts: FoldParts, { frames, upTo, into, standsAt }: FoldedLot) {
    this.#parts = parts;
    this.#frames = frames;
    this.#upTo = upTo;
    this.#place = standsAt ?? into ?? this.#placeBehind(parts.tables.segmentRows().at(-1), frames.length);
    this.#toAppend = standsAt === undefined ? frames.length : 0;
    const { segment, position } = this.#place;
    if (this.#toAppend > 0) parts.segments.begin(segment);
    this.behind = this.#placeBehind({ segment, bytes: position + frames.length }, 0);
    this.#groups = parts.overlay.freeze().toSorted((a, b) => a.groupIdx - b.groupIdx);
    this.#node = parts.overlay.nodeRecord;
  }

  /** From 0 to 1. Indexing a group counts as much as appending `lotBytesPerGroup`. */
  get progress(): number {
    const groupCost = this.#parts.sizes.lotBytesPerGroup;
    const parts = this.#toAppend + this.#groups.length * groupCost;
    return parts === 0 ? 1 : (this.#appended + this.#indexed * groupCost) / parts;
  }

  /** When it is finished, the frames are no longer needed. */
  *run(): Work {
    const { overlay, checkpoint, segments, tables } = this.#parts;
    const before = tables.segmentRows();
    if (this.#toAppend > 0) yield* this.#append(this.#place);
    yield* this.#index(this.#place);
    if (checkpoint !== undefined) yield* checkpoint.run();
    overlay.release(this.#groups);
    overlay.releaseNode(this.#node);
    for (const { segment } of before) if (!tables.hasSegment(segment)) segments.remove(segment);
  }

  /** A place for `length` bytes after the first `bytes` of a segment, or in a new segment. */
  #placeBehind({ segment, bytes } = { segment: 0, bytes: Infinity }, length: number): LotPlace {
    // Pages of a segment are never written twice.
    const position = Math.ceil(bytes / pageBytes) * pageBytes;
    const fits = position === 0 || position + length <= this.#parts.sizes.segmentBytes;
    return fits ? { segment, position } : { segment: segment + 1, position: 0 };
  }

  *#append({ segment, position }: LotPlace): Work {
    const { segments, sizes } = this.#parts;
    const file = segments.begin(segment);
    let unsynced = 0;
    for (const { bytes, at, lotAt, length } of this.#frames.stretches) {
      for (let done = 0; done < length;) {
        const piece = Math.min(length - done, sizes.pieceBytes - unsynced);
        segments.write(segment, position + lotAt + done, { bytes, at: at + done, length: piece });
        done += piece;
        unsynced += piece;
        this.#appended += piece;
        if (unsynced < sizes.pieceBytes) continue;
        yield file;
        unsynced = 0;
      }
    }
    if (unsynced > 0) yield file;
  }

  *#index(place: LotPlace): Work {
    const { tables, sizes, checkpoint } = this.#parts;
    while (this.#indexed < this.#groups.length) {
      const slice = this.#groups.slice(this.#indexed, this.#indexed + sizes.sliceGroupsMax);
      tables.transaction(() => {
        tables.putSegment(place.segment, place.position + this.#frames.length);
        for (const group of slice) this.#indexGroup(group, place);
      });
      checkpoint?.guard();
      this.#indexed += slice.length;
      yield undefined;
    }
    tables.transaction(() => {
      // Needed even if nothing in the lot is indexed, because the next lot goes after it.
      tables.putSegment(place.segment, place.position + this.#frames.length);
      if (this.#node) tables.putNode({ record: this.#node, lastCommit: this.#upTo });
      const { segment, position } = this.behind;
      tables.putJournal({ foldedCommit: this.#upTo, nextSegment: segment, nextPosition: position });
    });
    checkpoint?.guard();
  }

  /** Deletes first, because a record below the limit may have been written after the deletion. */
  #indexGroup({ groupIdx, frozen, frozenBelow }: GroupOverlay, place: LotPlace): void {
    const { tables, overlay } = this.#parts;
    const { extents } = tables;
    const cut = extents.cut(tables.group(groupIdx), frozenBelow);
    const row = extents.add(cut, frozen, place);
    tables.putGroup({ ...row, meta: overlay.metaOf(groupIdx), lastCommit: this.#upTo });
  }
}
