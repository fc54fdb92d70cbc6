import { decodeState, encodeState } from '@gaios/codec';
import { expect, test } from '@jest/globals';
import { hashState } from './state.ts';

const hash = (state) => {
  const steps = hashState(state);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
};

test('states that a handler can tell apart have different hashes', () => {
  const states = [
    [undefined, null, false, 0, -0, 1, 1n, 0.1, NaN, 2 ** 53, '', '1', 'null', 'x'.repeat(99)],
    [[], {}, new Map(), new Set(), new Uint8Array(0), new Date(0), new Date(1), Uint8Array.of(1)],
    [[1, 2], [2, 1], [[1], 2], [1, [2]], [[1, 2]], new Set([1, 2]), new Set([2, 1]), new Map([[1, 2]])],
    [{ a: 1, b: 2 }, { a: 2, b: 1 }, { a: { b: 1 } }, { b: { a: 1 } }, { a: undefined }],
  ].flat();
  expect(new Set(states.map(hash)).size).toBe(states.length);
});

test('the order of keys, the sharing of objects, and a snapshot change nothing', () => {
  const shared = { list: [1] };
  const state = { a: shared, b: shared, bytes: Buffer.from('ab') };
  expect(hash({ bytes: Uint8Array.of(97, 98), b: { list: [1] }, a: { list: [1] } })).toBe(hash(state));
  shared.list.push(state);
  expect(hash(decodeState(encodeState(state)))).toBe(hash(state));
});

test('a deep state, and one whose shared objects would unfold to 2^100, are hashed in small steps', () => {
  let [deep, wide] = [[], []];
  for (let count = 0; count < 50_000; count++) deep = [deep];
  for (let count = 0; count < 100; count++) wide = [wide, wide];
  const steps = [...hashState({ deep, wide })];
  expect(steps.length).toBeGreaterThan(100);
  expect(Math.max(...steps)).toBeLessThan(1_000);
});

test('a record has the hash that other releases give it, and a long text in a shared object is read once', () => {
  const record = { name: 'ann', cents: 1.5, isNew: true, spouse: null, id: 1n };
  expect(hash([record, record, {}, { ...record, born: new Date(5) }])).toBe('1702hj6');
  const shared = { text: 'x'.repeat(64_000) };
  const steps = [...hashState(Array.from({ length: 100 }, () => shared))];
  expect(steps.reduce((sum, work) => sum + work)).toBeLessThan(2_000);
});

test('the hash is that of other releases', () => {
  const state = { cents: new Map([['ann', 1.5]]), tags: new Set([1n, null]), long: 'x'.repeat(99) };
  expect(hash([state, new Date(5), Uint8Array.of(1)])).toMatchInlineSnapshot(`"1j4tnzr"`);
});
