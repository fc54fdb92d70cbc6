/**
 * Follows the logs of several groups through an archive, for a restore (docs/internals/storage.md, "Reading the
 * archive").
 *
 * Only the agreed times of a group's own entries decide where it stops. So a log is read until it has an entry after
 * the wanted time, or else to the newest piece. Long stretches without an entry for such a log are passed over.
 */

import { decodeBatch, GaiosError } from '@gaios/sm-base';
import { lacksKey } from '../adapters/age.ts';
import { gapName } from './archive.ts';
import { LogCursor, type ArchivedEntry } from './cursor.ts';
import { believed, isSamePoint, keyOf } from './piece.ts';
import type { GroupIncarnation, Header, LogPoint, Piece, PieceName } from './piece.ts';
import type { Pieces } from './pieces.ts';

/** How many pieces are read at once. S3 takes far longer to answer than a small piece takes to copy. */
const READS_AT_ONCE = 8;
/** After so many pieces in a row without a wanted entry, the reader searches for the next one. */
const QUIET_PIECES = 2 * READS_AT_ONCE;

export interface FollowedLog extends GroupIncarnation {
  readonly cursor: LogCursor;
  /** The latest time that a leader has given to one of the entries that were read, or 0. */
  latestMs: number;
  /** The group was destroyed, and this is all that the archive has of it. Its last entries may not have been copied. */
  hasEnded?: boolean;
  failure?: GaiosError;
}

export interface ReaderOptions {
  /** Where the logs begin. Any other group that is wanted begins with an empty log. */
  readonly starts: readonly (GroupIncarnation & LogPoint)[];
  readonly isWanted: (group: GroupIncarnation) => boolean;
  /** The time up to which the log of a group is needed. Default: all of it. */
  readonly untilMs?: (groupIdx: number) => number;
  /** Read every piece, and stop at the first log that fails. */
  readonly isCheck?: boolean;
  /** Called with the new entries of a piece, when `log` already includes them. */
  readonly onEntries?: (log: FollowedLog, entries: readonly ArchivedEntry[], piece: PieceName) => void;
  /** Called before each piece. It may throw. */
  readonly onPiece?: (name: PieceName) => void;
}

/** The newest time up to which all of these logs were read whole. */
export const reachOf = (logs: readonly FollowedLog[]): number =>
  logs.reduce((least, log) => Math.min(least, Math.max(log.cursor.completeMs, log.latestMs - 1)), Infinity);

/**
 * Whether an error is about the archive's contents. Other errors, such as an unreachable destination, say nothing about
 * what can be restored.
 */
export const isOfPiece = (error: unknown): error is GaiosError =>
  error instanceof GaiosError &&
  ['CHECKPOINT_DAMAGED', 'CHECKPOINT_INCOMPLETE', 'STORAGE_NEWER_FORMAT'].includes(error.code);

export class ArchiveReader {
  /** Why the pieces could not be read any further. */
  failure: GaiosError | undefined;
  skips: Header['skips'] = [];
  readonly #pieces: Pieces;
  readonly #options: ReaderOptions;
  readonly #logs = new Map<string, FollowedLog>();
  #gap = '';
  #hasReadNewest = false;

  constructor(pieces: Pieces, options: ReaderOptions) {
    this.#pieces = pieces;
    this.#options = options;
    for (const start of options.starts.filter(options.isWanted)) this.#add(start, start);
  }

