/**
 * One piece of the log archive as bytes (docs/internals/storage.md, "The log archive"): a prefix, a header, and the
 * values of its runs. The header describes the whole archive up to this piece, together with its base if it is
 * sparse. So a node takes over from the newest header, and a reader notices a missing piece at the next one.
 * Only the values are ever encrypted, so neither needs a key for that.
 */

import { createHash } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { GaiosError } from '@gaios/sm-base';
import type { SkipRecord } from '@gaios/services/internal';

export interface PieceName {
  /** The piece's sequence number, counted from 1. */
  readonly sequence: number;
  /** When the piece was written, in ms since 1970. Only its header tells which time can be restored. */
  readonly atMs: number;
  readonly nodeId: number;
  /** Whether another piece has the same number. If so, later pieces may continue that sibling instead of this piece. */
  readonly hasSibling?: boolean;
}

/** The piece whose positions a sparse header leaves out (sparse.ts). */
export interface Base {
  readonly name: PieceName;
  /** The `completeMs` of the groups that are left out. */
  readonly completeMs: number;
}

/** A place in the log of a group. */
export interface LogPoint {
  readonly instanceId: number;
  /** The chained checksum up to that instance. */
  readonly checksum: number;
}

export interface GroupIncarnation {
  readonly groupIdx: number;
  readonly life: number;
}

/** How far the archive has the log of a group. */
export interface Position extends GroupIncarnation, LogPoint {
  /**
   * The archive has every entry of the group that was acknowledged before this time, in ms since 1970. It is 0 if no
   * such time is known.
   */
  readonly completeMs: number;
}

/**
 * Consecutive chosen values of one group. `instanceId` and `checksum` are those of the instance before the first value.
 */
export interface Run extends GroupIncarnation, LogPoint {
  readonly values: readonly Uint8Array[];
}

export interface Header {
  readonly runs: readonly GroupIncarnation[];
  /** The positions of all groups that exist, including what this piece adds. */
  readonly positions: readonly Position[];
  /**
   * The last positions of logs that end here. The group was destroyed or, if `positions` lists it too, goes on after a
   * gap.
   */
  readonly ended: readonly Position[];
  /**
   * All skips that the cluster has decided so far. Each piece repeats them, since a skip may come later than its entry.
   */
  readonly skips: readonly SkipRecord[];
  /** The latest gap: the first piece after it, and the last time before it that can be restored, or 0. */
  readonly gap?:
    { readonly sequence: number; readonly nodeId?: number; readonly completeMs: number } | undefined;
  /** Set if the header is stored sparse. `LogArchive` fills in the positions. */
  readonly base?: Base | undefined;
  /** The values are stored as one file of age. A piece without values stores nothing. */
  readonly isEncrypted?: true | undefined;
  /** The base cannot be read, so `positions` lacks the idle groups. This is not stored. */
  readonly lacksBase?: boolean | undefined;
}

export interface Piece extends Header {
  readonly runs: readonly Run[];
  /** Whether another piece has the same number. This is copied from `PieceName`, and is not stored. */
  readonly hasSibling?: boolean | undefined;
}

export interface StoredHeader extends Header {
  /**
   * The piece's path in the destination, which includes the `gid`. A reader refuses a piece that it finds under another
   * path.
   */
  readonly path: string;
  readonly runs: readonly (GroupIncarnation & LogPoint & { readonly lengths: readonly number[] })[];
  /** The hash of the values as they are stored. */
  readonly valuesSha256: string;
}

const MAGIC = Buffer.from('GAIOSLOG');
/** A piece has the lowest format that can hold it. That is 1, unless it is sparse or encrypted. */
export const SPARSE_FORMAT = 2;
const FORMAT = 3;
/**
 * The offsets of what follows the magic: the format (u32), the length of the header (u32), a SHA-256, and the header.
 * The hash covers the bytes before it and the header.
 */
const [FORMAT_AT, LENGTH_AT, HASH_AT, HEADER_AT] = [8, 12, 16, 48];

export const keyOf = ({ groupIdx, life }: GroupIncarnation): string => `${groupIdx}/${life}`;

export const isSamePoint = (a: LogPoint, b: LogPoint): boolean =>
  a.instanceId === b.instanceId && a.checksum === b.checksum;

