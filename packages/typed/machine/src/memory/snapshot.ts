/**
 * Writes, hashes and reads the snapshot of a machine in memory: the CBOR array `[format, version of the class, state,
 * rows of the store]`. The state is encoded by itself, as a byte string, since only there is it part of the meaning which
 * objects are shared.
 *
 * A fifth element holds the traits of the state's objects (traits.ts), if they have any. Gaios 0.2.0 ignores it. It is
 * no part of a hash, because a replica that has loaded a snapshot of 0.2.0 has lost the traits that others still have.
 */

import { createHash, type Hash } from 'node:crypto';
import { encodeInPieces, PieceDecoder, type Inspector, type Reading } from '@gaios/codec';
import { measurePinned, type Pinned } from '@gaios/codec/internal';
import { GaiosError, type Slices, type Snapshot, type SnapshotDigest } from '@gaios/sm-base';
import { MemoryStore, type StoreRows } from './memory-store.ts';
import type { StateWalk } from './state-walk.ts';
import { restoreTraits, Traits } from './traits.ts';

/**
 * The highest format. A snapshot has format 1 unless it has a `Date`, or rows that format 1 does not know. It has format 3
 * if its header has a revision, which Gaios 0.3.0 would ignore, and format 4 if its header has `minGaiosVersion`.
 */
const FORMAT = 4;
const ROWS_OF_FORMAT_1 = new Set(['header', 'sessions', 'timers', 'events', 'effects']);

/** The heads of a CBOR array of four elements, and of five. */
const WITHOUT_TRAITS = 0x84;
const WITH_TRAITS = 0x85;

/** Reading this much takes about a millisecond. */
const READ_STEP_BYTES = 8 * 1024;
const ROWS_AT_ONCE = 128;

export interface SnapshotContents {
  /** That of the class whose state this is. */
  readonly version: number;
  readonly state: unknown;
  readonly store: MemoryStore;
}

/**
 * Unless the walk has to pause, the snapshot is encoded at once. Otherwise the rest is encoded while it is read.
 *
 * @throws GaiosError NOT_ENCODABLE, with the path in the state; CHECKPOINT_TOO_LARGE. So may the reading.
 */
export const writeSnapshot = (contents: SnapshotContents, walk: StateWalk): Snapshot => {
  let digest: SnapshotDigest | undefined;
  const comparable = (): SnapshotDigest | undefined => digest;
  const pieces = walk.run(snapshotPieces(contents, walk.pin, (found) => (digest = found)));
  const first: Uint8Array[] = [];
  let paused: Promise<void> | undefined;
  while (paused === undefined) {
    const { done, value } = pieces.next();
    if (done === true) return { bytes: joined(first), abort: () => {}, comparable };
    first.push(value);
    paused = walk.pause();
  }
  async function* bytes(): AsyncGenerator<Uint8Array> {
    try {
      yield* joined(first.splice(0));
      await paused;
      for (const piece of pieces) {
        await walk.pause();
        if (piece.length > 0) yield piece;
      }
      walk.conclude('complete');
    } finally {
      walk.end();
    }
  }
  return { bytes: bytes(), abort: () => walk.conclude('aborted'), comparable };
};

/**
 * The SHA-256 of the snapshot without its traits.
 * @throws GaiosError NOT_ENCODABLE, with the path in the state
 */
export const hashSnapshot = (contents: SnapshotContents, walk: StateWalk): Uint8Array | Promise<Uint8Array> =>
  walk.finish(hashSteps(contents, walk.pin));

function* hashSteps(contents: SnapshotContents, pinned: Pinned): Generator<unknown, Uint8Array> {
  const hash = newHash();
  for (const piece of yield* elementsOf(contents, pinned)) yield hash.update(piece);
  return hash.digest();
}

const newHash = (): Hash => createHash('sha256').update(Uint8Array.of(WITHOUT_TRAITS));

/** Yields empty pieces while it checks the state. Returns the pieces of the first four elements. */
function* elementsOf(
  { version, state, store }: SnapshotContents,
  pinned: Pinned,
  inspector?: Inspector,
): Generator<Uint8Array, Iterable<Uint8Array>> {
  const rows = store.rows();
  const { bytes, hasDates } = yield* measurePinned(state, inspector, pinned);
  return encodeInPieces([formatOf(rows, hasDates), version, bytes, rows]);
}