  /** All logs that are followed. A group that was destroyed and created again has one for each incarnation. */
  get logs(): FollowedLog[] {
    return [...this.#logs.values()];
  }

  /** Reads the pieces from this number on. Rejects only with errors of the destination, and those of the callbacks. */
  async read(first: number): Promise<void> {
    const { archive, newest, hasLostEnd } = this.#pieces;
    try {
      try {
        for (let from: number | undefined = first; from !== undefined;) from = await this.#readFrom(from);
      } catch (error) {
        // The times before that piece can be restored without its key.
        if (!lacksKey(error)) throw error;
        this.failure = error;
      }
      const needsMore = !this.#isDone && this.failure === undefined;
      if (needsMore && !this.#hasReadNewest && first <= newest.sequence)
        throw incomplete(`the listing of the log archive ends before its piece ${archive.pathOf(newest)}`);
      if (needsMore && hasLostEnd) throw incomplete(`the pieces after ${archive.pathOf(newest)} are missing`);
      // The skips come from the newest piece, since a skip may have been decided long after its entry.
      if (!this.#hasReadNewest) this.skips = (await archive.readHeader(newest)).skips;
    } catch (error) {
      if (!isOfPiece(error)) throw error;
      this.failure = error;
    }
    if (!this.#hasReadNewest) this.#dropTimesAfter(newest);
  }

  /** A piece refutes the times that earlier pieces have promised for long after it. */
  #dropTimesAfter({ atMs }: PieceName): void {
    for (const { cursor } of this.#logs.values()) cursor.completeMs = believed(cursor.completeMs, atMs);
  }

  get #isDone(): boolean {
    const { logs } = this;
    if (this.#options.isCheck === true) return logs.some(({ failure }) => failure !== undefined);
    return !logs.some((log) => this.#isOpen(log));
  }

  /** Whether more of this log is needed, and may come. */
  #isOpen({ groupIdx, cursor, latestMs, hasEnded, failure }: FollowedLog): boolean {
    const untilMs = this.#options.untilMs?.(groupIdx) ?? Infinity;
    // A piece lists the groups of a time only once it is certain of group 0.
    const hasEnough = latestMs > untilMs && (groupIdx !== 0 || cursor.completeMs >= untilMs);
    return !hasEnough && hasEnded !== true && failure === undefined;
  }

  /** Reads pieces in a row. Resolves with the number at which to go on after a quiet stretch, if there is one. */
  async #readFrom(first: number): Promise<number | undefined> {
    const { archive, newest } = this.#pieces;
    let before: PieceName | undefined;
    let quiet = 0;
    for await (const [name, reading] of readAhead(this.#pieces, first)) {
      this.#options.onPiece?.(name);
      this.#dropTimesAfter(name);
      const piece = await reading;
      quiet = this.#isQuiet(piece) ? quiet + 1 : 0;
      const misfits = this.#take(name, piece);
      // A jump in the numbers alone is no loss. The writer goes on from the newest piece that it finds.
      if (misfits.length > 0 && before !== undefined && name.sequence > before.sequence + 1) {
        const missing = incomplete(`the piece before ${archive.pathOf(name)} is missing`);
        for (const log of misfits) log.failure = missing;
        throw missing;
      }
      before = name;
      this.#hasReadNewest ||= archive.pathOf(name) === archive.pathOf(newest);
      if (name.hasSibling === true) continue;
      if (this.#isDone) return undefined;
      if (quiet < QUIET_PIECES || this.#options.isCheck === true) continue;
      const last = await this.#pieces.lastWhere(name.sequence, (later) => this.#isQuietAt(later));
      if (last > name.sequence + READS_AT_ONCE) return last;
      quiet = 0;
    }
    return undefined;
  }

  /** Whether the archive has nothing for the open logs up to this header. */
  #isQuiet({ positions, gap }: Header): boolean {
    const wanted = new Map(positions.filter(this.#options.isWanted).map((each) => [keyOf(each), each]));
    const hasNothing = (log: FollowedLog): boolean => {
      const [position, { point }] = [wanted.get(keyOf(log)), log.cursor];
      return (
        position !== undefined && (position.instanceId < point.instanceId || isSamePoint(position, point))
      );
    };
    return (
      gapName(gap) === this.#gap &&
      [...wanted.keys()].every((key) => this.#logs.has(key)) &&
      this.logs.every((log) => !this.#isOpen(log) || hasNothing(log))
    );
  }

  async #isQuietAt(name: PieceName): Promise<boolean> {
    try {
      return name.hasSibling !== true && this.#isQuiet(await this.#pieces.archive.readHeader(name));
    } catch (error) {
      if (isOfPiece(error)) return false;
      throw error;
    }
  }

  #add({ groupIdx, life }: GroupIncarnation, start: LogPoint): FollowedLog {
    const log = { groupIdx, life, cursor: new LogCursor({ groupIdx, life }, start), latestMs: 0 };
    this.#logs.set(keyOf(log), log);
    return log;
  }

  /** Gives each open log its part of a piece. Returns the logs that the piece does not continue. */
  #take(name: PieceName, piece: Piece): FollowedLog[] {
    const misfits: FollowedLog[] = [];
    this.skips = piece.skips;
    this.#gap = gapName(piece.gap);
    // Each cursor gets only its own part, since it would search the lists of all groups.
    const byLog = <T extends GroupIncarnation>(all: readonly T[]): Map<string, T[]> =>
      new Map(all.filter(this.#options.isWanted).map((each) => [keyOf(each), [each]]));
    const [positions, ended, runs] = [byLog(piece.positions), byLog(piece.ended), byLog(piece.runs)];
    for (const [key, [position]] of new Map([...ended, ...positions])) {
      const log = this.#logs.get(key) ?? this.#add(position!, { instanceId: 0, checksum: 0 });
      if (!this.#isOpen(log)) continue;
      const own = { positions: positions.get(key) ?? [], ended: ended.get(key) ?? [] };
      try {
        const entries = log.cursor.take({ ...piece, ...own, runs: runs.get(key) ?? [] });
        for (const { value } of entries) log.latestMs = Math.max(log.latestMs, decodeBatch(value).timeMs);
        this.#options.onEntries?.(log, entries, name);
        log.hasEnded = own.positions.length === 0 && log.cursor.point.instanceId >= position!.instanceId;
      } catch (error) {
        if (!isOfPiece(error)) throw error;
        log.failure = error;
        misfits.push(log);
      }
    }
    return misfits;
  }
}

const incomplete = (detail: string): GaiosError => new GaiosError('CHECKPOINT_INCOMPLETE', detail);

async function* readAhead(pieces: Pieces, first: number): AsyncGenerator<[PieceName, Promise<Piece>]> {
  const ahead: [PieceName, Promise<Piece>][] = [];
  for await (const name of pieces.from(first)) {
    const reading = pieces.archive.read(name);
    // Avoids an unhandled rejection. The caller sees the failure when it awaits this piece.
    reading.catch(() => {});
    if (ahead.push([name, reading]) === READS_AT_ONCE) yield ahead.shift()!;
  }
  yield* ahead;
}
