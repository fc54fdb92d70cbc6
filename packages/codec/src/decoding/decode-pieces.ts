/**
 * Decodes what is too large to be held at once, from pieces that may end anywhere. The work between two pieces is in
 * proportion to their size. None of the limits on size applies, so the bytes must be trusted.
 */

import { Decoder } from './decode.ts';
import * as cbor from '../format.ts';
import { Reader } from './reader.ts';
import { isContinuation, readUtf8 } from '../text.ts';

/** A long string is decoded in parts of at least this size. */
const TEXT_PART_BYTES = 1024 * 1024;

/** Thrown if an item does not end within the bytes at hand. It is read again when there are more. */
class Shortage extends Error {
  /** Set if the head of a string was read, and its contents are lacking. */
  string: { readonly length: number; readonly isText: boolean } | undefined;
}

type OnText = (text: string, end: number) => void;

class PieceReader extends Reader {
  override repairsText = true;
  /** The contents of the string that is being read again. They are no longer among the bytes. */
  gathered: Uint8Array | string | undefined;
  /** There is one, since a stack trace takes long to make. */
  private readonly shortage = new Shortage();
  private readonly onText: OnText | undefined;

  constructor(onText: OnText | undefined) {
    super(new Uint8Array(0), false);
    this.onText = onText;
  }

  /** The offset in the whole input. */
  get position(): number {
    return this.base + this.offset;
  }

  /** Keeps what was read of the present item, and takes the bytes that follow it. */
  takeRest(): Uint8Array {
    const rest = this.bytes.subarray(this.offset);
    this.bytes = this.bytes.subarray(0, this.offset);
    return rest;
  }

  /** Goes back to the start of the present item. `skipped`: how many bytes were taken and not put back. */
  rewind(more: Uint8Array, skipped = 0): void {
    const kept = this.bytes.subarray(this.start);
    this.bytes = new Uint8Array(kept.length + more.length);
    this.bytes.set(kept);
    this.bytes.set(more, kept.length);
    this.base += this.start + skipped;
    this.offset = this.start = 0;
  }

  override byteString(initial: number): Uint8Array {
    return (this.crossing(initial, false) as Uint8Array | undefined) ?? super.byteString(initial);
  }

  override text(initial: number): string {
    const text = (this.crossing(initial, true) as string | undefined) ?? super.text(initial);
    this.onText?.(text, this.position);
    return text;
  }

  protected override endsTooEarly(string?: Shortage['string']): never {
    this.shortage.string = string;
    throw this.shortage;
  }

  /**
   * Reads a string that crosses the end of a piece. Returns undefined, and consumes nothing, if the string lies within
   * the bytes at hand.
   */
  private crossing(initial: number, isText: boolean): Uint8Array | string | undefined {
    const { offset, gathered } = this;
    const length = this.argument(initial);
    this.gathered = undefined;
    if (gathered !== undefined) return gathered;
    if (length > this.remaining) this.endsTooEarly({ length, isText });
    this.offset = offset;
    return undefined;
  }
}

/** Yields whenever it needs more bytes. Resume it with the next piece, or with `undefined` at the end of the input. */
export type Reading<T> = Generator<void, T, Uint8Array | undefined>;

/**
 * Decodes bytes that arrive in pieces. Each method reads what comes next, and throws `NOT_DECODABLE`. Call one at a
 * time.
 */
export class PieceDecoder {
  readonly #reader: PieceReader;

  /** `onText` gets each text string that is read, and the offset of its end. */
  constructor(onText?: (text: string, end: number) => void) {
    this.#reader = new PieceReader(onText);
  }

  *value(): Reading<unknown> {
    return (yield* this.values(1))[0];
  }

  /** The next so many values. */
  *values(count: number): Reading<unknown[]> {
    const decoder = new Decoder(this.#reader);
    const values: unknown[] = [];
    yield* this.#read(() => {
      while (values.length < count) values.push(decoder.item());
    });
    return values;
  }

  /** A byte string that holds a state. `objects` gets each of its objects, in the order of their first occurrence. */
  *state(objects?: object[]): Reading<unknown> {
    const reader = this.#reader;
    const length = yield* this.#openBytes();
    const end = reader.position + length;
    const decoder = new Decoder(reader, [], objects);
    const state = yield* this.#read(() => decoder.item());
    return reader.position === end
      ? state
      : reader.refuse('the state has another length than its byte string');
  }

  /** Reads the head of an array or an object, and returns its number of entries. Reads nothing if another item follows. */
  open(kind: 'array' | 'object'): Reading<number | undefined> {
    return this.#head(kind === 'array' ? cbor.ARRAY : cbor.MAP);
  }

  /** Hands the contents of a byte string to `take`, piece by piece. */
  *bytes(take: (piece: Uint8Array) => void): Reading<void> {
    const length = yield* this.#openBytes();
    this.#reader.start = this.#reader.offset;
    yield* this.#take(length, take);
  }

  /** Checks that nothing follows. */
  *end(): Reading<void> {
    const reader = this.#reader;
    if (reader.remaining > 0 || (yield* nextPiece()) !== undefined)
      reader.refuse('more bytes follow the end', reader.offset);
  }

  *#openBytes(): Reading<number> {
    return (yield* this.#head(cbor.BYTES)) ?? this.#reader.refuse('a byte string must follow');
  }

  #head(major: number): Reading<number | undefined> {
    const reader = this.#reader;
    return this.#read(() => {
      reader.start = reader.offset;
      const initial = reader.byte();
      if ((initial & cbor.MAJOR_MASK) === major) return reader.argument(initial);
      reader.offset = reader.start;
      return undefined;
    });
  }

  *#read<T>(attempt: () => T): Reading<T> {
    const reader = this.#reader;
    for (;;) {
      try {
        return attempt();
      } catch (error) {
        if (!(error instanceof Shortage)) throw error;
        if (error.string === undefined) reader.rewind(yield* this.#more());
        else reader.gathered = yield* this.#gather(error.string.length, error.string.isText);
      }
    }
  }

  *#gather(length: number, isText: boolean): Reading<Uint8Array | string> {
    const bytes = new Uint8Array(length);
    let [filled, decoded, text] = [0, 0, ''];
    const decodeUpTo = (end: number): void => {
      text += readUtf8(bytes, decoded, end) ?? this.#reader.refuse('the text is not UTF-8');
      decoded = end;
    };
    yield* this.#take(length, (piece) => {
      bytes.set(piece, filled);
      filled += piece.length;
      if (!isText || filled - decoded < TEXT_PART_BYTES) return;
      // The last character may be incomplete.
      let end = filled - 1;
      while (end > filled - 4 && isContinuation(bytes[end])) end--;
      decodeUpTo(end);
    });
    if (isText) decodeUpTo(length);
    return isText ? text : bytes;
  }

  /** Takes bytes past the reader, which then stands at the start of its present item again. */
  *#take(length: number, take: (piece: Uint8Array) => void): Reading<void> {
    let piece = this.#reader.takeRest();
    let left = length;
    for (; piece.length < left; piece = yield* this.#more()) {
      left -= piece.length;
      take(piece);
    }
    take(piece.subarray(0, left));
    this.#reader.rewind(piece.subarray(left), length);
  }

  *#more(): Reading<Uint8Array> {
    return (yield* nextPiece()) ?? this.#reader.refuse('they end too early');
  }
}

function* nextPiece(): Reading<Uint8Array | undefined> {
  for (;;) {
    const piece = yield;
    if (piece === undefined || piece.length > 0) return piece;
  }
}
