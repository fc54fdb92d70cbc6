/**
 * Lists, reads, writes and prunes the files of one cluster's log archive (docs/internals/storage.md, "The log
 * archive").
 *
 * The archive is a sequence of numbered files, called pieces, and each continues a piece with the previous number. Two
 * nodes that copy at once write two pieces with the same number, called siblings, which overlap but cannot conflict. So
 * nothing is ever overwritten, and the destination needs no locks.
 */

import { GaiosError } from '@gaios/sm-base';
import { formatDate, parseDate } from '@gaios/sm-base/internal';
import { encrypt, PrivateKeys } from '../adapters/age.ts';
import { eachAtOnce } from '../util/at-once.ts';
import { joined } from '../util/joined.ts';
import { believedAt, decodeHeader, encodePiece, headerEnd, pieceOf, splitPiece, valuesOf } from './piece.ts';
import type { Header, Piece, PieceName, Position, StoredHeader } from './piece.ts';
import { filled, sparse, SPARSE_GROUPS_MIN } from './sparse.ts';
import type { ArchiveStore } from './store.ts';

/** What the archive had when a backup began. */
export interface Start {
  readonly backup: string;
  /** The number of the newest piece at that time, or of its base. The backup needs no earlier piece. */
  readonly sequence: number;
  /** The latest gap, as `gapName` gives it. */
  readonly gap: string;
}

/** A node has only public keys, and a command only private ones. */
export interface ArchiveKeys {
  readonly encryptTo?: readonly string[] | undefined;
  readonly decryptWith?: PrivateKeys | undefined;
}

/**
 * Names a gap. The name includes the node, since two nodes that copy at once may record different gaps under one
 * number.
 */
export const gapName = (gap: Header['gap']): string =>
  gap === undefined ? '' : `-gap${gap.sequence}-node${gap.nodeId ?? 0}`;

const PIECES_PER_FOLDER = 1_000;
const REMOVALS_AT_ONCE = 8;
const FOLDER = /^\d{9}$/;
const PIECE = /^(\d{12})-(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3})Z-node(\d{1,5})$/;
const START = /^(.+)\.from-(\d{1,12})(-gap\d+-node\d+)?$/;

const digitsOf = (sequence: number): string => String(sequence).padStart(12, '0');
const folderOf = (sequence: number): string =>
  String(Math.floor(sequence / PIECES_PER_FOLDER)).padStart(9, '0');

const parseName = (name: string): PieceName | undefined => {
  const [, sequence, hour, minute, second, nodeId] = PIECE.exec(name) ?? [];
  const atMs = parseDate(`${hour}:${minute}:${second}Z`);
  return Number.isNaN(atMs) ? undefined : { sequence: Number(sequence), atMs, nodeId: Number(nodeId) };
};

/**
 * The archive of one cluster. Every method rejects with the errors of the store: STORAGE_IO, STORAGE_FULL or S3_FAILED.
 */
export class LogArchive {
  /** The gid of group 0. A restored or repaired cluster has another gid, and so an archive of its own. */
  readonly gid: number;
  readonly #store: ArchiveStore;
  readonly #root: string;
  readonly #keys: ArchiveKeys;
  /** The positions in the base that was needed last. */
  #base: { readonly path: string; readonly positions: Promise<readonly Position[] | undefined> } | undefined;

  constructor(store: ArchiveStore, gid: number, keys: ArchiveKeys = {}) {
    this.gid = gid;
    this.#keys = keys;
    this.#store = store;
    this.#root = `log-gid${gid}`;
  }

  /** The path of a piece, relative to the destination. */
  pathOf({ sequence, atMs, nodeId }: PieceName): string {
    const time = formatDate(atMs).replaceAll(':', '-');
    return `${this.#root}/${folderOf(sequence)}/${digitsOf(sequence)}-${time}-node${nodeId}`;
  }

