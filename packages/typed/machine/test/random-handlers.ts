/**
 * Random handlers for property tests. A handler is plain data, so it can be the argument of a command. `runHandler`
 * runs it on anything that has a `state`, be that plain data, a transaction or a machine.
 */

import { inspect } from 'node:util';
import { encodeState } from '@gaios/codec';
import fc from 'fast-check';

/** The numbers choose, each modulo what there is: an object that the handler knows, an operation, and its operands. */
type Step = [object: number, operation: number, a: number, b: number, c: number];

export interface Handler {
  readonly steps: Step[];
  /** After so many steps it throws, or leaves the value of this number that cannot be stored. */
  readonly failure: { readonly after: number; readonly unstorable: number | undefined } | undefined;
}

const choice = fc.noBias(fc.nat(9999));

export const handlers: fc.Arbitrary<Handler> = fc.record({
  steps: fc.array(fc.tuple(choice, choice, choice, choice, choice), { maxLength: 60, size: 'max' }),
  failure: fc.oneof(
    { weight: 2, arbitrary: fc.constant(undefined) },
    {
      weight: 1,
      arbitrary: fc.record({ after: choice, unstorable: fc.option(choice, { nil: undefined, freq: 2 }) }),
    },
  ),
});

/** Has every kind of object, shared objects, a cycle, and objects as keys. */
export const sampleState = () => {
  const shared = { a: 1, 2: 'two', list: [] as unknown[] };
  const bytes = Uint8Array.of(1, 2, 3);
  const date = new Date(86_400_000);
  const state = {
    list: [3, shared, 'a', [1, 2], 1, bytes, undefined, { b: 2 }],
    map: new Map<unknown, unknown>([
      ['a', shared],
      [1, undefined],
      [shared, date],
      ['b', 2],
      [bytes, [0]],
    ]),
    set: new Set<unknown>(['a', shared, 1, date, 'b']),
    dictionary: Object.assign(Object.create(null) as object, { b: shared, a: 0, 10: date }),
    buffer: Buffer.from('text'),
  };
  shared.list.push(state, state.map);
  return state;
};

export const snapshotOf = (state: unknown): string =>
  Buffer.from(encodeState(state, { exact: true })).toString('hex');

const PRIMITIVES = ['a', 'b', 'c', 0, -0, 1, 2, 1.5, Number.NaN, 7n, true, null, undefined];
const KEYS = ['a', 'b', 'c', '2', '10', '1', 'list', 'map', 'constructor', '__proto__', 'length'];

const MAKERS: ((a: unknown, b: unknown) => unknown)[] = [
  (a, b) => ({ b, a }),
  (a, b) => [a, b, a],
  (a, b) => new Map([[a, b]]),
  (a, b) => new Set([a, b]),
  (a) => Object.assign(Object.create(null) as object, { a }),
  () => Uint8Array.of(4, 5),
  () => Buffer.from('new'),
  () => new Date(5),
];

const UNSTORABLE: (() => unknown)[] = [
  () => () => {},
  () => Symbol('symbol'),
  () => new Error('instance'),
  () => [{ deep: new Float64Array(1) }],
  () => Object.assign([], { 1: 'after a hole' }),
  () => Object.assign([], { name: 1 }),
  () => Object.assign(new Map(), { name: 1 }),
  () => Object.assign(new Date(0), { name: 1 }),
  () => ({ [Symbol('key')]: 1 }),
  () => Object.defineProperty({}, 'getter', { get: () => 1, enumerable: true }),
];

const pick = <T>(list: readonly T[], index: number): T => list.at(index % list.length)!;

interface Operands {
  readonly value: unknown;
  readonly other: unknown;
  readonly key: string;
  /** From -3 on, and small. */
  readonly i: number;
  readonly j: number;
  /** Records a value that the handler has read, and returns a number that stands for it. */
  readonly see: (value: unknown) => number;
}

type Operations<T> = ((target: T, operands: Operands) => unknown)[];
type Properties = Record<string, unknown>;

const define = (object: object, key: string, value: unknown) =>
  Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });

/** Leaves out what is inherited, so that no handler comes upon `Object.prototype`. */
const own = (object: Properties, key: string) =>
  Object.hasOwn(object, key) ? object[key] : typeof object[key];

const onObject: Operations<Properties> = [
  (object, { key }) => own(object, key),
  (object, { i }) => Object.values(object).at(i),
  (object, { key, value }) => (key === '__proto__' ? define(object, key, value) : (object[key] = value)),
  (object, { key, value }) => define(object, key, value),
  (object, { value, other }) => Object.assign(object, { c: value, 1: other }),
  (object, { key }) => delete object[key],
  (object, { key }) => [key in object, Object.hasOwn(object, key)].join(),
  (object) => ({ ...object }),
  (object) => Object.entries(object),
  (object, { key, see }) => {
    for (const each in object) if (see(each) % 2 === 0) delete object[key];
  },
];

