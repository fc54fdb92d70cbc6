/**
 * Checks and copies what a handler has made and put into the state. A snapshot takes every such copy:
 * the copies keep their sharing, but are not frozen, share no memory, and have no tie to anything outside of the state.
 */

import { types } from 'node:util';
import { kindOf, type Container } from '@gaios/codec';
import type { WriteHash } from '../hashes/writes.ts';
import type { Collection } from './collection-draft.ts';
import { isObject } from './draft.ts';
import { checkLeaf, checkWithCodec, copyLeaf, isLeaf } from './leaf-draft.ts';
import { emptyObject, setProperty, type Properties } from './object-draft.ts';
import { checkCount, KeyPosition, notEncodable, reasons, type PathNode } from './path.ts';

/** A longer array loses its named properties, since looking for them is slow. */
const ARRAY_INSPECTED_MAX = 32;

// The codec takes all strings and bigints up to these.
const STRING_UNCHECKED_MAX = 2 ** 26;
const BIGINT_UNCHECKED_MAX = 2n ** 4096n;
const BIGINT_UNCHECKED_MIN = -BIGINT_UNCHECKED_MAX;

/** @throws GaiosError NOT_ENCODABLE, VALUE_TOO_LARGE */
export const checkPrimitive = (value: unknown, parent: PathNode | undefined, at: unknown): void => {
  const isUsual =
    typeof value === 'string'
      ? value.length <= STRING_UNCHECKED_MAX
      : typeof value === 'bigint'
        ? value <= BIGINT_UNCHECKED_MAX && value >= BIGINT_UNCHECKED_MIN
        : typeof value !== 'function' && typeof value !== 'symbol';
  if (!isUsual) checkWithCodec(value, parent, at);
};

/** A container whose copy is still empty. */
interface Unfilled extends PathNode {
  readonly source: object;
  readonly copy: object;
}

const emptyContainer = (kind: Container): object => {
  if (kind === 'array') return [];
  if (kind === 'map') return new Map();
  return kind === 'set' ? new Set() : emptyObject(kind);
};

export class Copier {
  readonly #baseOf: (visible: object) => object | undefined;
  readonly #writes: WriteHash | undefined;
  readonly #copies = new Map<object, object>();
  /** In place of recursion, so that the engine's stack limits nothing. */
  readonly #unfilled: Unfilled[] = [];

  /** `baseOf` gives the object of the state that a visible one stands for, if any. */
  constructor(baseOf: (visible: object) => object | undefined, writes?: WriteHash) {
    this.#writes = writes;
    this.#baseOf = baseOf;
  }

  /** @throws GaiosError NOT_ENCODABLE, VALUE_TOO_LARGE */
  copy(value: object, parent: PathNode | undefined, at: unknown): unknown {
    const copy = this.#begin(value, parent, at);
    for (let next = this.#unfilled.pop(); next !== undefined; next = this.#unfilled.pop()) {
      if (next.kind === 'array') this.#fillArray(next);
      else if (next.kind === 'map' || next.kind === 'set') this.#fillCollection(next);
      else this.#fillObject(next);
    }
    return copy;
  }

  #begin(value: unknown, parent: PathNode | undefined, at: unknown): unknown {
    if (!isObject(value)) {
      checkPrimitive(value, parent, at);
      this.#writes?.value(value, parent, at);
      return value;
    }
    const known = this.#baseOf(value) ?? this.#copies.get(value);
    if (known !== undefined) return known;
    // Its traps could do anything in the middle of the commit.
    if (types.isProxy(value)) throw notEncodable(parent, at, 'it is a proxy; use the object behind it');
    const kind = kindOf(value);
    if (kind === undefined) return checkWithCodec(value, parent, at);
    let copy: object;
    if (isLeaf(kind)) {
      checkLeaf(kind, value, parent, at);
      copy = copyLeaf(kind, value);
    } else {
      copy = emptyContainer(kind);
      this.#unfilled.push({ kind, parent, at, source: value, copy });
    }
    this.#writes?.value(copy, parent, at);
    this.#copies.set(value, copy);
    return copy;
  }

  #fillArray(node: Unfilled): void {
    const source = node.source as unknown[];
    const { length } = source;
    checkCount(node, length);
    if (length <= ARRAY_INSPECTED_MAX && Object.keys(source).length > length)
      throw notEncodable(node.parent, node.at, reasons.namedProperty('array'));
    for (let index = 0; index < length; index++) {
      if (!(index in source)) throw notEncodable(node, index, reasons.hole);
      (node.copy as unknown[]).push(this.#begin(source[index], node, index));
    }
  }

  #fillCollection(node: Unfilled): void {
    const source = node.source as Collection;
    const copy = node.copy as Collection;
    if (Reflect.ownKeys(source).length > 0)
      throw notEncodable(node.parent, node.at, reasons.namedProperty(node.kind));
    checkCount(node, source.size);
    source.forEach((value, key) => {
      if (copy instanceof Set) copy.add(this.#begin(key, node, copy.size));
      else copy.set(this.#begin(key, node, new KeyPosition(copy.size)), this.#begin(value, node, key));
    });
  }

  #fillObject(node: Unfilled): void {
    const { source } = node;
    const keys = Object.getOwnPropertyNames(source);
    const symbol = Object.getOwnPropertySymbols(source)[0];
    if (symbol !== undefined) throw notEncodable(node, symbol, reasons.symbolKey);
    checkCount(node, keys.length);
    for (const key of keys) {
      const property = Object.getOwnPropertyDescriptor(source, key)!;
      if (property.enumerable !== true)
        throw notEncodable(node, key, 'it is not enumerable; use an ordinary property');
      if (!('value' in property))
        throw notEncodable(node, key, 'it is a getter or a setter; use an ordinary property');
      checkPrimitive(key, node, key);
      setProperty(node.copy as Properties, key, this.#begin(property.value, node, key));
    }
  }
}
