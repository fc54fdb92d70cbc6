/**
 * Tells the objects that the format keeps from all others. `instanceof` cannot: it accepts subclasses, whose behaviour
 * would be lost, and refuses the objects of another realm, such as a `vm` context or a frame of a page.
 */

import type { Container } from './format.ts';
import { shorten } from './path.ts';

type Kind = Container | 'bytes' | 'buffer' | 'date';

const BUILT_IN = new Map<string, Kind>([
  ['Object', 'object'],
  ['Array', 'array'],
  ['Map', 'map'],
  ['Set', 'set'],
  ['Uint8Array', 'bytes'],
  ['Date', 'date'],
]);

/** Marks the prototype of objects that serve all methods of the class above it, as the maps and sets of a transaction do. */
const STAND_IN = Symbol.for('gaios.standIn');

/** Only a cache: reading the source of a constructor takes longer than encoding a small value. */
const kindsByPrototype = new WeakMap<object, Kind>();

const prototypeOf = (object: object): object | null => Object.getPrototypeOf(object) as object | null;

const classOf = (prototype: object | null): { readonly name: string } | undefined => {
  const found: unknown = prototype && Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  return typeof found === 'function' && found.prototype === prototype && typeof found.name === 'string'
    ? found
    : undefined;
};

const kindOfPrototype = (prototype: object | null): Kind | undefined => {
  if (prototype !== null && Object.hasOwn(prototype, STAND_IN))
    return kindOfPrototype(prototypeOf(prototype));
  // The fake timers of Jest and Vitest replace `Date` with a subclass.
  if (prototype === Date.prototype) return 'date';
  const type = classOf(prototype);
  if (prototype === null || type === undefined) return undefined;
  if (type.name === 'Buffer')
    return kindOfPrototype(prototypeOf(prototype)) === 'bytes' ? 'buffer' : undefined;
  const isNative = /\{\s*\[native code\]\s*\}\s*$/.test(Function.prototype.toString.call(type));
  return isNative ? BUILT_IN.get(type.name) : undefined;
};

/** An object can have the prototype of a kind without being of that kind, as a proxy of a map does. */
const isGenuine = (object: object, kind: Kind): boolean => {
  if (kind === 'array') return Array.isArray(object);
  if (kind === 'bytes' || kind === 'buffer') return isBytes(object);
  try {
    // A proxy that serves the methods itself passes, such as that of a transaction.
    if (kind === 'map' || kind === 'set') return typeof (object as Set<unknown>).size === 'number';
    if (kind === 'date') Date.prototype.getTime.call(object);
    return true;
  } catch {
    return false;
  }
};

export const isBytes = (value: unknown): value is Uint8Array =>
  ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array';

/** `undefined` for an object that the format does not keep. */
export const kindOf = (object: object): Kind | undefined => {
  const prototype = prototypeOf(object);
  if (prototype === Object.prototype) return 'object';
  if (prototype === Array.prototype && Array.isArray(object)) return 'array';
  if (prototype === null) return 'dictionary';
  let kind = kindsByPrototype.get(prototype);
  if (kind === undefined) {
    kind = kindOfPrototype(prototype);
    if (kind === undefined) return undefined;
    kindsByPrototype.set(prototype, kind);
  }
  return isGenuine(object, kind) ? kind : undefined;
};

/** What an object of no known kind is, and what to use in its place. */
export const describeUnknown = (object: object): string => {
  const name = classOf(prototypeOf(object))?.name;
  if (name === undefined) return 'it inherits from another object; use a plain object';
  const what = `it is an instance of ${name === '' ? 'a class' : shorten(name)}`;
  if (name === 'Date') return `${what}; use a number, such as date.getTime()`;
  if (name === 'Promise') return `${what}; use the value that it resolves to`;
  if (name === 'ArrayBuffer' || ArrayBuffer.isView(object)) return `${what}; use a Uint8Array or an array`;
  return `${what}; use a plain object, an array, a Map or a Set`;
};

/** Marks a getter or iterator that only counts the reads of a schema. The encoder takes what it returns for data. */
export const OBSERVER = Symbol('observer');

export const isObserver = (method: unknown): boolean => typeof method === 'function' && OBSERVER in method;