const fillHoles = (array: unknown[], { see }: Operands) => {
  see(Object.keys(array).join());
  see(Object.keys(array.slice()).join());
  see([array.includes(undefined), array.indexOf(undefined), array.filter(() => true).length].join());
  see(array.findIndex((each) => each === undefined));
  for (let index = 0; index < array.length; index++) if (!(index in array)) array[index] = index;
};

const onArray: Operations<unknown[]> = [
  (array, { i }) => array[i],
  (array, { i }) => array.at(i),
  (array, { value, other }) => array.push(value, other),
  (array, { value }) => array.unshift(value),
  (array) => array.pop(),
  (array) => array.shift(),
  (array, { i, j, value, other }) => array.splice(i, j, value, other),
  (array, { i, value }) => array.splice(i, 0, value),
  (array, { i }) => array.splice(i, 1),
  (array, { i }) => array.splice(i + 3),
  (array, { i, value }) => Array.prototype.splice.call(array, i, 1, value, value),
  (array, { i, value }) => (array[(i + 3) % (array.length + 1)] = value),
  (array, operands) => fillHoles(Object.assign(array, { [operands.i + 3]: operands.value }), operands),
  (array, operands) => fillHoles(Object.assign(array, { length: operands.i + 3 }), operands),
  (array, operands) => {
    Reflect.deleteProperty(array, operands.i);
    operands.see(Object.keys(array.splice(operands.j, 1)).join());
    fillHoles(array, operands);
  },
  // oxlint-disable-next-line unicorn/no-array-reverse
  (array) => array.reverse(),
  // oxlint-disable-next-line unicorn/no-array-sort
  (array, { see }) => array.sort((a, b) => see(a) - see(b)),
  (array, { i, j, value }) => array.fill(value, i, j),
  (array, { i, j }) => array.copyWithin(i, j),
  (array, { value, i }) =>
    [array.includes(value, i), array.indexOf(value, i), array.lastIndexOf(value, i)].join(),
  (array, { value }) => [array.includes(value), array.indexOf(value), array.lastIndexOf(value)].join(),
  (array, { i, j }) => array.slice(i, j),
  (array) => array.slice(),
  (array, { value }) => array.slice(0, 8).concat(value),
  (array) => [...array],
  (array) => array.flat().slice(0, 8),
  (array, { i }) => array.toReversed().toSpliced(i, 1),
  (array, { see }) => array.filter((each) => see(each) % 2 === 0),
  (array, { see }) => array.map((each, index, all) => see(each) + see(all) + index),
  (array, { value }) => array.findLast((each) => each !== value),
  (array, { see }) => array.find((each) => see(each) % 3 === 0),
  (array, { see }) => array.findIndex((each) => see(each) % 3 === 0),
  (array, { see }) =>
    [array.some((each) => see(each) % 3 === 0), array.every((each) => see(each) % 3)].join(),
  (array, { see }) => array.reduce((sum: number, each) => sum + see(each), 0),
  (array, { see }) => array.forEach((each, index) => see(each) % 3 === 0 && array.splice(index, 1)),
  (array, { i }) => pick([array.keys(), array.values(), array.entries()], i + 3),
];

type Collection = Map<unknown, unknown> | Set<unknown>;

const onCollection: Operations<Collection> = [
  (collection, { value }) => collection.has(value),
  (collection, { value }) => collection.delete(value),
  (collection) => collection.delete(collection.keys().next().value),
  (collection, { i }) => {
    const [first] = collection.keys();
    if (i < 0) collection.clear();
    return [collection.size, collection.has(first)].join();
  },
  (collection) => [...collection],
  (collection, { i }) => [...collection.keys()].at(i),
  (collection, { i }) => [...collection.values()].at(i),
  (collection, { i }) => pick<unknown>([collection.keys(), collection.values(), collection.entries()], i + 3),
  (collection, { see, value }) =>
    collection.forEach((each, key, all) => (see(each) + see(key) + see(all)) % 3 || collection.delete(value)),
];

/** Calls a method, if this version of Node.js has it. */
const newer =
  (name: string, operandsOf: (operands: Operands) => unknown[]) => (target: object, operands: Operands) =>
    (Reflect.get(target, name) as ((...given: unknown[]) => unknown) | undefined)?.apply(
      target,
      operandsOf(operands),
    );

