/** Containers of 2^24 entries take too long to build, so these tests lower the limit. */

import * as codec from '@gaios/codec';
import { describe, expect, jest, test } from '@jest/globals';

const ENTRIES_MAX = 40;
jest.unstable_mockModule('@gaios/codec', () => ({ ...codec, ENTRIES_MAX }));
const { StateTransaction } = await import('../src/transaction/state-transaction.ts');

const run = <State>(state: State, handler: (seen: State) => unknown): void => {
  const transaction = new StateTransaction(state);
  handler(transaction.state as State);
  transaction.commit();
};

const tooLarge = expect.objectContaining({
  code: 'VALUE_TOO_LARGE',
  facts: { path: 'state.part', limit: ENTRIES_MAX },
});

type Edit = (part: never, key: number) => unknown;

describe.each<[string, () => object, Edit, Edit]>([
  ['an array', () => [], (part: number[], key) => part.push(key), (part: number[]) => part.shift()],
  [
    'an object',
    () => ({}),
    (part: object, key) => Reflect.set(part, key, 0),
    (part: object, key) => Reflect.deleteProperty(part, key),
  ],
  [
    'a map',
    () => new Map(),
    (part: Map<number, number>, key) => part.set(key, 0),
    (part: Map<number, number>, key) => part.delete(key),
  ],
  [
    'a set',
    () => new Set(),
    (part: Set<number>, key) => part.add(key),
    (part: Set<number>, key) => part.delete(key),
  ],
])('%s', (_, create, add, remove) => {
  test('grows up to the limit, and has room again after a deletion', () => {
    const state = { part: create() as never };
    for (let key = 0; key < ENTRIES_MAX; key++) run(state, ({ part }) => add(part, key));
    expect(() => run(state, ({ part }) => add(part, 100))).toThrow(tooLarge);
    run(state, ({ part }) => remove(part, 0));
    run(state, ({ part }) => add(part, 100));
    run(state, ({ part }) => [add(part, 101), remove(part, 1)]);
    expect(() => run(state, ({ part }) => add(part, 102))).toThrow(tooLarge);
  });

  test('is refused if it is new and beyond the limit', () => {
    const part = create() as never;
    for (let key = 0; key <= ENTRIES_MAX; key++) add(part, key);
    expect(() => run({}, (seen) => Object.assign(seen, { part }))).toThrow(tooLarge);
  });
});

test('a set that the engine finds full of deleted entries is rebuilt, in order', () => {
  const state = new Set([1, 2, 3]);
  const transaction = new StateTransaction(state);
  (transaction.state as typeof state).add(4).add(5).delete(2);
  jest.spyOn(state, 'add').mockImplementationOnce(() => {
    throw new RangeError('Set maximum size exceeded');
  });
  transaction.commit();
  expect([...state]).toEqual([1, 3, 4, 5]);
});
