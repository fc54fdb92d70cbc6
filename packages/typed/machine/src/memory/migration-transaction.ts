/**
 * The transaction of a switch in memory. It begins with drafts, which cost nothing for what a migration leaves alone. A
 * migration that touches many objects starts over on the plain state, with an undo log, which costs far less for each object.
 * The count is the same on every replica, and so is the choice.
 */

import { ENTRIES_MAX, kindOf } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import { processHeap } from '@gaios/schemas/internal';
import { checkPrimitive, Copier } from '../transaction/copier.ts';
import { isObject } from '../transaction/draft.ts';
import { isLeaf } from '../transaction/leaf-draft.ts';
import type { Properties } from '../transaction/object-draft.ts';
import { endPins } from '../transaction/pin.ts';
import { StateTransaction, TooManyDrafts } from '../transaction/state-transaction.ts';
import type { WithState } from './state-field.ts';
import { hasNamedProperties } from './traits.ts';
import { hasKeys, UndoLog } from './undo-log.ts';

/** A rule of execution from API level 2 on, so it must never change. */
export const DRAFTS_MAX = 50_000;
/**
 * In a fuller heap, a snapshot fails instead of making the migration copy the state. The trial may have had no such copy,
 * and all replicas may be making the same checkpoint, so they would all run out of memory.
 */
const COPIES_BELOW_HEAP_SHARE = 1 / 10;

export interface MigrationOptions {
  readonly revision: number;
  readonly draftsMax: number;
  /** A snapshot is reading the state, so the migration must either work on a copy or end that snapshot. */
  readonly isBeingRead: boolean;
}

export class MigrationTransaction {
  readonly #holder: WithState;
  readonly #options: MigrationOptions;
  #drafts: StateTransaction | undefined;
  #undo: UndoLog | undefined;
  #isInPlace = false;
  #result: unknown;

  /** `holder` has the old state. A rollback may replace that by an equal one. */
  constructor(holder: WithState, options: MigrationOptions) {
    this.#holder = holder;
    this.#options = options;
  }

  /** Whether the migration has seen the objects of the state themselves. */
  get isPlain(): boolean {
    return this.#undo !== undefined;
  }

  /** May call `migrate` more than once. */
  run(migrate: (old: unknown) => unknown): void {
    if (this.#runOnDrafts(migrate, this.#options.draftsMax)) return;
    let { state } = this.#holder;
    const hasRoom = processHeap.usedBytes() < COPIES_BELOW_HEAP_SHARE * processHeap.limitBytes();
    let undo = new UndoLog(state);
    if (!undo.isComplete) return void this.#runOnDrafts(migrate, Infinity);
    const needsCopy = undo.hasLocalTraits || (this.#options.isBeingRead && hasRoom);
    if (needsCopy) undo = new UndoLog((state = undo.restore()));
    else endPins(state);
    this.#undo = undo;
    this.#isInPlace = !needsCopy;
    this.#result = migrate(state);
  }

  /** Throws what `commit` would. Only `rollback` may follow. */
  check(): void {
    if (this.#drafts === undefined) this.commit();
    else this.#drafts.check();
  }

  /** Returns the new state. @throws as `StateTransaction.commit` does */
  commit(): unknown {
    if (this.#drafts !== undefined) return this.#drafts.commit();
    const root = { state: this.#result };
    if (adoptNewObjects(root, this.#undo!.objects)) return root.state;
    // A copy of the whole result either is ordinary, or fails with the path of the mistake.
    const copy = new StateTransaction(undefined, this.#options.revision);
    copy.state = this.#result;
    return copy.commit();
  }

  rollback(): void {
    this.#drafts?.rollback();
    this.#result = undefined;
    if (this.#isInPlace) this.#holder.state = this.#undo!.restore();
    this.#undo = undefined;
    this.#isInPlace = false;
  }

  #runOnDrafts(migrate: (old: unknown) => unknown, draftsMax: number): boolean {
    const drafts = (this.#drafts = new StateTransaction(this.#holder.state, this.#options.revision));
    try {
      drafts.run(() => (drafts.state = migrate(drafts.state)), draftsMax);
      return true;
    } catch (error) {
      if (!(error instanceof TooManyDrafts)) throw error;
      this.#drafts = undefined;
      return false;
    }
  }
}

/**
 * Replaces the objects that the migration has added by checked copies, since they may be constants of its module.
 * Returns false, and changes nothing, if anything is frozen, cannot be stored, or is otherwise unusual.
 */
const adoptNewObjects = (root: object, old: ReadonlySet<object>): boolean => {
  const copier = new Copier((object) => (old.has(object) ? object : undefined));
  /** Holder, key and copy, in turn. */
  const writes: unknown[] = [];
  const visit: Visit = (holder, key, value) => {
    if (!isObject(value)) checkPrimitive(value, undefined, undefined);
    else if (!old.has(value)) writes.push(holder, key, copier.copy(value, undefined, undefined));
  };
  try {
    visitOrdinary(root, old, visit);
    for (const object of old) if (!visitOrdinary(object, old, visit)) return false;
  } catch (error) {
    if (error instanceof GaiosError) return false;
    throw error;
  }
  for (let at = 0; at < writes.length; at += 3) {
    const holder = writes[at] as object;
    if (kindOf(holder) === 'map') (holder as Map<unknown, unknown>).set(writes[at + 1], writes[at + 2]);
    else (holder as Properties)[writes[at + 1] as string] = writes[at + 2];
  }
  return true;
};

type Visit = (holder: object, key: unknown, value: unknown) => void;

/** Returns whether the object can stay in the state, apart from its values. */
const visitOrdinary = (object: object, old: ReadonlySet<object>, visit: Visit): boolean => {
  const kind = kindOf(object);
  if (kind === undefined || !Object.isExtensible(object)) return false;
  if (hasKeys(kind)) {
    const keys = Object.getOwnPropertyNames(object);
    for (const key of keys) if (!visitProperty(object, key, visit)) return false;
    return keys.length <= ENTRIES_MAX && Object.getOwnPropertySymbols(object).length === 0;
  }
  if (Array.isArray(object)) {
    for (let index = 0; index < object.length; index++)
      if (!visitProperty(object, index, visit)) return false;
    const { writable } = Object.getOwnPropertyDescriptor(object, 'length')!;
    return writable === true && object.length <= ENTRIES_MAX && !hasNamedProperties(object);
  }
  if (ArrayBuffer.isView(object)) return !hasNamedProperties(object as Uint8Array);
  if (Reflect.ownKeys(object).length > 0) return false;
  if (isLeaf(kind)) return true;
  const collection = object as Map<unknown, unknown>;
  // Replacing a key would move its entry.
  let hasNewKey = false;
  collection.forEach((value, key) => {
    if (isObject(key)) hasNewKey ||= !old.has(key);
    else checkPrimitive(key, undefined, undefined);
    if (kind === 'map') visit(object, key, value);
  });
  return !hasNewKey && collection.size <= ENTRIES_MAX;
};

const visitProperty = (object: object, key: string | number, visit: Visit): boolean => {
  const property = Object.getOwnPropertyDescriptor(object, key);
  if (property?.writable !== true || property.enumerable !== true || property.configurable !== true)
    return false;
  visit(object, key, property.value);
  return true;
};
