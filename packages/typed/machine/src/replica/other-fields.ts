/**
 * Keeps handlers from changing the fields of a machine beside `state`, which no checkpoint saves (docs/typed/machines.md, "State").
 * A change is found and undone after the handler. Freezing the fields would also freeze the program's own objects, and a
 * proxy could not be put into the state.
 */

import { types } from 'node:util';
import { kindOf } from '@gaios/codec';
import type { Definition } from './definition.ts';

/** Gaios sets or guards these itself. */
const OWN = new Set(['state', 'smId', 'migrations']);

/** Undoes what has changed since it was made, and returns whether anything had. */
type Undo = () => boolean;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/**
 * Makes `Object.keys` of the object about ten times as fast, and changes nothing else. V8 keeps the properties of an object
 * in a dictionary once a field has become an accessor. It lays them out again when `for…in` meets the object as a prototype.
 */
const restoreFastProperties = (object: object): void => {
  for (const _ in Object.create(object)) return;
};

export class OtherFields {
  readonly #definition: Definition;
  readonly #machine: Record<string, unknown>;
  readonly #isRecipe: boolean;
  /** The names of all fields, as of the last handler. */
  #names: readonly string[] = [];
  /** The fields that the running handler has used. Undefined between handlers, when the program may change them. */
  #used: (readonly [name: string, undo: Undo])[] | undefined;
  readonly #seen = new Set<object>();

  constructor(definition: Definition) {
    this.#definition = definition;
    this.#isRecipe = definition.isRecipe;
    this.#machine = definition.machine as Record<string, unknown>;
  }

  /** Call before a handler. */
  begin(): void {
    if (this.#isRecipe) return;
    const names = Object.keys(this.#machine);
    if (names.length !== this.#names.length) {
      for (const name of names) this.#guard(name);
      restoreFastProperties(this.#machine);
    }
    this.#names = names;
    this.#used = [];
  }

  /** Call after the handler. Undoes its changes, and returns the name of a field that it has changed, if any. */
  end(): string | undefined {
    const used = this.#used;
    if (used === undefined) return undefined;
    this.#used = undefined;
    if (this.#seen.size > 0) this.#seen.clear();
    let changed: string | undefined;
    for (let last = used.pop(); last !== undefined; last = used.pop()) {
      const [name, undo] = last;
      if (undo()) changed = name;
    }
    const names = Object.keys(this.#machine);
    if (names.length === this.#names.length) return changed;
    const added = names.filter((name) => !this.#names.includes(name));
    for (const name of added) delete this.#machine[name];
    return changed ?? added[0];
  }

  #guard(name: string): void {
    const field = Object.getOwnPropertyDescriptor(this.#machine, name);
    let value: unknown = field?.value;
    if (field?.configurable !== true || field.writable !== true || typeof value === 'function') return;
    if (OWN.has(name) || this.#definition.members.has(name)) return;
    Object.defineProperty(this.#machine, name, {
      get: () => {
        if (this.#used !== undefined && isObject(value)) this.#remember(name, value);
        return value;
      },
      set: (next: unknown) => {
        const before = value;
        value = next;
        if (!Object.is(before, next)) this.#used?.push([name, () => ((value = before), true)]);
      },
    });
  }

  /** Copies all plain data in the field. An instance of a class, such as a logger, may rightly change. */
  #remember(name: string, root: object): void {
    const pending = [root];
    for (let object = pending.pop(); object !== undefined; object = pending.pop()) {
      if (this.#seen.has(object) || types.isProxy(object)) continue;
      this.#seen.add(object);
      const shape: Shape<object> | undefined = SHAPES[kindOf(object) ?? 'other'];
      if (shape === undefined) continue;
      const before = shape.read(object);
      for (const each of before) if (isObject(each)) pending.push(each);
      this.#used?.push([name, undoOf(shape, object, before)]);
    }
  }
}

const undoOf =
  (shape: Shape<object>, object: object, before: readonly unknown[]): Undo =>
  () => {
    const after = shape.read(object);
    if (after.length === before.length && after.every((each, at) => Object.is(each, before[at])))
      return false;
    shape.write(object, before);
    return true;
  };

/** Lists the contents of one kind of object, and puts them back. In a list of entries, keys and values take turns. */
interface Shape<T> {
  read(object: T): readonly unknown[];
  write(object: T, contents: readonly unknown[]): void;
}

const properties: Shape<object> = {
  // A getter may return something new each time, so it is not called.
  read: (object) => {
    const contents: unknown[] = [];
    for (const key of Object.keys(object))
      contents.push(key, Object.getOwnPropertyDescriptor(object, key)?.value);
    return contents;
  },
  write: (object, contents) => {
    const before = new Map(entriesOf(contents) as [string, unknown][]);
    for (const key of Object.keys(object)) if (!before.has(key)) Reflect.deleteProperty(object, key);
    for (const [key, value] of before) {
      const present = Object.getOwnPropertyDescriptor(object, key) ?? ORDINARY;
      if ('value' in present) Reflect.defineProperty(object, key, { ...present, value });
    }
  },
};

const ORDINARY = { value: undefined, writable: true, enumerable: true, configurable: true };

const entriesOf = (contents: readonly unknown[]): [unknown, unknown][] =>
  Array.from({ length: contents.length / 2 }, (_, at) => [contents[2 * at], contents[2 * at + 1]]);

const bytes: Shape<Uint8Array> = {
  read: (array) => [Buffer.from(array).toString('latin1')],
  write: (array, [text]) => array.set(Buffer.from(text as string, 'latin1')),
};

const array: Shape<unknown[]> = {
  read: (items) => items.slice(),
  write: (items, contents) => {
    Reflect.set(items, 'length', contents.length);
    contents.forEach((item, at) => Reflect.set(items, at, item));
  },
};

const map: Shape<Map<unknown, unknown>> = {
  read: (entries) => {
    const contents: unknown[] = [];
    entries.forEach((value, key) => contents.push(key, value));
    return contents;
  },
  write: (entries, contents) => {
    entries.clear();
    for (const [key, value] of entriesOf(contents)) entries.set(key, value);
  },
};

const set: Shape<Set<unknown>> = {
  read: (members) => [...members],
  write: (members, contents) => {
    members.clear();
    for (const member of contents) members.add(member);
  },
};

const date: Shape<Date> = {
  read: (value) => [value.getTime()],
  write: (value, [ms]) => void value.setTime(ms as number),
};

const SHAPES = {
  object: properties,
  dictionary: properties,
  array,
  map,
  set,
  bytes,
  buffer: bytes,
  date,
  other: undefined,
};
