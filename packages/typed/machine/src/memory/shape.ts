/** The shape of an initial state. The log records it, so that a class which was changed without a new version shows. */

import { printable } from '@gaios/sm-base';

/** By path, such as `state.limits.daily`, what is there. */
export type Shape = ReadonlyMap<string, string>;

/** They keep the record small. Classes are compared with what was recorded, so these limits never change. */
const DEPTH_MAX = 3;
const KEYS_MAX = 64;

type Fields = Record<string, unknown>;

export const kindOf = (value: unknown): string => {
  if (value === null || typeof value !== 'object') return value === null ? 'null' : typeof value;
  const name = Object.prototype.toString.call(value).slice('[object '.length, -1);
  return name === 'Object' || name === 'Array' ? name.toLowerCase() : name;
};

export const isObject = (value: unknown): value is Fields => kindOf(value) === 'object';

export const shapeOf = (state: unknown, keysMax = KEYS_MAX): Shape => {
  const shape = new Map<string, string>();
  const add = (value: unknown, path: string, depth: number): void => {
    shape.set(path, kindOf(value));
    if (!isObject(value) || depth === DEPTH_MAX) return;
    const keys = Object.keys(value);
    if (depth === 0 || keys.length <= keysMax)
      for (const key of keys) add(value[key], `${path}.${key}`, depth + 1);
  };
  add(state, 'state', 0);
  return shape;
};

export const fieldsOf = (shape: Shape): string[] =>
  Array.from(shape, ([path, kind]) => `${printable(path)} (${kind})`).toSorted();

/** The rule of revision 1, which misses the fields beyond the limits of a shape. new-fields.ts has the present rule. */
export const addFieldsOfShape = (
  state: unknown,
  initial: unknown,
  shapes: { readonly old: Shape; readonly next: Shape },
  path = 'state',
): void => {
  if (!isObject(state) || !isObject(initial)) return;
  for (const [key, value] of Object.entries(initial)) {
    const inner = `${path}.${key}`;
    if (shapes.old.has(inner)) addFieldsOfShape(state[key], value, shapes, inner);
    else if (shapes.next.has(inner) && !Object.hasOwn(state, key)) state[key] = value;
  }
};
