/** Reads a value or a state. The open containers are kept on a stack of our own, so the engine's limits nothing. */

import { GaiosError } from '@gaios/sm-base';
import { Builder } from './builder.ts';
import { Encoded } from '../encoded.ts';
import * as cbor from '../format.ts';
import { KeyBudget } from './key-budget.ts';
import { isBytes } from '../kinds.ts';
import { framesOf, pathOf } from '../path.ts';
import { Reader } from './reader.ts';

/** Stands for a container whose items follow. */
const OPENED = Symbol('opened');

export class Decoder {
  /** Whether byte strings are views of the input, and not copies. */
  makesViews = false;
  /**
   * Limits what the keys may cost. It is set only for an argument that enters the cluster, because what is stored must
   * always be read.
   */
  budget: KeyBudget | undefined;
  /** The properties of this name may stay `Encoded`, as views of the input. */
  encodedField: string | undefined;
  private readonly reader: Reader;
  /** The innermost container that is open. */
  private open: Builder | undefined;
  /** The items that references may name. Only a state has them. */
  private readonly shared: unknown[] | undefined;
  /** Gets each object that is made. */
  private readonly objects: object[] | undefined;

  constructor(reader: Reader, shared?: unknown[], objects?: object[]) {
    this.reader = reader;
    this.shared = shared;
    this.objects = objects;
  }

  /** Reads one item with all that it holds. If the reader throws, a further call goes on from where the reader stands. */
  item(): unknown {
    const { reader } = this;
    for (;;) {
      const builder = this.open;
      let item: unknown;
      if (builder !== undefined && this.isComplete(builder)) {
        this.open = builder.outer;
        item = builder.finish();
        reader.start = builder.start;
      } else item = this.read();
      if (item === OPENED) continue;
      if (this.open === undefined) return item;
      const refusal = this.open.add(item);
      if (refusal !== undefined) reader.refuse(refusal);
    }
  }

  private isComplete({ index, count, itemsPerEntry, start }: Builder): boolean {
    if (index === count) return true;
    if (count === Infinity && index % itemsPerEntry === 0 && this.reader.takeBreak()) return true;
    if (index === cbor.ENTRIES_MAX * itemsPerEntry && this.reader.isBounded)
      this.reader.refuse(`a container has more than ${cbor.ENTRIES_MAX} entries`, start);
    return false;
  }

  private read(): unknown {
    const { reader } = this;
    reader.start = reader.offset;
    if (this.encodedField !== undefined && this.open?.isAtField(this.encodedField) === true) {
      const bytes = reader.canonicalItem(this.open.depth);
      if (bytes !== undefined) return new Encoded(bytes);
      // Another scan of each part of this item could take quadratic time.
      this.encodedField = undefined;
    }
    let initial = reader.byte();
    let isShared = false;
    while ((initial & cbor.MAJOR_MASK) === cbor.TAG) {
      const tag = reader.argument(initial);
      if (tag === cbor.TAG_SHAREABLE && this.shared !== undefined && !isShared) isShared = true;
      else if (tag !== cbor.TAG_SELF_DESCRIBED) return this.note(this.readTagged(tag), isShared);
      initial = reader.byte();
    }
    return this.note(this.readUntagged(initial), isShared);
  }

  /** A container is noted while it is still empty, because its own items may refer to it. */
  private note(item: unknown, isShared: boolean): unknown {
    if (!isShared) return item;
    const builder = item === OPENED ? this.open : undefined;
    if (builder !== undefined) builder.isShared = true;
    this.shared?.push(builder === undefined ? item : builder.target);
    return item;
  }

  private readUntagged(initial: number): unknown {
    switch (initial & cbor.MAJOR_MASK) {
      case cbor.UNSIGNED:
      case cbor.NEGATIVE:
        return this.reader.integer(initial);
      case cbor.BYTES:
        return this.made(this.makesViews ? this.reader.view(initial) : this.reader.byteString(initial));
      case cbor.TEXT:
        return this.reader.text(initial);
      case cbor.ARRAY:
        return this.begin('array', initial);
      case cbor.MAP:
        return this.begin('object', initial);
      default:
        return this.reader.simple(initial);
    }
  }

  private readTagged(tag: number): unknown {
    const { reader } = this;
    switch (tag) {
      case cbor.TAG_BIGNUM:
        return reader.bignum();
      case cbor.TAG_NEGATIVE_BIGNUM:
        return -1n - reader.bignum();
      case cbor.TAG_UINT8_ARRAY:
        return this.made(reader.buffer());
      case cbor.TAG_EPOCH_TIME:
        return this.made(reader.date());
      case cbor.TAG_WTF8:
        return reader.wtf8();
      case cbor.TAG_SET:
        return this.begin('set', reader.content(cbor.ARRAY));
      case cbor.TAG_MAP:
        return this.begin('map', reader.content(cbor.MAP));
      case cbor.TAG_TEXT_KEYS:
        return this.begin('dictionary', reader.content(cbor.MAP));
      case cbor.TAG_SHARED_REFERENCE:
        return this.readReference();
      default:
        return reader.refuse(`tag ${tag} is not supported here`);
    }
  }

