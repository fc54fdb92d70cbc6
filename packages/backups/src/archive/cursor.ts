/** Follows one group's log through the pieces of an archive, and proves by the checksums that each entry is the next. */

import { GaiosError } from '@gaios/sm-base';
import { chainChecksum } from '@gaios/engine/internal';
import {
  isSamePoint,
  type GroupIncarnation,
  type LogPoint,
  type Piece,
  type Position,
  type Run,
} from './piece.ts';

export interface ArchivedEntry extends LogPoint {
  readonly value: Uint8Array;
}

export class LogCursor {
  /** The last entry that `take` has returned, or the start. */
  point: LogPoint;
  /**
   * The time up to which the log is complete, or 0 if unknown. Each entry that was acknowledged before this time has
   * been returned by `take`, or lies before the start.
   */
  completeMs = 0;
  readonly #group: GroupIncarnation;
  /**
   * The error from a piece that did not fit, but has a sibling. It is thrown later, unless another piece continues the
   * log.
   */
  #misfit: GaiosError | undefined;

  /** `start` is the manifest of a backup's checkpoint. For a group that was created later, both its numbers are 0. */
  constructor({ groupIdx, life }: GroupIncarnation, { instanceId, checksum }: LogPoint) {
    this.#group = { groupIdx, life };
    this.point = { instanceId, checksum };
  }

  /**
   * Returns the entries of a piece that are new. Call it with each piece, in order. After an error, `completeMs` is the
   * last time that can be restored.
   * @throws GaiosError CHECKPOINT_INCOMPLETE at a gap (with `facts.isGap`) or after a missing piece,
   * CHECKPOINT_DAMAGED for another history
   */
  take(piece: Piece): ArchivedEntry[] {
    try {
      return this.#take(piece);
    } catch (error) {
      this.#misfit ??= error as GaiosError;
      if (piece.hasSibling === true) return [];
      throw this.#misfit;
    }
  }

  #take({ ended, runs, positions }: Piece): ArchivedEntry[] {
    const isOwn = ({ groupIdx, life }: GroupIncarnation): boolean =>
      groupIdx === this.#group.groupIdx && life === this.#group.life;
    const [end, run, position] = [ended.find(isOwn), runs.find(isOwn), positions.find(isOwn)];
    if (end !== undefined && position === undefined) this.#reach(end, this.point);
    else if (end !== undefined && !isSamePoint(position!, this.point)) {
      const isAtEnd = isSamePoint(end, this.point);
      if (isAtEnd) this.#reach(end, this.point);
      // The log has a gap between `end` and `position`. A cursor that has started from a later backup misses nothing.
      if (isAtEnd || (end.instanceId < this.point.instanceId && this.point.instanceId < position!.instanceId))
        throw this.#error(
          `has a gap after instance ${this.point.instanceId}; later times need a later backup`,
          { isGap: true },
        );
    }
    // An earlier piece did not fit, and `#reach` throws its error unless this piece agrees with the cursor. A piece that
    // ends before the cursor can neither agree nor disagree, so it is skipped.
    if (this.#misfit !== undefined && position !== undefined && position.instanceId < this.point.instanceId)
      return [];
    const entries = run === undefined ? [] : this.#newIn(run);
    const { instanceId, checksum } = entries.at(-1) ?? this.point;
    if (position !== undefined) this.#reach(position, { instanceId, checksum });
    this.point = { instanceId, checksum };
    return entries;
  }

  #newIn({ values, ...start }: Run): ArchivedEntry[] {
    let { instanceId, checksum } = start;
    this.#check(start, this.point);
    return values.flatMap((value) => {
      const entry = {
        instanceId: ++instanceId,
        checksum: (checksum = chainChecksum(checksum, value)),
        value,
      };
      if (instanceId > this.point.instanceId) return entry;
      this.#check(entry, this.point);
      return [];
    });
  }

  #reach(position: Position, own: LogPoint): void {
    this.#check(position, own);
    if (isSamePoint(position, own)) this.#misfit = undefined;
    if (this.#misfit !== undefined) throw this.#misfit;
    this.completeMs = Math.max(this.completeMs, position.completeMs);
  }

  #check({ instanceId, checksum }: LogPoint, own: LogPoint): void {
    if (instanceId > own.instanceId)
      throw this.#error(`lacks the instances ${own.instanceId + 1} to ${instanceId}: a piece is missing`);
    if (instanceId === own.instanceId && checksum !== own.checksum)
      throw this.#error(`has another history at instance ${instanceId}`, {}, 'CHECKPOINT_DAMAGED');
  }

  #error(
    why: string,
    more: { readonly isGap?: true } = {},
    code: 'CHECKPOINT_INCOMPLETE' | 'CHECKPOINT_DAMAGED' = 'CHECKPOINT_INCOMPLETE',
  ): GaiosError {
    const facts = { groupIdx: this.#group.groupIdx, ...this.point, completeMs: this.completeMs, ...more };
    return new GaiosError(code, `the archived log of group ${facts.groupIdx} ${why}`, { facts });
  }
}
