/**
 * Walks a value or a state and writes it. The walk keeps its own stack, so the engine's stack limits nothing, and the
 * walk can stop after any item.
 */

import { GaiosError } from '@gaios/sm-base';
import { Encoded } from './encoded.ts';
import * as cbor from './format.ts';
import { describeUnknown, isObserver, kindOf } from './kinds.ts';
import {
  LazyArray,
  LazyBytes,
  longBytes,
  longString,
  PIECE_BYTES,
  type KeptEntries,
  type Pinned,
} from './lazy.ts';
import type { Overlaps } from './overlaps.ts';
import { framesOf, pathOf, stepOf, type Nested } from './path.ts';
import type { Sharing } from './sharing.ts';
import { LimitExceeded, type Writer } from './writer.ts';

/** Looking for named properties means listing every index as a string, so it is done only for short arrays. */
const ARRAY_INSPECTED_MAX = 32;
/** The items of one piece, which take about a millisecond. */
const PIECE_ITEMS = 1024;

/** Looks at a state more closely than the codec does. A method that returns a reason refuses the state. */
export interface Inspector {
  /** Called once for each object, in the order of their first occurrence. */
  object(object: object): string | undefined;
  /** Called for each property of an object, and each element of an array. */
  property(owner: object, property: PropertyDescriptor): string | undefined;
}

export interface EncoderOptions {
  /** The root of the paths in errors. */
  readonly name: string;
  /** `keep` tags a `Buffer`. `flatten` writes it as a plain byte string. */
  readonly buffers: 'keep' | 'flatten';
  readonly dates: 'keep' | 'refuse';
  /** Only a state has these. */
  readonly sharing?: Sharing;
  readonly overlaps?: Overlaps;
  readonly inspector?: Inspector | undefined;
  readonly pinned?: Pinned | undefined;
  /** An earlier walk has checked the properties. */
  readonly isChecked?: boolean;
  /** Lifts the limit on the levels of a value. */
  readonly hasAnyDepth?: boolean;
}

/** A container that is being written. */
interface Frame extends Nested<Frame> {
  readonly kind: cbor.Container;
  readonly source: object;
  /** The elements of an array, or the keys of an object. */
  readonly items: readonly unknown[];
  /** In place of `items`: the elements of a set or a lazy array, or the entries of a map. */
  readonly iterator: Iterator<unknown> | undefined;
  /** The keys and the values of a map count alike. */
  readonly count: number;
  /** The item that is being written. */
  index: number;
  /** The entry of a map that is being written. */
  entry: readonly unknown[];
  /** In place of the source, once that has changed. */
  kept: KeptEntries | undefined;
  /** `Pinned.changes` when `kept` was last looked for. */
  changes: number;
}

const NONE: readonly unknown[] = [];

const stepInto = ({ kind, items, index, entry }: Frame): string =>
  stepOf(kind, index, kind === 'map' ? entry[0] : items[index]);

/** The same as `Reflect.ownKeys`, which takes three times as long. */
const keysOf = (object: object): readonly unknown[] => {
  const names = Object.getOwnPropertyNames(object);
  const symbols = Object.getOwnPropertySymbols(object);
  return symbols.length === 0 ? names : [...names, ...symbols];
};

export class Encoder {
  hasDates = false;
  /** The innermost container. */
  private frame: Frame | undefined;
  private readonly writer: Writer;
  private readonly options: EncoderOptions;
  /** The pieces of an item that is too long for one. They come before the next item. */
  private long: Iterable<Uint8Array> | undefined;
  /** `Pinned.changes` during the present piece. */
  private changes = 0;

  constructor(writer: Writer, options: EncoderOptions) {
    this.writer = writer;
    this.options = options;
  }

  /** For a writer with bounds, which it returns. */
  encode(root: unknown): Writer {
    try {
      this.write(root);
      while (this.frame !== undefined) this.advance(this.frame);
      return this.writer;
    } catch (error) {
      if (!(error instanceof LimitExceeded)) throw error;
      const { name } = this.options;
      const path = pathOf(name, framesOf(this.frame), stepInto);
      const where = this.frame === undefined ? '' : ` at ${path}`;
      throw new GaiosError('VALUE_TOO_LARGE', `${name} is too large${where}: ${error.message}`, {
        facts: { path, limit: error.limit },
      });
    }
  }

  /** For a writer without bounds. Each piece takes little time and is a copy. It may be empty. */
  *pieces(roots: readonly unknown[]): Generator<Uint8Array, void> {
    const { writer } = this;
    const waiting = roots.toReversed();
    while (this.fill(waiting)) {
      yield writer.drain();
      yield* this.long ?? [];
      this.long = undefined;
    }
    yield writer.finish();
  }

  /** Writes one piece. Returns false after the last root. */
  private fill(waiting: unknown[]): boolean {
    this.changes = this.options.pinned?.changes ?? 0;
    for (
      let left = PIECE_ITEMS;
      left > 0 && this.writer.length < PIECE_BYTES && this.long === undefined;
      left--
    ) {
      if (this.frame !== undefined) this.advance(this.frame);
      else if (waiting.length > 0) this.write(waiting.pop());
      else return false;
    }
    return true;
  }

