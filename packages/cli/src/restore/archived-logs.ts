/** Copies the pieces that follow a backup into a spool, and keeps track of how far each group's log is complete. */

import { decodeBatch, GaiosError } from '@gaios/sm-base';
import { backupNameOf, completeMsOf, LogCursor } from '@gaios/operations/internal';
import type { Header, LogArchive, Piece, PieceName } from '@gaios/operations/internal';
import type { ProgressBar } from '../checkpoint/bar.ts';
import { backedUpGroup, type FolderGroup } from '../log/folder.ts';
import type { Spool } from '../log/spool.ts';
import type { History, Start } from './destination.ts';

/** How many pieces are read at once. S3 takes far longer to answer than a small piece takes to copy. */
const READS_AT_ONCE = 8;

export interface ArchivedLog {
  /** The group as the backup has it. It is empty if the group was created after the backup. */
  readonly base: FolderGroup;
  readonly cursor: LogCursor;
  /** The group was destroyed, and this is all that the archive has of it. Its last entries may not have been copied. */
  hasEnded?: boolean;
  failure?: GaiosError;
}

const keyOf = ({ groupIdx, life }: Pick<FolderGroup, 'groupIdx' | 'life'>): string => `${groupIdx}/${life}`;

export class ArchivedLogs {
  /** Why the pieces could not be read any further. */
  failure: GaiosError | undefined;
  /** The latest agreed time of an entry. */
  latestMs = 0;
  readonly #logs = new Map<string, ArchivedLog>();
  readonly #spool: Spool;
  readonly #isWanted: (group: { readonly groupIdx: number }) => boolean;
  #skips: Header['skips'] = [];

  /** If `only` is given, just that group and group 0 are followed. */
  constructor(spool: Spool, only: number | undefined) {
    this.#spool = spool;
    this.#isWanted = ({ groupIdx }): boolean => only === undefined || groupIdx === only || groupIdx === 0;
  }

  /** All logs that are followed. A group that was destroyed and created again has one for each life. */
  get all(): ArchivedLog[] {
    return [...this.#logs.values()];
  }

  groupOf({ base, cursor }: ArchivedLog): FolderGroup {
    const { instanceId: chosenUpTo, checksum } = cursor.point;
    const read: FolderGroup['read'] = (from, to) => this.#spool.read(keyOf(base), from, to);
    return { ...base, meta: { ...base.meta, chosenUpTo, checksum }, skips: this.#skips, read };
  }

  /** Copies pieces into the spool until all logs are complete up to `untilMs`. `bar` counts seconds of the log. */
  async read(
    { archive, newest }: History,
    { entry, found }: Start,
    untilMs: number,
    { bar, signal }: { readonly bar: ProgressBar | undefined; readonly signal: AbortSignal },
  ): Promise<void> {
    for (const base of found.checkpoints.filter(this.#isWanted).map(backedUpGroup)) this.#add(base);
    const first = (await archive.starts()).get(backupNameOf(entry)) ?? 0;
    let before: PieceName | undefined;
    try {
      for await (const [name, reading] of piecesOf(archive, first)) {
        signal.throwIfAborted();
        const piece = await reading;
        const misfits = this.#take(piece);
        // A jump in the numbers alone is no loss. The writer goes on from the newest piece that it finds.
        if (misfits.length > 0 && before !== undefined && name.sequence > before.sequence + 1) {
          const missing = new GaiosError(
            'CHECKPOINT_INCOMPLETE',
            `the piece before ${archive.pathOf(name)} is missing`,
          );
          for (const log of misfits) log.failure = missing;
          throw missing;
        }
        bar?.add((name.atMs - (before ?? entry).atMs) / 1000);
        before = name;
        if (!piece.hasSibling && completeMsOf(piece.positions.filter(this.#isWanted)) >= untilMs) break;
      }
      // The skips come from the newest piece, since a skip may have been decided long after its entry.
      if (before?.sequence !== newest.sequence) this.#skips = (await archive.readHeader(newest)).skips;
    } catch (error) {
      if (!isOfPiece(error)) throw error;
      this.failure = error;
    }
  }

  #add(base: FolderGroup): ArchivedLog {
    const { chosenUpTo: instanceId, checksum } = base.meta;
    const log = { base, cursor: new LogCursor(base, { instanceId, checksum }) };
    this.#logs.set(keyOf(base), log);
    return log;
  }

  /** Adds the entries of a piece to the spool. Returns the logs that the piece does not continue. */
  #take(piece: Piece): ArchivedLog[] {
    const misfits: ArchivedLog[] = [];
    this.#skips = piece.skips;
    // Each cursor gets only its own part, since it would search the lists of all groups.
    const byLog = <T extends Parameters<typeof keyOf>[0]>(all: readonly T[]): Map<string, T[]> =>
      new Map(all.filter(this.#isWanted).map((each) => [keyOf(each), [each]]));
    const [positions, ended, runs] = [byLog(piece.positions), byLog(piece.ended), byLog(piece.runs)];
    for (const [key, [position]] of new Map([...ended, ...positions])) {
      const log = this.#logs.get(key) ?? this.#add(createdLater(position!));
      if (log.failure !== undefined) continue;
      const own = { positions: positions.get(key) ?? [], ended: ended.get(key) ?? [] };
      try {
        const entries = log.cursor.take({ ...piece, ...own, runs: runs.get(key) ?? [] });
        this.#spool.add(key, entries);
        for (const { value } of entries) this.latestMs = Math.max(this.latestMs, decodeBatch(value).timeMs);
        log.hasEnded ||= own.positions.length === 0 && log.cursor.point.instanceId >= position!.instanceId;
      } catch (error) {
        if (!isOfPiece(error)) throw error;
        log.failure = error;
        misfits.push(log);
      }
    }
    return misfits;
  }
}

/**
 * Whether an error is about the archive's contents. Other errors, such as an unreachable destination, say nothing about
 * what can be restored.
 */
const isOfPiece = (error: unknown): error is GaiosError =>
  error instanceof GaiosError &&
  ['CHECKPOINT_DAMAGED', 'CHECKPOINT_INCOMPLETE', 'STORAGE_NEWER_FORMAT'].includes(error.code);

/** An empty group, for one that was created after the backup. Its gid is 0 here, and comes from its first entry. */
const createdLater = ({ groupIdx, life }: Pick<FolderGroup, 'groupIdx' | 'life'>): FolderGroup => ({
  groupIdx,
  life,
  gid: 0,
  meta: { minChosen: 1, chosenUpTo: 0, checksum: 0 },
  initialGroups: undefined,
  checkpoints: [],
  read: () => [],
});

async function* piecesOf(archive: LogArchive, first: number): AsyncGenerator<[PieceName, Promise<Piece>]> {
  const ahead: [PieceName, Promise<Piece>][] = [];
  for await (const name of archive.list(first)) {
    const reading = archive.read(name);
    // Avoids an unhandled rejection. The caller sees the failure when it awaits this piece.
    reading.catch(() => {});
    if (ahead.push([name, reading]) === READS_AT_ONCE) yield ahead.shift()!;
  }
  yield* ahead;
}