  /** The pieces from this sequence number on, in the order in which to read them. */
  async *list(from = 0): AsyncGenerator<PieceName, void> {
    for (const folder of await this.#folders())
      if (folder >= folderOf(from)) yield* await this.#piecesIn(folder, from);
  }

  /** The first number that each folder is for, in order. */
  async folders(): Promise<number[]> {
    return (await this.#folders()).map((folder) => Number(folder) * PIECES_PER_FOLDER);
  }

  /** The pieces from this number to the end of its folder. */
  piecesFrom(sequence: number): Promise<PieceName[]> {
    return this.#piecesIn(folderOf(sequence), sequence);
  }

  /** Finds the highest number from `first` to `last` that the folder of `first` lacks, and where the next folder begins. */
  async checkFolder(first: number, last: number): Promise<{ missing: number | undefined; next: number }> {
    const next = (Number(folderOf(first)) + 1) * PIECES_PER_FOLDER;
    const present = new Set((await this.piecesFrom(first)).map(({ sequence }) => sequence));
    let missing = Math.min(last, next - 1);
    while (present.has(missing)) missing--;
    return { missing: missing < first ? undefined : missing, next };
  }

  /**
   * Finds the last piece that `list` would give. If the caller passes a piece that it has `seen`, one request is
   * usually enough.
   */
  async newest(seen?: PieceName): Promise<PieceName | undefined> {
    const last = seen && (await this.piecesFrom(seen.sequence)).at(-1);
    if (last !== undefined && folderOf(last.sequence + 1) === folderOf(last.sequence)) return last;
    for (const folder of (await this.#folders()).toReversed()) {
      const newest = (await this.#piecesIn(folder, 0)).at(-1);
      if (newest !== undefined) return newest;
    }
    return undefined;
  }

  /**
   * Reads a whole piece, and checks its hashes. Also rejects with CHECKPOINT_DAMAGED, CHECKPOINT_ENCRYPTED,
   * STORAGE_NEWER_FORMAT.
   */
  async read(name: PieceName): Promise<Piece> {
    const [header, body] = await this.#readParts(name);
    const { decryptWith = new PrivateKeys() } = this.#keys;
    const what = `the piece ${this.pathOf(name)} of the log archive`;
    const values =
      header.isEncrypted && body.length > 0 ? await joined(decryptWith.decrypt(what, [body])) : body;
    return this.#completed(name, { ...pieceOf(header, values), hasSibling: name.hasSibling });
  }

  /** Like `read`, but needs no key, and returns only the header. */
  async check(name: PieceName): Promise<StoredHeader> {
    return this.#completed(name, (await this.#readParts(name))[0]);
  }

  /** Like `read`, but reads and checks only the beginning. */
  async readHeader(name: PieceName): Promise<Header> {
    let bytes = Buffer.alloc(0);
    for await (const chunk of this.#store.read(this.pathOf(name))) {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.length >= headerEnd(bytes)) break;
    }
    return this.#completed(name, decodeHeader(this.pathOf(name), bytes));
  }

  /**
   * Writes a piece, and resolves with the base of its header. The header is sparse only if `candidate` names a piece with
   * a full header, and that saves room.
   */
  async write(name: PieceName, piece: Piece, candidate?: PieceName): Promise<Header['base']> {
    const maySave = piece.positions.length >= SPARSE_GROUPS_MIN && piece.ended.length === 0;
    const ofBase = candidate && maySave ? await this.#positionsIn(candidate) : undefined;
    const less = candidate && ofBase && sparse(piece.positions, ofBase, name.sequence - candidate.sequence);
    const base = less && { name: candidate, completeMs: less.completeMs };
    const stored = { ...piece, positions: less?.positions ?? piece.positions, base };
    await this.#store.put(this.pathOf(name), await this.#encode(this.pathOf(name), stored));
    if (base === undefined)
      this.#base = { path: this.pathOf(name), positions: Promise.resolve(piece.positions) };
    return base;
  }

  /**
   * Records, in the name of an empty file, the first piece that a backup needs. Call it before the backup begins.
   * Comparing times would not do, since different clocks name the backups and the pieces.
   */
  recordStart(start: Start): Promise<void> {
    return this.#store.put(this.#pathOfStart(start), new Uint8Array(0));
  }

  async listStarts(): Promise<Start[]> {
    return (await this.#store.list(this.#root)).flatMap((name) => {
      const [, backup, sequence, gap = ''] = START.exec(name) ?? [];
      return backup === undefined ? [] : { backup, sequence: Number(sequence), gap };
    });
  }

  /**
   * Maps the name of each backup to the first sequence number that it needs. A backup without an entry may need all
   * pieces.
   */
  async starts(): Promise<ReadonlyMap<string, number>> {
    // A failed attempt may have had the same name as the backup, so the lowest number wins.
    const starts = (await this.listStarts()).toSorted((a, b) => b.sequence - a.sequence);
    return new Map(starts.map(({ backup, sequence }) => [backup, sequence]));
  }

  /**
   * Removes what none of these backups needs, nor one that was begun and may be under way on another node. Without a
   * complete backup, it removes nothing.
   */
  async prune(complete: readonly string[], mayBeUnderWay: (backup: string) => boolean): Promise<void> {
    if (complete.length === 0) return;
    const starts = await this.starts();
    const backups = [...complete, ...[...starts.keys()].filter(mayBeUnderWay)];
    const first = backups.reduce((least, name) => Math.min(least, starts.get(name) ?? 0), Infinity);
    for (const folder of (await this.#folders()).filter((each) => each <= folderOf(first))) {
      const path = `${this.#root}/${folder}`;
      const names = await this.#store.list(path);
      // A node that was killed while it wrote may have left a `.part` file.
      const old = names.filter((name) => (parseName(name.replace(/\.part$/, ''))?.sequence ?? first) < first);
      await eachAtOnce(old, REMOVALS_AT_ONCE, (name) => this.#store.remove(`${path}/${name}`));
      if (old.length === names.length && folder < folderOf(first)) await this.#store.remove(path);
    }
    for (const start of await this.listStarts())
      if (backups.every((name) => start.backup < name)) await this.#store.remove(this.#pathOfStart(start));
  }

  async #readParts(name: PieceName): Promise<ReturnType<typeof splitPiece>> {
    return splitPiece(this.pathOf(name), await joined(this.#store.read(this.pathOf(name))));
  }

  async #encode(path: string, piece: Piece): Promise<Buffer<ArrayBuffer>> {
    const { encryptTo } = this.#keys;
    if (encryptTo === undefined) return encodePiece(path, piece);
    let body = valuesOf(piece);
    const take = async (encrypted: AsyncIterable<Uint8Array>): Promise<void> =>
      void (body = await joined(encrypted));
    if (body.length > 0) await encrypt(encryptTo, (write) => write(body), take);
    // The name of a handler is a part of the user's code, and a replay does not need it.
    const skips = piece.skips.map((skip) => ({ ...skip, name: '' }));
    return encodePiece(path, { ...piece, skips, isEncrypted: true }, body);
  }

  /** Fills in what a sparse header leaves out, and drops times that are later than the piece itself. */
  async #completed<T extends Header>({ atMs }: PieceName, header: T): Promise<T> {
    const { base, positions: listed, ended } = header;
    const ofBase = base && (await this.#positionsIn(base.name));
    const positions = base && ofBase ? filled({ ...base, positions: listed }, ofBase) : listed;
    return {
      ...header,
      positions: positions.map((each) => believedAt(each, atMs)),
      ended: ended.map((each) => believedAt(each, atMs)),
      ...(base && !ofBase && { lacksBase: true }),
    };
  }

  /** The positions in a base. Undefined if it is missing or damaged. */
  #positionsIn(name: PieceName): Promise<readonly Position[] | undefined> {
    const path = this.pathOf(name);
    if (this.#base?.path === path) return this.#base.positions;
    const positions = this.readHeader(name).then(
      (header) => header.positions,
      async (error: unknown) => {
        this.#base = undefined;
        if (error instanceof GaiosError && error.code === 'CHECKPOINT_DAMAGED') return undefined;
        // Only a listing proves that it is missing.
        if ((await this.piecesFrom(name.sequence)).some((each) => this.pathOf(each) === path)) throw error;
        return undefined;
      },
    );
    this.#base = { path, positions };
    return positions;
  }

  #pathOfStart({ backup, sequence, gap }: Start): string {
    return `${this.#root}/${backup}.from-${sequence}${gap}`;
  }

  async #folders(): Promise<string[]> {
    return (await this.#store.list(this.#root)).filter((name) => FOLDER.test(name)).toSorted();
  }

  async #piecesIn(folder: string, from: number): Promise<PieceName[]> {
    const names = await this.#store.list(`${this.#root}/${folder}`, digitsOf(from));
    return names
      .toSorted()
      .flatMap((name) => parseName(name) ?? [])
      .filter(({ sequence }) => sequence >= from)
      .map((name, at, all) => {
        const hasSibling = [all[at - 1], all[at + 1]].some((other) => other?.sequence === name.sequence);
        return hasSibling ? { ...name, hasSibling } : name;
      });
  }
}
