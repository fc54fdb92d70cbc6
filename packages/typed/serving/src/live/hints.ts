/**
 * Guesses which live views a change concerns: those that have used one of the values that its handler has used. Hints
 * decide only the order of runs, so a wrong or missing one costs time and nothing else.
 */

import { types } from 'node:util';
import { LANES, type FairQueue, type Lane } from '@gaios/services/internal';

/** How many parts of one argument, or of the parameters of one statement, are searched for hints. */
const PARTS_MAX = 64;
/** The longest text or bytes that count as a hint. Anything longer is hardly a key. */
const LENGTH_MAX = 256;
const HINTS_OF_VIEW_MAX = 16;
/** A hint that more views share is weak. */
const STRONG_VIEWS_MAX = 16;
/** Every change has this hint, and so has a view without any other, such as a total. */
const ANY_CHANGE = -1;

interface Hint {
  readonly hash: number;
  readonly views: Set<HintedView>;
  /** The machine's count of changes when a handler last used the value. */
  changes: number;
  isQueued: boolean;
}

/** A view with its argument, and with its caller if it reads that. */
export class HintedView {
  /** The requests that wait for the view. The hints only hand them back. */
  readonly polls = new Set<object>();
  hints: readonly Hint[] = [];
  /** The machine's count of changes at its last run. */
  changes = 0;
}

export class Hints {
  readonly #replica: { readonly changes: number };
  readonly #hints = new Map<number, Hint>();
  #views = 0;
  /** The hints that handlers have used since the last `flush`. */
  readonly #used: Hint[] = [];

  constructor(replica: { readonly changes: number }) {
    this.#replica = replica;
  }

  /** The function that collects hints from handlers. Undefined while no view has hints. */
  get changeHint(): ((value: unknown) => void) | undefined {
    return this.#views > 0 ? this.#changeHint : undefined;
  }

  readonly #changeHint = (value: unknown): void => void forEachHash(value, this.#use);

  readonly #use = (hash: number): void => {
    const hint = this.#hints.get(hash);
    if (hint === undefined) return;
    hint.changes = this.#replica.changes;
    if (hint.isQueued || this.#laneOfHint(hint) === LANES.sweep) return;
    hint.isQueued = true;
    this.#used.push(hint);
  };

  /** Call this after a change. A hint may have thousands of watchers, so going through them is a job, too. */
  flush(queue: FairQueue, promote: (poll: object, lane: Lane) => void): void {
    this.#use(ANY_CHANGE);
    for (const hint of this.#used.splice(0)) {
      const lane = this.#laneOfHint(hint);
      const run = (): number => {
        hint.isQueued = false;
        for (const { polls } of hint.views) for (const poll of polls) promote(poll, lane);
        return 0;
      };
      queue.add({ subject: '', run }, lane);
    }
  }

  /** The lane of the strongest hint since the view's last run. */
  laneOf({ hints, changes }: HintedView): Lane {
    let lane: number = LANES.sweep;
    for (const hint of hints) if (hint.changes > changes) lane = Math.min(lane, this.#laneOfHint(hint));
    return lane as Lane;
  }

  ran(view: HintedView, changes: number, found: readonly number[]): void {
    const hashes = found.length === 0 ? [ANY_CHANGE] : found;
    view.changes = changes;
    if (hashes.length === view.hints.length && view.hints.every(({ hash }, at) => hash === hashes[at]))
      return;
    this.remove(view);
    this.#views++;
    view.hints = hashes.map((hash) => {
      const hint = this.#hints.get(hash) ?? { hash, views: new Set(), changes: 0, isQueued: false };
      this.#hints.set(hash, hint);
      hint.views.add(view);
      return hint;
    });
  }

  remove(view: HintedView): void {
    if (view.hints.length > 0) this.#views--;
    for (const { hash, views } of view.hints)
      if (views.delete(view) && views.size === 0) this.#hints.delete(hash);
    view.hints = [];
  }

  /** A hint that most views share would only repeat the sweep. */
  #laneOfHint({ views: { size } }: Hint): Lane {
    if (size <= STRONG_VIEWS_MAX) return LANES.strong;
    return size <= this.#views / 2 ? LANES.weak : LANES.sweep;
  }
}

/** Adds the hints in a value to those of a view's run. */
export const collect = (hashes: number[], value: unknown): void =>
  void forEachHash(value, (hash) => {
    if (hashes.length < HINTS_OF_VIEW_MAX && !hashes.includes(hash)) hashes.push(hash);
  });

/**
 * Returns how many parts may still be looked at. It calls no getter and no trap of a proxy: only a replica with watchers
 * would do that, and so could come to differ. 7 and '7' are the same hint, since they are the same key of an object.
 */
const forEachHash = (value: unknown, visit: (hash: number) => void, partsMax = PARTS_MAX): number => {
  let left = partsMax - 1;
  if (
    typeof value === 'string' ||
    typeof value === 'number' ||
    (typeof value === 'bigint' && BigInt.asIntN(64, value) === value)
  ) {
    const text = `${value}`;
    if (text.length <= LENGTH_MAX) visit(hashOf(text));
  } else if (types.isUint8Array(value)) {
    const length = Reflect.get(Uint8Array.prototype, 'length', value);
    if (length > 0 && length <= LENGTH_MAX) visit(hashOf(new Uint8Array(value).join()));
  } else if (
    typeof value === 'object' &&
    value !== null &&
    !types.isProxy(value) &&
    !ArrayBuffer.isView(value)
  ) {
    const keys = Array.isArray(value) ? undefined : Object.keys(value);
    const { length } = keys ?? (value as unknown[]);
    for (let at = 0; at < length && left > 0; at++)
      left = forEachHash(Object.getOwnPropertyDescriptor(value, keys?.[at] ?? at)?.value, visit, left);
  }
  return left;
};

/** FNV-1a, cut to a small integer of V8. So the index holds no text of users. */
const hashOf = (text: string): number => {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash >>> 2;
};
