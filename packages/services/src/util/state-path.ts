/**
 * Follows a path such as `accounts.ann.cards[0]` into a state in memory. It sees only data: own, enumerable properties
 * without a getter, and the entries of maps and sets. So it runs no code of the user's.
 */

import { types } from 'node:util';
import { invalid } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';

export interface Step {
  /** The step as the user has written it. */
  readonly text: string;
  /** The keys that it may mean. The first that exists counts. */
  readonly keys: readonly unknown[];
}

/** A key that is an object has to be searched for. The search ends after this many keys. */
export const KEYS_SEARCHED_MAX = 100_000;

const INTEGER = /^(0|-?[1-9]\d*)$/;
const NAME = /^\.([^.[\]]+)/;
/** Strings, which may contain brackets, and the brackets outside them. */
const BRACKETS = /"(?:[^"\\]|\\.)*"|[[\]]/gs;

/** `parseKey` reads the tagged JSON between brackets. @throws GaiosError INVALID_ARGUMENT */
export const parsePath = (path: string, parseKey: (json: string) => unknown): Step[] => {
  const steps: Step[] = [];
  let rest = path === '.' ? '' : /^([.[]|$)/.test(path) ? path : `.${path}`;
  while (rest !== '') {
    const step = rest.startsWith('[') ? keyStep(rest, parseKey) : nameStep(rest);
    if (step === undefined)
      throw invalid(`the path is not valid at ${rest}. Write it like accounts.ann or accounts["a.b"][0]`);
    steps.push(step);
    rest = rest.slice(step.text.length);
  }
  return steps;
};

const nameStep = (rest: string): Step | undefined => {
  const [text, name] = NAME.exec(rest) ?? [];
  if (text === undefined || name === undefined) return undefined;
  return { text, keys: INTEGER.test(name) ? [name, ...integersOf(name)] : [name] };
};

const integersOf = (digits: string): unknown[] =>
  Number.isSafeInteger(Number(digits)) ? [Number(digits), BigInt(digits)] : [BigInt(digits)];

const keyStep = (rest: string, parseKey: (json: string) => unknown): Step | undefined => {
  let depth = 0;
  for (const { 0: token, index } of rest.matchAll(BRACKETS)) {
    depth += token === '[' ? 1 : token === ']' ? -1 : 0;
    if (depth > 0) continue;
    const json = rest.slice(1, index).trim();
    try {
      const key = /^-?\d+n$/.test(json) ? BigInt(json.slice(0, -1)) : parseKey(json);
      return json === '' ? undefined : { text: rest.slice(0, index + 1), keys: [key] };
    } catch {
      return undefined;
    }
  }
  return undefined;
};

/** @throws GaiosError UNKNOWN_NAME, INVALID_ARGUMENT */
export const valueAt = (state: unknown, steps: readonly Step[]): unknown => {
  let [value, path] = [state, 'state'];
  for (const [index, { text, keys }] of steps.entries()) {
    const [found] = keys.flatMap((key) => childOf(value, key) ?? []);
    if (found === undefined)
      throw new GaiosError('UNKNOWN_NAME', `${path} has no ${text}${adviceFor(steps, index)}`);
    [value, path] = [found.value, path + text];
  }
  return value;
};

/** Advice on a likely mistake in a path that leads nowhere. Without it, the mistake would look like missing data. */
const adviceFor = (steps: readonly Step[], missing: number): string => {
  const [step = '', next = ''] = steps.slice(missing).map(({ text }) => text);
  if (missing === 0 && step === '.state') return '. Begin the path with a field of the state';
  if (!NAME.test(step) || !NAME.test(next)) return '';
  return `. If the key contains a dot, write it like [${JSON.stringify(step.slice(1) + next)}]`;
};

/** Whether its properties or entries can be read without running code. */
export const isContainer = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !types.isProxy(value) && !ArrayBuffer.isView(value);

type Found = { readonly value: unknown } | undefined;

export const dataProperty = (object: object, key: string | number): Found => {
  const property = Object.getOwnPropertyDescriptor(object, key);
  return property?.enumerable === true && 'value' in property ? { value: property.value } : undefined;
};

/** A subclass may have replaced the methods, so those of `Map` and `Set` are called. */
const childOf = (parent: unknown, key: unknown): Found => {
  if (!isContainer(parent)) return undefined;
  if (types.isMap(parent)) {
    const own = ownKey(Map.prototype, parent, key);
    return own && { value: Map.prototype.get.call(parent, own.value) };
  }
  if (types.isSet(parent)) return ownKey(Set.prototype, parent, key);
  return typeof key === 'string' || typeof key === 'number' ? dataProperty(parent, key) : undefined;
};

const ownKey = (methods: Pick<Set<unknown>, 'has' | 'keys'>, collection: object, key: unknown): Found => {
  if (typeof key !== 'object' || key === null)
    return methods.has.call(collection, key) ? { value: key } : undefined;
  let searched = 0;
  for (const value of methods.keys.call(collection)) {
    if (isAlike(key, value)) return { value };
    if (++searched === KEYS_SEARCHED_MAX)
      throw invalid(`the key is not among the first ${KEYS_SEARCHED_MAX}, and the others are not searched`);
  }
  return undefined;
};

const isAlike = (wanted: unknown, own: unknown): boolean => {
  if (typeof wanted !== 'object' || wanted === null) return Object.is(wanted, own);
  if (types.isDate(wanted)) return types.isDate(own) && wanted.getTime() === wanted.getTime.call(own);
  if (types.isUint8Array(wanted)) return types.isUint8Array(own) && Buffer.compare(wanted, own) === 0;
  if (!isContainer(own) || Array.isArray(wanted) !== Array.isArray(own)) return false;
  if ([wanted, own].some((each) => types.isMap(each) || types.isSet(each) || types.isDate(each)))
    return false;
  const fields = Object.entries(wanted);
  return (
    fields.every(([name, each]) => isAlike(each, dataProperty(own, name)?.value)) &&
    fields.length === (Array.isArray(own) ? own : Object.keys(own)).length
  );
};