  private advance(frame: Frame): void {
    if (frame.changes !== this.changes) {
      frame.kept ??= this.keptOf(frame.source);
      frame.changes = this.changes;
    }
    if (++frame.index >= frame.count) this.frame = frame.outer;
    else if (frame.kept !== undefined) this.writeKept(frame, frame.kept);
    else if (frame.iterator !== undefined) this.writeNext(frame, frame.iterator);
    else if (frame.kind === 'array') this.writeElement(frame);
    else this.writeProperty(frame.source, frame.items[frame.index]);
  }

  private keptOf(container: object): KeptEntries | undefined {
    return this.changes === 0 ? undefined : this.options.pinned?.entriesOf(container);
  }

  private writeKept({ kind, index }: Frame, { keys, values }: KeptEntries): void {
    if (kind === 'map') return this.write((index % 2 === 0 ? keys : values)[index >> 1]);
    if (kind === 'object' || kind === 'dictionary')
      this.writer.string((keys[index] as string | undefined) ?? this.refuse('it changed while it was read'));
    this.write(values[index]);
  }

  private writeNext(frame: Frame, iterator: Iterator<unknown>): void {
    if (frame.kind === 'map' && frame.index % 2 === 1) return this.write(frame.entry[1]);
    const next = iterator.next();
    if (next.done === true) this.refuse('it changed while it was read');
    if (frame.kind === 'map') frame.entry = next.value as unknown[];
    this.write(frame.kind === 'map' ? frame.entry[0] : next.value);
  }

  private writeElement({ items, index }: Frame): void {
    if (this.options.inspector !== undefined && index in items)
      return this.write(this.checkedValue(items, index));
    const item = items[index];
    if (item === undefined && !(index in items)) this.refuse('the array has a hole; fill it, or use a Map');
    this.write(item);
  }

  private writeProperty(source: object, key: unknown): void {
    if (typeof key !== 'string') this.refuse('its key is a symbol; use a string');
    const value =
      this.options.isChecked === true
        ? (source as Record<string, unknown>)[key]
        : this.checkedValue(source, key);
    this.writer.string(key);
    this.write(value);
  }

  private checkedValue(source: object, key: string | number): unknown {
    const property = Object.getOwnPropertyDescriptor(source, key);
    if (property?.enumerable !== true) this.refuse('it is not enumerable; use an ordinary property');
    if (property.value === undefined && !('value' in property))
      return isObserver(Reflect.get(property, 'get'))
        ? Reflect.get(source, key)
        : this.refuse('it is a getter or a setter; use an ordinary property');
    const reason = this.options.inspector?.property(source, property);
    return reason === undefined ? property.value : this.refuse(reason);
  }

  private write(value: unknown): void {
    const { writer } = this;
    if (typeof value === 'string') {
      if (value.length <= PIECE_BYTES || writer.isBounded) writer.string(value);
      else this.long = longString(value, writer);
    } else if (typeof value === 'number') writer.number(value);
    else if (typeof value === 'boolean') writer.byte(value ? cbor.TRUE : cbor.FALSE);
    else if (value === null) writer.byte(cbor.NULL);
    else if (value === undefined) writer.byte(cbor.UNDEFINED);
    else if (typeof value === 'object') this.writeObject(value);
    else if (typeof value === 'bigint') writer.bigint(value);
    else if (typeof value === 'symbol') this.refuse('it is a symbol; use a string');
    else this.refuse('it is a function; use data, such as a name that stands for it');
  }

  private writeObject(object: object): void {
    if (object instanceof Encoded) return this.writer.raw(object.bytes);
    const { sharing, inspector, dates, buffers } = this.options;
    if (sharing?.isRepeated(object, this.writer)) return;
    const kind = kindOf(object);
    if (kind === undefined || (kind === 'date' && dates === 'refuse')) return this.writeLazy(object);
    const reason = inspector?.object(object);
    if (reason !== undefined) this.refuse(reason);
    if (kind === 'date') return this.writeDate(object as Date);
    if (kind === 'buffer' && buffers === 'keep') this.writer.head(cbor.TAG, cbor.TAG_UINT8_ARRAY);
    if (kind === 'bytes' || kind === 'buffer') return this.writeBytes(object as Uint8Array);
    if (sharing === undefined) this.checkNesting(object);
    const kept = this.keptOf(object);
    if (kept !== undefined) this.openKept(kind, object, kept);
    else if (kind === 'array') this.openArray(object as readonly unknown[]);
    else if (kind === 'map' || kind === 'set') this.openCollection(kind, object as ReadonlySet<unknown>);
    else this.openObject(kind, object);
  }

