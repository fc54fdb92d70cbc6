/**
 * What the objects of a state have besides their contents. That one is a `Buffer`, frozen, sealed or not extensible is a
 * trait, which a snapshot keeps. Anything else that would not come back refuses the snapshot.
 */

import { inspect, types } from 'node:util';
import type { Inspector } from '@gaios/codec';

// Snapshots hold these bits, so none of them may ever change.
const BUFFER = 1;
const NOT_EXTENSIBLE = 2;
const SEALED = 4;
const FROZEN = 8;

export class Traits implements Inspector {
  #count = 0;
  #bytes = new Uint8Array(0);
  #length = 0;
  /** Only a cache, for the properties of one object. */
  #last: { readonly object: object; readonly traits: number } | undefined;

  /** One byte for each object, in the order of their first occurrence, up to the last one that has a trait. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  object(object: object): string | undefined {
    const reason = whyNotKept(object);
    const traits = reason === undefined ? traitsOf(object) : 0;
    this.#count++;
    if (traits === 0) return reason;
    if (this.#count > this.#bytes.length) {
      const larger = new Uint8Array(2 * this.#count);
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    this.#length = this.#count;
    this.#bytes[this.#length - 1] = traits;
    return undefined;
  }

  property(owner: object, { writable, configurable }: PropertyDescriptor): string | undefined {
    if (writable === true && configurable === true) return undefined;
    if (this.#last?.object !== owner) this.#last = { object: owner, traits: traitsOf(owner) };
    const kept = writable === true ? SEALED : FROZEN;
    return (this.#last.traits & kept) === 0 ? LOCKED : undefined;
  }
}

const LOCKED = 'it is read-only or cannot be deleted; use an ordinary property, or freeze the whole object';

const traitsOf = (object: object): number => {
  const kind = Buffer.isBuffer(object) ? BUFFER : 0;
  if (Object.isExtensible(object)) return kind;
  // Engines disagree on whether bytes can be sealed.
  if (ArrayBuffer.isView(object)) return kind | NOT_EXTENSIBLE;
  // V8 calls an empty array frozen even if its length can still be set.
  const isFrozen = Object.isFrozen(object) && !(Array.isArray(object) && hasWritableLength(object));
  return isFrozen ? FROZEN : Object.isSealed(object) ? SEALED : NOT_EXTENSIBLE;
};

/** Gives a decoded object its traits. Its contents must be complete. */
export const restoreTraits = (object: object, traits: number): void => {
  if (traits & BUFFER) Object.setPrototypeOf(object, Buffer.prototype as object);
  if (traits & NOT_EXTENSIBLE) Object.preventExtensions(object);
  if (traits & SEALED) Object.seal(object);
  if (traits & FROZEN) Object.freeze(object);
};

const whyNotKept = (object: object): string | undefined => {
  if (types.isProxy(object)) return 'it is a proxy; use the object behind it';
  if (Array.isArray(object)) {
    if (hasNamedProperties(object))
      return 'it is an array with named properties; copy it with [...array], or use an object';
    if (!hasWritableLength(object) && !Object.isFrozen(object))
      return 'its length is read-only; use an ordinary array, or freeze it';
  } else if (types.isUint8Array(object)) {
    const copy = 'copy it with Uint8Array.from()';
    if (hasNamedProperties(object)) return 'it is a Uint8Array with named properties; keep them beside it';
    if (object.constructor.name === 'Buffer' && !Buffer.isBuffer(object))
      return `it is not a Node.js Buffer; ${copy}`;
    if (types.isSharedArrayBuffer(object.buffer)) return `its memory is shared between threads; ${copy}`;
    if (Reflect.get(object.buffer, 'resizable') === true) return `its memory can be resized; ${copy}`;
  }
  return undefined;
};

const hasWritableLength = (array: readonly unknown[]): boolean =>
  Object.getOwnPropertyDescriptor(array, 'length')?.writable === true;

/** Up to this length, listing every index as a string is faster than `inspect`. */
const LISTED_MAX = 32;
const ENUMERABLE = { maxArrayLength: 0, depth: 0, customInspect: false, breakLength: Infinity };
const ALL = { showHidden: true, ...ENUMERABLE };

/**
 * Only `inspect` can list the properties of an array without its indexes. The numbers in its text do not matter. Looking
 * for properties of a `Buffer` that are not enumerable would take ten times as long as all the rest of its snapshot.
 */
const outlineOf = (list: object): string =>
  inspect(list, Buffer.isBuffer(list) ? ENUMERABLE : ALL).replaceAll(/\d+/g, '');

/** A list with any other outline gets the slow check, so a change of the text of `inspect` costs only time. */
const PLAIN_OUTLINES = new Set([[0, 0], new Uint8Array(2), Buffer.alloc(2)].map(outlineOf));

export const hasNamedProperties = (list: readonly unknown[] | Uint8Array): boolean => {
  if (list.length > LISTED_MAX && PLAIN_OUTLINES.has(outlineOf(list))) return false;
  const last = Object.getOwnPropertyNames(list).at(-1);
  // Names come after the indexes, and after the length of an array.
  const expected = Array.isArray(list) ? 'length' : list.length === 0 ? undefined : String(list.length - 1);
  return last !== expected || Object.getOwnPropertySymbols(list).length > 0;
};