/** The newest time that can be restored for all of these groups. */
export const completeMsOf = (positions: readonly Position[]): number =>
  positions.length === 0 ? 0 : positions.reduce((least, each) => Math.min(least, each.completeMs), Infinity);

/** How far the clocks of two writers may differ before `believed` takes one for wrong. */
const SKEW_MS = 2_000;

/** A `completeMs`, or 0 if a later reading of the time shows that it came from a clock that was ahead. */
export const believed = (completeMs: number, laterMs: number): number =>
  completeMs > laterMs + SKEW_MS ? 0 : completeMs;

export const believedAt = (position: Position, laterMs: number): Position =>
  believed(position.completeMs, laterMs) === position.completeMs ? position : { ...position, completeMs: 0 };

const sha256 = (...parts: Uint8Array[]): Buffer =>
  parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest();

export const valuesOf = ({ runs }: Piece): Buffer => Buffer.concat(runs.flatMap(({ values }) => values));

/** For an encrypted piece, `body` is its encrypted values. */
export const encodePiece = (path: string, piece: Piece, body = valuesOf(piece)): Buffer<ArrayBuffer> => {
  const { runs, ...fields } = piece;
  const stored: StoredHeader = {
    path,
    ...fields,
    runs: runs.map(({ values, ...run }) => ({ ...run, lengths: values.map(({ length }) => length) })),
    valuesSha256: sha256(body).toString('hex'),
  };
  const header = deflateRawSync(JSON.stringify(stored), { level: 1 });
  const prefix = Buffer.concat([MAGIC], HASH_AT);
  prefix.writeUInt32BE(fields.isEncrypted ? FORMAT : fields.base ? SPARSE_FORMAT : 1, FORMAT_AT);
  prefix.writeUInt32BE(header.length, LENGTH_AT);
  return Buffer.concat([prefix, sha256(prefix, header), header, body]);
};

/** How many bytes `decodeHeader` needs, as far as these first bytes tell. */
export const headerEnd = (bytes: Buffer): number =>
  HEADER_AT + (bytes.length < HEADER_AT ? 0 : bytes.readUInt32BE(LENGTH_AT));

/** @throws GaiosError CHECKPOINT_DAMAGED, STORAGE_NEWER_FORMAT */
export const decodeHeader = (path: string, bytes: Buffer): StoredHeader => {
  const header = bytes.subarray(HEADER_AT, headerEnd(bytes));
  if (!sha256(bytes.subarray(0, HASH_AT), header).equals(bytes.subarray(HASH_AT, HEADER_AT)))
    throw damaged(path, 'is damaged: its header does not match its hash');
  const format = bytes.readUInt32BE(FORMAT_AT);
  if (format > FORMAT) {
    const detail = `${path} was written by a newer version of Gaios: use that version`;
    throw new GaiosError('STORAGE_NEWER_FORMAT', detail, { facts: { path, format, formatKnown: FORMAT } });
  }
  const stored = JSON.parse(inflateRawSync(header).toString()) as StoredHeader;
  if (stored.path !== path) throw damaged(path, 'belongs to another cluster, or was renamed');
  return stored;
};

/** Compares a piece with its hashes, and returns its parts. @throws GaiosError CHECKPOINT_DAMAGED, STORAGE_NEWER_FORMAT */
export const splitPiece = (path: string, bytes: Buffer): [header: StoredHeader, body: Buffer] => {
  const [header, body] = [decodeHeader(path, bytes), bytes.subarray(headerEnd(bytes))];
  if (sha256(body).toString('hex') === header.valuesSha256) return [header, body];
  throw damaged(path, 'is damaged: its entries do not match their hash');
};

/** `values` is the body, in plain text. */
export const pieceOf = (
  { positions, ended, skips, gap, base, runs }: StoredHeader,
  values: Buffer,
): Piece => {
  let at = 0;
  const next = (length: number): Uint8Array => values.subarray(at, (at += length));
  const filled = runs.map(({ lengths, ...run }) => ({ ...run, values: lengths.map(next) }));
  return { positions, ended, skips, gap, base, runs: filled };
};

const damaged = (path: string, why: string): GaiosError =>
  new GaiosError('CHECKPOINT_DAMAGED', `the piece ${path} of the log archive ${why}`, { facts: { path } });