  /** Refuses any other object. */
  private writeLazy(object: object): void {
    const isAllowed = !this.writer.isBounded && this.options.sharing === undefined;
    if (isAllowed && object instanceof LazyArray) {
      this.writer.head(cbor.ARRAY, object.length);
      this.push('array', object, object.length, NONE, object[Symbol.iterator]());
    } else if (isAllowed && object instanceof LazyBytes) {
      this.writer.head(cbor.BYTES, object.length);
      this.long = object.pieces;
    } else this.refuse(describeUnknown(object));
  }

  private writeDate(date: Date): void {
    // The dates of fake timers have a constructor of their own.
    if (
      keysOf(date).some(
        (key) => key !== 'constructor' || !('isFake' in Object.getPrototypeOf(date).constructor),
      )
    )
      this.refuse('it is a Date with properties; keep them beside the Date');
    this.hasDates = true;
    this.writer.date(this.options.pinned?.leafOf(date) ?? date);
  }

  private writeBytes(bytes: Uint8Array): void {
    const { writer } = this;
    const { overlaps, pinned } = this.options;
    if (overlaps?.add(bytes))
      this.refuse('it shares bytes with another Uint8Array of the state; copy it with Uint8Array.from()');
    writer.head(cbor.BYTES, bytes.length);
    if (bytes.length <= PIECE_BYTES || writer.isBounded) writer.raw(pinned?.leafOf(bytes) ?? bytes);
    else this.long = longBytes(bytes, pinned);
  }

  private checkNesting(object: object): void {
    const depth = this.frame?.depth ?? 0;
    const isBeyondLimit = depth >= cbor.VALUE_DEPTH_MAX && this.options.hasAnyDepth === true;
    // A cycle leads ever deeper, so a search at each power of two finds it. One at each level would take quadratic time.
    if (isBeyondLimit && (depth & (depth - 1)) !== 0) return;
    for (let frame = this.frame; frame !== undefined; frame = frame.outer)
      if (frame.source === object) this.refuse('it contains itself; refer to it by an id');
    if (depth === cbor.VALUE_DEPTH_MAX && !isBeyondLimit && this.writer.isBounded)
      throw new LimitExceeded(cbor.VALUE_DEPTH_MAX, 'levels of nesting');
  }

  private openKept(kind: cbor.Container, source: object, kept: KeptEntries): void {
    const { length } = kept.values;
    this.writeHead(kind, length);
    this.push(kind, source, kind === 'map' ? 2 * length : length, kept.keys);
    this.frame!.kept = kept;
  }

  private openArray(array: readonly unknown[]): void {
    const { length } = array;
    this.writeHead('array', length);
    if (
      length <= ARRAY_INSPECTED_MAX &&
      this.options.isChecked !== true &&
      Object.keys(array).length > length
    )
      this.refuse('it is an array with named properties; copy it with [...array], or use an object');
    this.push('array', array, length, array);
  }

  private openObject(kind: 'object' | 'dictionary', object: object): void {
    const keys = this.options.isChecked === true ? Object.keys(object) : keysOf(object);
    this.writeHead(kind, keys.length);
    this.push(kind, object, keys.length, keys);
  }

  private openCollection(kind: 'map' | 'set', collection: ReadonlySet<unknown>): void {
    if (keysOf(collection).length > (isObserver(collection[Symbol.iterator]) ? 1 : 0))
      this.refuse(`it is a ${kind} with properties; use its methods to add entries`);
    const { size } = collection;
    this.writeHead(kind, size);
    this.push(kind, collection, kind === 'map' ? 2 * size : size, NONE, collection[Symbol.iterator]());
  }

  private push(
    kind: cbor.Container,
    source: object,
    count: number,
    items: readonly unknown[],
    iterator?: Iterator<unknown>,
  ): void {
    const { frame: outer, changes } = this;
    const depth = (outer?.depth ?? 0) + 1;
    this.frame = {
      outer,
      depth,
      kind,
      source,
      items,
      iterator,
      count,
      index: -1,
      entry: NONE,
      kept: undefined,
      changes,
    };
  }

  private writeHead(kind: cbor.Container, count: number): void {
    const { writer } = this;
    if (kind === 'dictionary') writer.head(cbor.TAG, cbor.TAG_TEXT_KEYS);
    else if (kind === 'map') writer.head(cbor.TAG, cbor.TAG_MAP);
    else if (kind === 'set') writer.head(cbor.TAG, cbor.TAG_SET);
    // Every entry takes a byte, so a container that cannot fit is refused before it is read.
    writer.requireRoom(count);
    if (count > cbor.ENTRIES_MAX && writer.isBounded) throw new LimitExceeded(cbor.ENTRIES_MAX, 'entries');
    writer.head(kind === 'array' || kind === 'set' ? cbor.ARRAY : cbor.MAP, count);
  }

  private refuse(reason: string): never {
    const path = pathOf(this.options.name, framesOf(this.frame), stepInto);
    throw new GaiosError('NOT_ENCODABLE', `${path} cannot be encoded: ${reason}`, { facts: { path } });
  }
}
