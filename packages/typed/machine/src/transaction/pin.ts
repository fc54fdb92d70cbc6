/**
 * Keeps a state as it was at one moment, for a snapshot or a hash that reads it while commands go on. Before a commit
 * first writes to an object, each pin of the state takes a shallow copy of that object.
 *
 * Even a large map is copied whole, since nothing cheaper can tell where a deleted key stood. V8 lists a map's keys and
 * values faster than it grows that map.
 */

import { kindOf } from '@gaios/codec';
import { LargeMap, type KeptEntries, type Pinned } from '@gaios/codec/internal';
import { GaiosError } from '@gaios/sm-base';
import { isObject, type Change } from './draft.ts';
import { copyLeaf, isLeaf, LeafDraft } from './leaf-draft.ts';

/** Estimates for a copy, and for each of its keys and values. */
const COPY_BYTES = 168;
const SLOT_BYTES = 8;
const RESERVED_EVERY_BYTES = 256 * 1024;
const NO_KEYS: readonly unknown[] = [];

/** By the root of the state, which passes from one object of a class to another at each switch. */
const pinsByRoot = new WeakMap<object, Set<Pin>>();

const pinsOf = (state: unknown): Set<Pin> | undefined => {
  const pins = isObject(state) ? pinsByRoot.get(state) : undefined;
  return pins?.size === 0 ? undefined : pins;
};

/** If so, only the commit of drafts may write to this plain state. */
export const isPinned = (state: unknown): boolean => pinsOf(state) !== undefined;

/** Fails the snapshots and hashes that read this plain state, so that a migration may write to it. */
export const endPins = (state: unknown): void => {
  for (const pin of pinsOf(state) ?? [])
    pin.end(new GaiosError('ABORTED', 'a migration changed the state while it was read; try again'));
};

/** Call before the changes are applied. The commit may give the state another root. */
export const keepForPins = (changes: readonly Change[], before: unknown, after: unknown): void => {
  const pins = pinsOf(before);
  if (pins === undefined) return;
  if (isObject(after)) pinsByRoot.set(after, pins);
  for (const change of changes)
    if (!(change instanceof LeafDraft) || change.isChanged) for (const pin of pins) pin.keep(change.base);
};

export class Pin implements Pinned {
  hasPaused = false;
  changes = 0;
  /** Roughly the memory of the copies. */
  keptBytes = 0;
  readonly reserve: Pinned['reserve'];
  readonly #pins: Set<Pin>;
  #kept = new LargeMap<object, object>(this);
  #reservedAtBytes = 0;
  #ended: { readonly reason: Error | undefined } | undefined;

  constructor(state: unknown, reserve: Pinned['reserve']) {
    this.reserve = reserve;
    this.#pins = (pinsOf(state) ?? new Set()).add(this);
    if (isObject(state)) pinsByRoot.set(state, this.#pins);
  }

  entriesOf(container: object): KeptEntries | undefined {
    return this.#kept.get(container) as KeptEntries | undefined;
  }

  leafOf<Leaf extends object>(leaf: Leaf): Leaf {
    return (this.#kept.get(leaf) as Leaf | undefined) ?? leaf;
  }

  /** A lack of memory ends the pin. It must not fail the commit, which succeeds on the other replicas. */
  keep(object: object): void {
    if (this.#kept.get(object) !== undefined) return;
    try {
      this.#kept.add(object, this.#copy(object));
      this.changes++;
    } catch (error) {
      this.end(error as Error);
    }
  }

  /** Call before each step of reading. Throws if the pin has ended. */
  check(): void {
    if (this.#ended !== undefined) throw this.#ended.reason ?? new GaiosError('ABORTED');
  }

  end(reason?: Error): void {
    this.#ended ??= { reason };
    this.#pins.delete(this);
    this.#kept = new LargeMap();
  }

  #copy(object: object): object {
    const kind = kindOf(object)!;
    if (isLeaf(kind)) {
      this.#charge(0);
      // Bytes lie outside the heap.
      if (kind !== 'date') this.keptBytes += (object as Uint8Array).length;
      return copyLeaf(kind, object);
    }
    if (kind === 'array' || kind === 'set') {
      this.#charge(Array.isArray(object) ? object.length : (object as Set<unknown>).size);
      return { keys: NO_KEYS, values: [...(object as Iterable<unknown>)] };
    }
    if (kind === 'map') {
      const map = object as Map<unknown, unknown>;
      this.#charge(2 * map.size);
      return { keys: [...map.keys()], values: [...map.values()] };
    }
    const keys = Object.keys(object);
    this.#charge(2 * keys.length);
    return { keys, values: keys.map((key) => (object as Record<string, unknown>)[key]) };
  }

  #charge(slots: number): void {
    const bytes = COPY_BYTES + slots * SLOT_BYTES;
    this.keptBytes += bytes;
    if (this.keptBytes < this.#reservedAtBytes + RESERVED_EVERY_BYTES) return;
    this.#reservedAtBytes = this.keptBytes;
    this.reserve(bytes);
  }
}
