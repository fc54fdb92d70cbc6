/** Explores the model of a moving slot breadth-first. Then it checks that every move can end. */

import { firstState, isAtRest, stateAfter, stepsOf, violationIn } from './model.ts';
import type { SlotBounds, State } from './model.ts';

/** CI exhausts the first six. The last two have about five million states each. */
export const slotScenarios = {
  'one-move': { groups: 2, moves: 1, writes: 1, drivers: 2 },
  'there-and-back': { groups: 2, moves: 2, writes: 1, drivers: 1 },
  rivals: { groups: 3, moves: 2, writes: 0, drivers: 1 },
  'early-copy': { groups: 2, moves: 1, writes: 1, drivers: 2, copies: ['early'] },
  'empty-slot': { groups: 2, moves: 1, writes: 1, drivers: 2, copies: ['ifEmpty'], isEmpty: true },
  'early-rivals': { groups: 3, moves: 2, writes: 0, drivers: 1, copies: ['', 'early', 'ifEmpty'] },
  'early-and-back': { groups: 2, moves: 2, writes: 1, drivers: 1, copies: ['', 'early', 'ifEmpty'] },
  'late-operator': { groups: 2, moves: 3, writes: 0, drivers: 2 },
  'two-drivers': { groups: 2, moves: 2, writes: 1, drivers: 2 },
  'three-groups': { groups: 3, moves: 2, writes: 1, drivers: 1 },
} as const satisfies Record<string, SlotBounds>;
export type SlotScenarioName = keyof typeof slotScenarios;

export interface SlotModelReport {
  readonly distinct: number;
  /** The states in which another group than the first owns the slot. */
  readonly moved: number;
  readonly isExhausted: boolean;
  readonly violation?: { readonly sentence: string; readonly script: readonly string[] };
}

export const checkSlots = (bounds: SlotBounds, statesMax: number): SlotModelReport => {
  const space = new Space(bounds);
  const resting: number[] = [];
  /** For each state, those from which a driver's step leads to it. */
  const before = new Map<number, number[]>();
  let moved = 0;
  const failed = (id: number, sentence: string): SlotModelReport => ({
    distinct: space.size,
    moved,
    isExhausted: false,
    violation: { sentence, script: space.scriptTo(id) },
  });
  for (let id = 0; id < space.size; id++) {
    if (space.size >= statesMax) return { distinct: space.size, moved, isExhausted: false };
    const state = space.at(id);
    const sentence = violationIn(state);
    if (sentence !== undefined) return failed(id, sentence);
    if (isAtRest(state)) resting.push(id);
    if (state.rows.findIndex(([phase]) => phase === 'owned') > 0) moved++;
    for (const [, by, change] of stepsOf(state, bounds)) {
      const next = space.add(stateAfter(state, change), id);
      if (by === 'driver' && next !== id) before.set(next, [...(before.get(next) ?? []), id]);
    }
  }
  // From every state, the drivers alone must be able to reach a state of rest: without a thaw, and without a new move.
  const canEnd = new Set(resting);
  for (const id of canEnd) for (const earlier of before.get(id) ?? []) canEnd.add(earlier);
  for (let id = 0; id < space.size; id++) if (!canEnd.has(id)) return failed(id, 'a move can never end');
  return { distinct: space.size, moved, isExhausted: true };
};

/** The states found so far, in that order. They are kept as text, which takes far less memory. */
class Space {
  readonly #bounds: SlotBounds;
  readonly #fields: readonly string[];
  readonly #texts: string[] = [];
  readonly #ids = new Map<string, number>();
  readonly #parents: number[] = [];

  constructor(bounds: SlotBounds) {
    const first = firstState(bounds);
    this.#bounds = bounds;
    this.#fields = Object.keys(first);
    this.add(first, 0);
  }

  get size(): number {
    return this.#texts.length;
  }

  at(id: number): State {
    const values = JSON.parse(this.#texts[id]!) as unknown[];
    return Object.fromEntries(this.#fields.map((name, at) => [name, values[at]])) as unknown as State;
  }

  /** Returns the id of the state, whether it is new or not. */
  add(state: State, parent: number): number {
    const text = textOf(state);
    const known = this.#ids.get(text);
    if (known !== undefined) return known;
    this.#ids.set(text, this.size);
    this.#parents.push(parent);
    return this.#texts.push(text) - 1;
  }

  scriptTo(id: number): string[] {
    if (id === 0) return [];
    const parent = this.#parents[id]!;
    const state = this.at(parent);
    const [text] = [...stepsOf(state, this.#bounds)].find(
      ([, , change]) => textOf(stateAfter(state, change)) === this.#texts[id],
    )!;
    return [...this.scriptTo(parent), text];
  }
}

const textOf = (state: State): string => JSON.stringify(Object.values(state));