const formatOf = (rows: StoreRows, hasDates: boolean): number => {
  if (rows.header.minGaiosVersion !== undefined) return 4;
  if (rows.header.revision !== undefined) return 3;
  return !hasDates && Object.keys(rows).every((key) => ROWS_OF_FORMAT_1.has(key)) ? 1 : 2;
};

/** If there are traits, `digested` gets size and hash of the snapshot without them. */
function* snapshotPieces(
  contents: SnapshotContents,
  pinned: Pinned,
  digested: (digest: SnapshotDigest) => void,
): Generator<Uint8Array, void> {
  const traits = new Traits();
  const elements = yield* elementsOf(contents, pinned, traits);
  const hasTraits = traits.bytes.length > 0;
  yield Uint8Array.of(hasTraits ? WITH_TRAITS : WITHOUT_TRAITS);
  if (!hasTraits) {
    yield* elements;
    return;
  }
  const hash = newHash();
  let size = 1;
  for (const piece of elements) {
    hash.update(piece);
    size += piece.length;
    yield piece;
  }
  digested({ size, sha256: hash.digest('hex') });
  yield* encodeInPieces([traits.bytes]);
}

/** Joins runs of pieces, so that a small snapshot is one piece. */
// oxlint-disable-next-line typescript/require-await -- the contract of snapshots is asynchronous
async function* joined(pieces: Uint8Array[]): AsyncGenerator<Uint8Array> {
  while (pieces.length > 0) yield Buffer.concat(pieces.splice(0, 64));
}

/**
 * Reads a snapshot of any version of the class. `name` is that of the class, for errors.
 * `onText` gets each of its texts. Rejects with MACHINE_VERSION_NEWER (the format is unknown) or NOT_DECODABLE.
 */
export const readSnapshot = async (
  name: string,
  pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  slices?: Slices,
  onText?: (text: string, end: number) => void,
): Promise<SnapshotContents> => {
  const reading = readElements(name, new PieceDecoder(onText));
  reading.next();
  for await (const piece of pieces) {
    for (let at = 0; at < piece.length; at += READ_STEP_BYTES) {
      reading.next(piece.subarray(at, at + READ_STEP_BYTES));
      await slices?.pause();
    }
  }
  // At the end of the input, it returns or throws.
  return reading.next(undefined).value as SnapshotContents;
};

function* readElements(name: string, decoder: PieceDecoder): Reading<SnapshotContents> {
  const elements = (yield* decoder.open('array')) ?? 0;
  const format = elements === 0 ? undefined : yield* decoder.value();
  if (typeof format === 'number' && format > FORMAT)
    throw newer(`has format ${format}, and this version of Gaios reads up to ${FORMAT}`);
  if (typeof format !== 'number' || elements < 4 || elements > 5) throw foreign(name);
  const version = (yield* decoder.value()) as number;
  const objects: object[] | undefined = elements === 5 ? [] : undefined;
  const state = yield* decoder.state(objects);
  const store = yield* readStore(name, decoder);
  if (objects !== undefined) {
    let index = 0;
    yield* decoder.bytes((piece) => {
      for (const traits of piece) restoreTraits(objects[index++] as object, traits);
    });
  }
  yield* decoder.end();
  return { version, state, store };
}

/** Arrays are read and added a few rows at a time. */
function* readStore(name: string, decoder: PieceDecoder): Reading<MemoryStore> {
  const store = new MemoryStore();
  const keys = yield* decoder.open('object');
  if (keys === undefined) throw foreign(name);
  for (let index = 0; index < keys; index++) {
    const key = (yield* decoder.value()) as string;
    const count = yield* decoder.open('array');
    if (count === undefined) store.add({ [key]: yield* decoder.value() });
    for (let left = count ?? 0; left > 0; left -= ROWS_AT_ONCE)
      store.add({ [key]: yield* decoder.values(Math.min(left, ROWS_AT_ONCE)) });
  }
  return store;
}

const foreign = (name: string): GaiosError =>
  new GaiosError(
    'NOT_DECODABLE',
    `the snapshot was not made by a typed machine in memory, so ${name} cannot load it`,
  );

const newer = (detail: string): GaiosError =>
  new GaiosError('MACHINE_VERSION_NEWER', `the snapshot ${detail}`);