  private readReference(): unknown {
    const { reader, shared } = this;
    if (shared === undefined) return reader.refuse('a value cannot have shared references');
    const index = reader.argument(reader.content(cbor.UNSIGNED));
    return index < shared.length ? shared[index] : reader.refuse('the reference names no earlier item');
  }

  private begin(kind: cbor.Container, initial: number): typeof OPENED {
    const { open, reader } = this;
    if (this.shared === undefined && open?.depth === cbor.VALUE_DEPTH_MAX) {
      const limit = cbor.VALUE_DEPTH_MAX;
      const path = pathOf('value', framesOf(open), ({ step }) => step);
      throw new GaiosError(
        'VALUE_TOO_LARGE',
        `value is too large at ${path}: the limit is ${limit} levels of nesting`,
        {
          facts: { path, limit, offset: reader.start },
        },
      );
    }
    const builder = new Builder(open, kind, reader.count(initial), reader.start, this.budget);
    builder.isTrusted = !reader.isBounded;
    this.open = builder;
    this.made(builder.target);
    return OPENED;
  }

  private made(object: object): object {
    this.objects?.push(object);
    return object;
  }
}

const readerOf = (bytes: Uint8Array, repairsText = false): Reader => {
  if (!isBytes(bytes)) throw new GaiosError('INVALID_ARGUMENT', 'only a Uint8Array can be decoded');
  const reader = new Reader(bytes);
  reader.repairsText = repairsText;
  return reader;
};

const decode = (
  reader: Reader,
  shared?: unknown[],
  makesViews = false,
  budget?: KeyBudget,
  encodedField?: string,
): unknown => {
  const decoder = new Decoder(reader, shared);
  decoder.makesViews = makesViews;
  decoder.budget = budget;
  decoder.encodedField = encodedField;
  const item = decoder.item();
  if (reader.remaining > 0) reader.refuse('more bytes follow the end', reader.offset);
  return item;
};

// Two signatures, since `list.map(decodeValue)` would not compile with an optional parameter.
/**
 * Decodes a value. With `views`, a `Uint8Array` in the result may be a view of `bytes`, which is faster than a copy.
 */
export function decodeValue(bytes: Uint8Array, options: { views?: boolean } | undefined): unknown;
/**
 * Decodes what `encodeValue` or a CBOR library of another language wrote. The result shares no memory with the bytes.
 * The caller bounds their length.
 *
 * @throws GaiosError `NOT_DECODABLE` with `facts.offset`; `VALUE_TOO_LARGE` beyond `VALUE_DEPTH_MAX` levels.
 */
export function decodeValue(bytes: Uint8Array): unknown;
export function decodeValue(bytes: Uint8Array, options?: { views?: boolean }): unknown {
  return decode(readerOf(bytes), undefined, options?.views === true);
}

/**
 * Decodes an argument when a node first receives it from a caller, and limits what its keys may cost.
 * @throws GaiosError `INVALID_ARGUMENT` if its keys would cost too much time or memory; as `decodeValue` does.
 */
export const decodeArgument = (bytes: Uint8Array): unknown => decodeArgumentExcept(bytes, undefined);

/** Like `decodeArgument`, with a field that may stay `Encoded`, as in `decodeExcept`. */
export const decodeArgumentExcept = (bytes: Uint8Array, encodedField: string | undefined): unknown =>
  decode(readerOf(bytes), undefined, false, new KeyBudget(), encodedField);

/**
 * Like `decodeValue`, but the properties named `encodedField` may stay `Encoded`, at any depth. The result is encoded as the
 * same bytes as that of `decodeValue`, and the same input is refused.
 */
export const decodeExcept = (bytes: Uint8Array, encodedField: string | undefined): unknown =>
  decode(readerOf(bytes), undefined, false, undefined, encodedField);

/**
 * Decodes what `encodeState` wrote, at any depth and with its shared objects and cycles.
 *
 * @throws GaiosError `NOT_DECODABLE` with `facts.offset`.
 */
export const decodeState = (bytes: Uint8Array): unknown => decode(readerOf(bytes, true), []);

/** Decodes a state from the log. Unlike `decodeState`, it repairs no text, since an entry must replay as it ran. */
export const decodeLoggedState = (bytes: Uint8Array): unknown => decode(readerOf(bytes), []);
