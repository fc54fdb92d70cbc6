/** Items that are too long for one piece, and so are read only while they are written. */

import { NO_BYTES } from '@gaios/sm-base';
import * as cbor from './format.ts';
import { byteLengthOf, hasLoneSurrogate, pointAt, writeUtf8, writeWtf8 } from './text.ts';
import type { Writer } from './writer.ts';

/** A piece ends after the item that reaches this size. */
export const PIECE_BYTES = 64 * 1024;

/** What a container held before it changed. An array and a set have no keys. */
export interface KeptEntries {
  readonly keys: readonly unknown[];
  readonly values: readonly unknown[];
}

/** Lets a walk see a state as it was at one moment, although the state changes between the steps of the walk. */
export interface Pinned {
  /** Whether other code may have run since that moment. */
  readonly hasPaused: boolean;
  /** How many objects have changed. While that stays the same, a walk need not ask for a container again. */
  readonly changes: number;
  /** The entries that a container had when it was pinned, or undefined if it has not changed since. */
  entriesOf(container: object): KeptEntries | undefined;
  /** The leaf itself, or its copy if it has changed. */
  leafOf<Leaf extends Uint8Array | Date>(leaf: Leaf): Leaf;
  /** Called before a large allocation. Throws if the heap has no room for it. */
  reserve(bytes: number): void;
}

/** An array whose elements are made one by one, each time that it is read. */
export class LazyArray<Element> implements Iterable<Element> {
  readonly length: number;
  readonly #elements: () => Iterator<Element>;

  constructor(length: number, elements: () => Iterator<Element>) {
    this.length = length;
    this.#elements = elements;
  }

  [Symbol.iterator](): Iterator<Element> {
    return this.#elements();
  }
}

/** A byte string whose pieces are made one by one. It can be read once. */
export class LazyBytes {
  readonly length: number;
  readonly pieces: Iterable<Uint8Array>;

  constructor(length: number, pieces: Iterable<Uint8Array>) {
    this.length = length;
    this.pieces = pieces;
  }
}

export function* longBytes(bytes: Uint8Array, pinned: Pinned | undefined): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES)
    yield new Uint8Array((pinned?.leafOf(bytes) ?? bytes).subarray(at, at + PIECE_BYTES));
}

/** The same bytes as those of `Writer.string`. The writer is empty by the time that the first piece is asked for. */
export function* longString(text: string, writer: Writer): Generator<Uint8Array> {
  let length = 0;
  let isUtf8 = true;
  for (const part of partsOf(text)) {
    const size = byteLengthOf(part);
    length += size;
    isUtf8 &&= size === part.length || !hasLoneSurrogate(part);
    yield NO_BYTES;
  }
  if (!isUtf8) writer.head(cbor.TAG, cbor.TAG_WTF8);
  writer.head(isUtf8 ? cbor.TEXT : cbor.BYTES, length);
  yield writer.drain();
  for (const part of partsOf(text)) {
    const piece = new Uint8Array(byteLengthOf(part));
    if (isUtf8) writeUtf8(part, piece, 0);
    else writeWtf8(part, piece, 0);
    yield piece;
  }
}

/** Splits a long text into pieces, but never within a pair of surrogates. */
export function* partsOf(text: string): Generator<string> {
  for (let start = 0; start < text.length;) {
    const end = start + PIECE_BYTES;
    const cutsPair = end < text.length && pointAt(text, end - 1) > 0xffff;
    yield text.slice(start, (start = cutsPair ? end + 1 : end));
  }
}