const onMap: Operations<Map<unknown, unknown>> = [
  ...onCollection,
  (map, { value }) => map.get(value),
  (map, { value, other }) => map.set(value, other),
  (map, { key, value }) => map.set(key, value),
  (map, { value }) => map.set([...map.keys()].at(-1), value),
  (map, { value, other }) => map.delete(value) && map.set(value, other),
  (map) => new Map(map),
  newer('getOrInsert', ({ value, other }) => [value, other]),
  newer('getOrInsertComputed', ({ value }) => [value, (key: unknown) => [key]]),
];

const setOperations = [
  'union',
  'intersection',
  'difference',
  'symmetricDifference',
  'isSubsetOf',
  'isSupersetOf',
  'isDisjointFrom',
];

const onSet: Operations<Set<unknown>> = [
  ...onCollection,
  (set, { value }) => set.add(value),
  (set, { key }) => set.add(key),
  (set, { value }) => set.delete(value) && set.add(value),
  (set) => new Set(set),
  (set, operands) =>
    newer(pick(setOperations, operands.i + 3), ({ value, other }) => [
      value instanceof Set || value instanceof Map ? value : new Set([value, other]),
    ])(set, operands),
];

const onBytes: Operations<Uint8Array> = [
  (bytes, { i }) => bytes[i],
  (bytes, { i, j }) => (bytes[(i + 3) % bytes.length] = j),
  (bytes, { j }) => bytes.subarray(1).fill(j).length,
  (bytes) => Uint8Array.from(bytes),
  (bytes) => Buffer.isBuffer(bytes),
];

const onDate: Operations<Date> = [
  (date) => date.getTime(),
  (date, { i }) => date.setUTCDate(i),
  (date, { i }) => date.setTime(i < 0 ? Number.NaN : i),
];

const operationsOn = (target: object): Operations<never> => {
  if (Array.isArray(target)) return onArray;
  if (target instanceof Map) return onMap;
  if (target instanceof Set) return onSet;
  if (target instanceof Date) return onDate;
  return ArrayBuffer.isView(target) ? onBytes : onObject;
};

const hold = (target: object, value: unknown): unknown => {
  if (Array.isArray(target)) target.push(value);
  else if (target instanceof Map) target.set('held', value);
  else if (target instanceof Set) target.add(value);
  else if (operationsOn(target) === onObject) Object.assign(target, { held: value });
  else return value;
  return target;
};

const isIterator = (value: unknown): value is Iterator<unknown> =>
  typeof (value as Partial<Iterator<unknown>> | undefined)?.next === 'function';

/**
 * Returns a record of all that the handler has read, which shows which objects were the same. A handler with a
 * `failure` throws, or leaves a state that cannot be stored; any other leaves one that can.
 */
export const runHandler = (holder: { state: unknown }, { steps, failure }: Handler): string[] => {
  const record: string[] = [];
  const objects: object[] = [];
  const iterators: Iterator<unknown>[] = [];
  const see = (value: unknown): number => {
    if (typeof value !== 'object' || value === null) {
      record.push(inspect(value));
      return inspect(value).length;
    }
    if (!objects.includes(value)) objects.push(value);
    record.push(`object ${objects.indexOf(value)}`);
    return objects.indexOf(value);
  };
  const valueOf = (index: number): unknown =>
    index % 2 === 0 ? pick(PRIMITIVES, index >> 1) : pick(objects, index >> 1);

  see(holder.state);
  for (const part of Object.values(holder.state as object)) see(part);
  const count = failure === undefined ? steps.length : failure.after % (steps.length + 1);
  for (const [object, operation, a, b, c] of steps.slice(0, count)) {
    // Most steps go to the first few objects, so that their changes pile up.
    const target = pick(objects, object % 3 === 0 ? object / 3 : object % 7);
    const value = c % 4 === 0 ? pick(MAKERS, c / 4)(valueOf(a), valueOf(b)) : valueOf(a);
    see(value);
    const operands = { value, other: valueOf(b), key: pick(KEYS, b), i: (c % 13) - 3, j: (b % 12) - 3, see };
    const result = pick(operationsOn(target), operation)(target as never, operands);
    if (isIterator(result)) iterators.push(result);
    else see(result);
    if (iterators.length > 0 && a % 3 === 0) see(pick(iterators, b).next().value);
    if (a % 101 === 100) see((holder.state = { ...(holder.state as object) }));
  }

  if (failure === undefined) {
    // A scan would give each object a draft, and so hide what goes wrong with the objects that have none.
    if (steps.length % 2 === 0) record.push(snapshotOf(objects));
  } else if (failure.unstorable === undefined) throw new Error('the handler fails');
  else
    holder.state = [holder.state, hold(pick(objects, failure.after), pick(UNSTORABLE, failure.unstorable)())];
  return record;
};
