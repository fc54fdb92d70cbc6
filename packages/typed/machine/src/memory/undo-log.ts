/** The contents of every object of a state, in a compact form from which that state can be built again. */

import { kindOf } from '@gaios/codec';
import { isObject } from '../transaction/draft.ts';
import { copyLeaf, isLeaf } from '../transaction/leaf-draft.ts';
import { emptyObject, forgetCount, setProperty, type Properties } from '../transaction/object-draft.ts';

type Kind = NonNullable<ReturnType<typeof kindOf>>;

/** One long array would be copied whenever it grows. */
const CHUNK_LENGTH = 2 ** 16;
/** A `Set` takes no more. */
const OBJECTS_MAX = 2 ** 24;

/** Objects in a row usually share one. */
interface Layout {
  readonly kind: Kind;
  readonly keys: readonly string[];
}

const NO_KEYS: readonly string[] = [];

export class UndoLog {
  readonly objects = new Set<object>();
  /** False if the state has too many objects. */
  isComplete = true;
  /** An object is frozen, or bytes share their memory. Neither need be so on another replica. */
  hasLocalTraits = false;
  readonly #root: unknown;
  /** For each object: its layout, and then its copy, its properties, or its size and its entries. */
  readonly #chunks: unknown[][] = [];
  #chunk: unknown[] = [];
  #at = 0;
  /** The last layout for each first key, or for each kind without keys. */
  readonly #layouts = new Map<string, Layout>();

  constructor(root: unknown) {
    this.#root = root;
    if (isObject(root)) this.objects.add(root);
    for (const object of this.objects) this.#record(object);
  }

  /** Returns the state as it was, in new objects: the old ones may be frozen, or still be in use. Call it only once. */
  restore(): unknown {
    const copies = new Map<unknown, object>();
    const originals = [...this.objects];
    this.objects.clear();
    let read = this.#reader();
    for (const object of originals) copies.set(object, emptyCopy(read));
    read = this.#reader();
    const copyOf = (value: unknown): unknown => (isObject(value) ? copies.get(value) : value);
    for (const copy of copies.values()) fill(copy, read, copyOf);
    return copyOf(this.#root);
  }

  #record(object: object): void {
    const kind = kindOf(object) as Kind;
    const keys = hasKeys(kind) ? Object.keys(object) : NO_KEYS;
    this.#write(this.#layoutOf(kind, keys));
    if (!Object.isExtensible(object)) this.hasLocalTraits = true;
    if (hasKeys(kind)) {
      forgetCount(object);
      for (const key of keys) this.#add((object as Properties)[key]);
    } else if (isLeaf(kind)) {
      if (ArrayBuffer.isView(object) && object.byteLength < object.buffer.byteLength)
        this.hasLocalTraits = true;
      this.#write(copyLeaf(kind, object));
    } else {
      const collection = object as Map<unknown, unknown>;
      this.#write(Array.isArray(object) ? object.length : collection.size);
      collection.forEach((value, key) => {
        if (kind === 'map') this.#add(key);
        this.#add(value);
      });
    }
  }

  #layoutOf(kind: Kind, keys: readonly string[]): Layout {
    const name = keys[0] ?? kind;
    const last = this.#layouts.get(name);
    if (
      last?.kind === kind &&
      last.keys.length === keys.length &&
      keys.every((key, at) => key === last.keys[at])
    )
      return last;
    if (this.#layouts.size === CHUNK_LENGTH) this.#layouts.clear();
    const layout = { kind, keys };
    this.#layouts.set(name, layout);
    return layout;
  }

  #add(value: unknown): void {
    this.#write(value);
    if (!isObject(value)) return;
    if (this.objects.size < OBJECTS_MAX) this.objects.add(value);
    else this.isComplete = false;
  }

  #write(value: unknown): void {
    if (this.#at === this.#chunk.length) {
      // oxlint-disable-next-line unicorn/no-new-array -- the argument is the length
      this.#chunks.push((this.#chunk = new Array<unknown>(CHUNK_LENGTH)));
      this.#at = 0;
    }
    this.#chunk[this.#at++] = value;
  }

  #reader(): () => unknown {
    let at = 0;
    return () => this.#chunks[Math.floor(at / CHUNK_LENGTH)]![at++ % CHUNK_LENGTH];
  }
}

export const hasKeys = (kind: Kind): boolean => kind === 'object' || kind === 'dictionary';

const emptyCopy = (read: () => unknown): object => {
  const { kind, keys } = read() as Layout;
  if (isLeaf(kind)) return read() as object;
  const count = hasKeys(kind) ? keys.length : (read() as number);
  for (let left = kind === 'map' ? 2 * count : count; left > 0; left--) read();
  if (hasKeys(kind)) return emptyObject(kind);
  return kind === 'array' ? [] : kind === 'map' ? new Map() : new Set();
};

const fill = (copy: object, read: () => unknown, copyOf: (value: unknown) => unknown): void => {
  const { kind, keys } = read() as Layout;
  if (isLeaf(kind)) read();
  else if (hasKeys(kind)) for (const key of keys) setProperty(copy as Properties, key, copyOf(read()));
  else
    for (let left = read() as number; left > 0; left--) {
      const first = copyOf(read());
      if (copy instanceof Map) copy.set(first, copyOf(read()));
      else if (copy instanceof Set) copy.add(first);
      else (copy as unknown[]).push(first);
    }
};
