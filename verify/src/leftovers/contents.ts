/** Walks through the memory of a node. It follows fields and collections, but cannot see what only a closure holds. */

import { types } from 'node:util';
import { privateFieldsOf, type Field } from './private-fields.ts';

/** An object in a node's memory. */
export interface Held {
  readonly object: object;
  readonly className: string;
  /** The nearest class that holds it, and the fields from there, such as `Router.#pending`. */
  readonly place: string;
  /** The number of its entries, if it is an array, a map or a set. */
  readonly size: number | undefined;
  /** The length of the byte arrays and texts that are its own fields or entries. */
  readonly bytes: number;
}

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !ArrayBuffer.isView(value) && !types.isProxy(value);

/** Bundlers add underscores and digits to the names of classes. */
const classOf = (object: object): string =>
  (Object.getPrototypeOf(object) as object | null)?.constructor?.name.replace(/^_|\d+$/g, '') ?? 'Object';

const entriesOf = (object: object): readonly unknown[] | undefined => {
  if (Array.isArray(object)) return Object.values(object);
  return types.isMap(object) || types.isSet(object) ? [...object.values()] : undefined;
};

const fieldsOf = (object: object): Field[] => [
  ...Object.entries(Object.getOwnPropertyDescriptors(object)).map(([name, each]): Field => [
    name,
    each.value,
  ]),
  ...privateFieldsOf(object),
];

const bytesOf = (value: unknown): number =>
  typeof value === 'string' ? value.length : ArrayBuffer.isView(value) ? value.byteLength : 0;

/** Classes that only store entries. Their entries count as those of whoever has them. */
const CONTAINERS = new Set(['Object', 'Heap', 'Queue']);

/** Everything that the root leads to, nearest first. It does not look into objects for which `isForeign` holds. */
export const contentsOf = (
  root: object,
  isForeign: (object: object, className: string) => boolean,
): Held[] => {
  const places = new Map([[root, '']]);
  const reach = (value: unknown, place: string): void => {
    if (isObject(value) && !places.has(value)) places.set(value, place);
  };
  const contents: Held[] = [];
  const opened = new Set<object>();
  const open = (object: object, place: string): void => {
    const [entries, className] = [entriesOf(object), classOf(object)];
    const isOwn = !isForeign(object, className);
    const fields = isOwn && entries === undefined ? fieldsOf(object) : [];
    const values = isOwn ? (entries ?? fields.map(([, value]) => value)) : [];
    const bytes = values.reduce((sum: number, value) => sum + bytesOf(value), 0);
    contents.push({ object, className, place, size: entries?.length, bytes });
    if (!isOwn) return;
    const owner = CONTAINERS.has(className) ? place : className;
    if (entries === undefined) for (const [name, value] of fields) reach(value, `${owner}.${name}`);
    else for (const entry of entries) reach(entry, `${place}[]`);
    if (types.isMap(object)) for (const key of object.keys()) reach(key, `${place}[]`);
  };
  // The heap of deadlines comes last, so that a deadline is named after the field of its owner.
  for (const isLast of [false, true])
    for (const [object, place] of places)
      if (!opened.has(object) && (isLast || classOf(object) !== 'Deadlines')) {
        opened.add(object);
        open(object, place);
      }
  return contents;
};
