/** Carries a state into a version without `migrate`: each new field gets its initial value. */

import { isObject } from './shape.ts';

/** The keys of an initial state, at any depth. It is a copy, since a `Machine` goes on to change that state. */
export type Outline = Map<string, Outline>;

// A state may have cycles, and may be deeper than the call stack. So both walks go through a collection that grows.

export const outlineOf = (state: unknown): Outline => {
  const objects = new Map<object, Outline>();
  const of = (value: unknown): Outline => {
    const outline = objects.get(value as object) ?? new Map<string, Outline>();
    if (isObject(value)) objects.set(value, outline);
    return outline;
  };
  const root = of(state);
  for (const [object, outline] of objects)
    for (const [key, value] of Object.entries(object)) outline.set(key, of(value));
  return root;
};

/**
 * Gives `state` the fields that `initial` has and `old` had not. One that a handler has deleted stays deleted.
 * `entersUnknown`: also within the objects that `state` has although `old` had not.
 */
export const addNewFields = (
  root: { state: unknown; initial: unknown; old: Outline },
  entersUnknown = false,
): void => {
  const places = [root];
  const seen = new Map<object, Set<object>>();
  for (const { state, initial, old } of places) {
    if (!isObject(state) || !isObject(initial) || seen.get(initial)?.has(state) === true) continue;
    seen.set(initial, (seen.get(initial) ?? new Set()).add(state));
    for (const [key, value] of Object.entries(initial)) {
      const known = old.get(key);
      if (!Object.hasOwn(state, key)) {
        if (known === undefined) state[key] = value;
      } else if (known !== undefined || entersUnknown)
        places.push({ state: state[key], initial: value, old: known ?? new Map() });
    }
  }
};
