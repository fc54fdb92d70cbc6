/** A container that is being decoded, and the rules by which an item enters it. */

import type { Container } from '../format.ts';
import type { KeyBudget } from './key-budget.ts';
import { stepOf, type Nested } from '../path.ts';

type Properties = Record<string, unknown>;

const ARRAY_INDEX_MAX = 2 ** 32 - 2;

/** At the first `push`, V8 gives an array room for 17 elements, which is 150 bytes for one byte of input. */
const SHORT_ARRAY_MAX = 16;

/** Filling a large map mostly waits for memory, and in a tight loop those waits overlap. */
const PENDING_ITEMS_MAX = 8192;

const create = (kind: Container, entries: number): object => {
  // oxlint-disable-next-line unicorn/no-new-array -- it is the length
  if (kind === 'array') return entries > 0 && entries <= SHORT_ARRAY_MAX ? new Array<unknown>(entries) : [];
  if (kind === 'object') return {};
  if (kind === 'dictionary') return Object.create(null) as object;
  return kind === 'map' ? new Map() : new Set();
};

const beginsWithDigit = (key: string): boolean =>
  key.length > 0 && key.charCodeAt(0) >= 0x30 && key.charCodeAt(0) <= 0x39;

export class Builder implements Nested<Builder> {
  readonly outer: Builder | undefined;
  readonly depth: number;
  kind: Container;
  target: object;
  /** References may exist to the target, so it cannot be replaced. */
  isShared = false;
  /** The input is a snapshot, which repeats no key. */
  isTrusted = false;
  /** Keys and values that are not yet in the map. */
  private pending: unknown[] | undefined;
  /** The items so far. A key and its value count as two. */
  index = 0;
  readonly itemsPerEntry: number;
  /** The number of items, or `Infinity` if a break ends the container. */
  readonly count: number;
  /** Where the container begins in the input. */
  readonly start: number;
  private key: unknown;
  /** The object has that key already, or inherits it. */
  private hasKey = false;
  /** The keys in the order of the input, once that may differ from the order in which the object lists them. */
  private order: string[] | undefined;
  private readonly budget: KeyBudget | undefined;

  constructor(
    outer: Builder | undefined,
    kind: Container,
    entries: number,
    start: number,
    budget: KeyBudget | undefined,
  ) {
    this.outer = outer;
    this.depth = (outer?.depth ?? 0) + 1;
    this.budget = budget;
    this.kind = kind;
    this.target = create(kind, entries);
    this.itemsPerEntry = kind === 'array' || kind === 'set' ? 1 : 2;
    this.count = entries * this.itemsPerEntry;
    this.start = start;
  }

  /** The step of a path that leads to the next item. */
  get step(): string {
    const isKey = this.itemsPerEntry === 2 && this.index % 2 === 0;
    return stepOf(isKey ? 'map' : this.kind, this.index, this.key);
  }

  /** Whether the next item is the value of the property with this name. */
  isAtField(name: string): boolean {
    return this.key === name && this.kind === 'object' && this.index % 2 === 1;
  }

  /** Returns the reason if the item cannot be added. */
  add(item: unknown): string | undefined {
    const index = this.index++;
    if (this.kind === 'array') (this.target as unknown[])[index] = item;
    else if (this.kind === 'set') {
      if ((this.target as Set<unknown>).add(item).size === index) return 'an element occurs twice in a set';
      this.budget?.countKey(this.target as Set<unknown>, item);
    } else if (index % 2 === 0) return this.addKey(item);
    else if (this.kind === 'map' && this.isTrusted) {
      if ((this.pending ??= []).push(this.key, item) === PENDING_ITEMS_MAX) this.setPending(this.pending);
    } else if (this.kind === 'map') this.setEntry(this.key, item);
    else this.setProperty(this.key as string, item);
    return undefined;
  }

  /** Returns the container, once it has all its items. */
  finish(): object {
    if (this.pending !== undefined) this.setPending(this.pending);
    if (this.order !== undefined && this.kind !== 'map') this.budget?.countObject(this.order);
    return this.target;
  }

  private addKey(key: unknown): string | undefined {
    if (this.kind !== 'map' && typeof key !== 'string') {
      if (this.kind === 'dictionary' || this.isShared) return 'a key of this map must be text';
      this.becomeMap();
    }
    this.key = key;
    this.hasKey = this.kind !== 'map' && (key as string) in this.target;
    if (this.isTrusted) return undefined;
    const isRepeated =
      this.kind === 'map'
        ? (this.target as Map<unknown, unknown>).has(key)
        : this.hasKey && Object.hasOwn(this.target, key as string);
    return isRepeated ? 'a key occurs twice in a map' : undefined;
  }

  /** Other languages write a map with keys of any type without a tag. */
  private becomeMap(): void {
    const object = this.target as Properties;
    this.target = new Map();
    this.kind = 'map';
    for (const key of this.order ?? Object.keys(object)) this.setEntry(key, object[key]);
  }

  private setPending(pending: unknown[]): void {
    const map = this.target as Map<unknown, unknown>;
    for (let at = 0; at < pending.length; at += 2) map.set(pending[at], pending[at + 1]);
    this.pending = undefined;
  }

  private setEntry(key: unknown, value: unknown): void {
    const map = (this.target as Map<unknown, unknown>).set(key, value);
    this.budget?.countKey(map, key);
  }

  private setProperty(key: string, value: unknown): void {
    const object = this.target as Properties;
    if (this.order === undefined && beginsWithDigit(key)) {
      this.order = Object.keys(object);
      // V8 would give `{ 1000: 0 }` room for 1500 elements, 12 KB for 7 bytes. After a huge index it uses a hash table.
      object[ARRAY_INDEX_MAX] = undefined;
      delete object[ARRAY_INDEX_MAX];
    }
    this.order?.push(key);
    // Assigning to an inherited name would call the setter of `__proto__`, or fail if the prototype is frozen.
    if (this.hasKey)
      Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
    else object[key] = value;
  }
}
