/**
 * Encodes what is too large to be encoded at once. The bytes are those of encode.ts, and none of its limits applies.
 * Each piece takes about a millisecond, so the caller can pause after any of them. A piece may be empty.
 */

import { GaiosError, NO_BYTES } from '@gaios/sm-base';
import { Encoder, type Inspector } from './encoder.ts';
import { LazyBytes, type Pinned } from './lazy.ts';
import { Overlaps } from './overlaps.ts';
import { Occurrences, Tags } from './sharing.ts';
import { Writer } from './writer.ts';

export interface MeasuredState {
  /** The state must not change until these are read. */
  readonly bytes: LazyBytes;
  readonly hasDates: boolean;
}

/** Up to this size, the bytes of the first walk are kept, which may spare the second. */
const KEPT_BYTES_MAX = 1024 * 1024;
const STATE = { name: 'state', dates: 'keep', buffers: 'flatten' } as const;

/**
 * Encodes values one after the other. They may contain a `LazyArray` or `LazyBytes`.
 *
 * @throws GaiosError `NOT_ENCODABLE` with `facts.path`
 */
export const encodeInPieces = (values: readonly unknown[]): Generator<Uint8Array, void> =>
  new Encoder(new Writer(), { name: 'value', dates: 'refuse', buffers: 'flatten' }).pieces(values);

/**
 * Checks a state, and finds its size and its shared objects. Yields only empty pieces. A `Date` is kept, and a `Buffer`
 * is a plain byte string.
 *
 * @throws GaiosError `NOT_ENCODABLE` with `facts.path`
 */
export function* measureState(state: unknown, inspector?: Inspector): Generator<Uint8Array, MeasuredState> {
  return yield* measurePinned(state, inspector, undefined);
}

/** Like `measureState`, for a state that may change as far as `pinned` knows of it. */
export function* measurePinned(
  state: unknown,
  inspector: Inspector | undefined,
  pinned: Pinned | undefined,
): Generator<Uint8Array, MeasuredState> {
  const sharing = new Occurrences(pinned);
  const encoder = new Encoder(new Writer(), {
    sharing,
    overlaps: new Overlaps(pinned),
    inspector,
    pinned,
    ...STATE,
  });
  const kept: Uint8Array[] = [];
  let [length, checksum] = [0, 0];
  for (const piece of encoder.pieces([state])) {
    length += piece.length;
    checksum = checksumOf(checksum, piece, 0, piece.length);
    if (length <= KEPT_BYTES_MAX) kept.push(piece);
    yield NO_BYTES;
  }
  const tags = new Tags();
  for (const _ of sharing.number(tags)) yield NO_BYTES;
  const isComplete = length <= KEPT_BYTES_MAX && !sharing.hasRepeats && pinned?.hasPaused !== true;
  length += tags.length;
  const pieces = isComplete ? kept : secondWalk(state, pinned, { tags, length, checksum });
  return { bytes: new LazyBytes(length, pieces), hasDates: encoder.hasDates };
}

/** FNV-1a, which does not depend on where the pieces end. */
const checksumOf = (before: number, bytes: Uint8Array, start: number, end: number): number => {
  let checksum = before;
  for (let at = start; at < end; at++) checksum = Math.imul(checksum ^ bytes[at]!, 0x01000193);
  return checksum;
};

/** Must find what the first walk did. Otherwise a view that sorts an array in place could make it lose elements. */
function* secondWalk(
  state: unknown,
  pinned: Pinned | undefined,
  first: { readonly tags: Tags; readonly length: number; readonly checksum: number },
): Generator<Uint8Array> {
  const { tags } = first;
  const encoder = new Encoder(new Writer(), { sharing: tags, isChecked: true, pinned, ...STATE });
  let [left, checksum] = [first.length, 0];
  for (const piece of encoder.pieces([state])) {
    left -= piece.length;
    if (left < 0) break;
    const untagged = [0, ...tags.spans.splice(0), piece.length];
    for (let at = 0; at < untagged.length; at += 2)
      checksum = checksumOf(checksum, piece, untagged[at]!, untagged[at + 1]!);
    yield piece;
  }
  if (left === 0 && checksum === first.checksum && tags.isComplete) return;
  const detail =
    'state cannot be encoded: it changed while it was read; change it only in commands and timers';
  throw new GaiosError('NOT_ENCODABLE', detail, { facts: { path: 'state' } });
}
