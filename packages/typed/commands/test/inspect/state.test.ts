/** The way of a part of a state: the path, the excerpt, its encoding, and the text. */

import { expect, jest, test } from '@jest/globals';
import { decodeValue, encodeValue } from '@gaios/codec';
import { parseArgument } from '@gaios/services/internal';
import { faithfulJson } from '@gaios/backups/restore/internal';
import { excerptOf, type Excerpt } from '../../../serving/src/calls/inspection/excerpt.ts';
import { KEYS_SEARCHED_MAX, parsePath, valueAt } from '../../../../services/src/util/state-path.ts';
import { excerptJson, excerptText } from '../../src/inspect/excerpt-text.ts';

const at = (state: unknown, path: string): unknown => valueAt(state, parsePath(path, parseArgument));
const sent = (value: unknown, limit = 100): Excerpt =>
  decodeValue(encodeValue(excerptOf(value, limit), { bytesMax: 2 ** 21 })) as Excerpt;
const text = (value: unknown, limit?: number): string => excerptText(sent(value, limit));
const failure = (code: string) => expect.objectContaining({ code });

const KEYS = [
  ['.ann', 'ann'],
  ['["a.b]"]', 'a.b]'],
  ['.1', '1'],
  ['[1]', 1],
  ['[1n]', 1n],
  ['.2', 2],
  ['.3', 3n],
  ['.9007199254740993', 9007199254740993n],
  ['[1.5]', 1.5],
  ['[true]', true],
  ['[null]', null],
  ['[{"$undefined": true}]', undefined],
  ['[{"$date": "1970-01-01T00:00:00.001Z"}]', new Date(1)],
  ['[{"$bytes": "AQ=="}]', Buffer.from([1])],
  ['[[1]]', [1]],
  ['[[1, "]"]]', [1, ']']],
  ['[{"x": 1}]', { x: 1 }],
] as const;

test.each(KEYS)('%s finds its key in a Map and in a Set', (step, key) => {
  const state = {
    map: new Map(KEYS.map(([path, each]) => [each, path])),
    set: new Set(KEYS.map(([, each]) => each)),
  };
  expect(at(state, `map${step}`)).toBe(step);
  expect(at(state, `set${step}`)).toBe(key);
});

test('a path leads through objects and arrays', () => {
  const state = { a: [{ b: undefined }, 7] };
  expect(['', '.', 'a.0.b', '.a[1]', '["a"][1]'].map((path) => at(state, path))).toEqual([
    state,
    state,
    undefined,
    7,
    7,
  ]);
});

test.each([
  [
    'users.ann@example.org',
    'state.users has no .ann@example. If the key contains a dot, write it like ["ann@example.org"]',
  ],
  ['state.users', 'state has no .state. Begin the path with a field of the state'],
  ['users.state', 'state.users has no .state'],
  ['users["bob"].cents', 'state.users has no ["bob"]'],
])('the error for %s says what to write instead, if the path may be at fault', (path, message) => {
  const state = { users: new Map([['ann@example.org', 1]]) };
  expect(() => at(state, path)).toThrow(expect.objectContaining({ code: 'UNKNOWN_NAME', message }));
});

test.each(['a..b', 'a.', 'a[', 'a[]', 'a[b]', 'a]', 'a[0]b', 'a["]'])('%s is no path', (path) => {
  expect(() => at({}, path)).toThrow(failure('INVALID_ARGUMENT'));
});

test('neither a path nor an excerpt reaches a prototype, a getter or a trap', () => {
  const code = jest.fn(() => 1);
  const state = {
    list: [1],
    text: 'abc',
    map: Object.assign(new Map([['a', 1]]), { get: code, has: code, entries: code }),
    lazy: Object.defineProperty({}, 'x', { get: code, enumerable: true }),
    proxy: new Proxy({}, { ownKeys: code as never, getOwnPropertyDescriptor: code as never }),
  };
  const paths = [
    '__proto__',
    'constructor',
    'list.length',
    'list[1]',
    'text.0',
    'map.size',
    'lazy.x',
    'proxy.x',
  ];
  for (const path of paths) expect(() => at(state, path)).toThrow(failure('UNKNOWN_NAME'));
  expect(at(state, 'map.a')).toBe(1);
  expect(text(state)).toBe(
    '{ list: [ 1 ], text: "abc", map: Map(1) { "a" => 1 }, lazy: { x: (not data) }, proxy: (not data) }',
  );
  expect(code).not.toHaveBeenCalled();
});

test('the JSON of a whole value is that of the other commands', () => {
  const state = {
    $key: [null, undefined, -0, Number.NaN, 1n, '\uD800', new Date(5), Buffer.from('ab')],
    map: new Map([[{ a: 1 }, new Set([1])]]),
    own: JSON.parse('{"__proto__": 1}'),
  };
  expect(excerptJson(sent(state))).toBe(faithfulJson(state));
});

test('control characters in keys and values stay text', () => {
  expect(text({ '\u001b[2J': new Map([['\n', '\u009b\u202e']]) })).toBe(
    '{ "\\u001b[2J": Map(1) { "\\n" => "\\u009b\\u202e" } }',
  );
});

test('of a large Map, only the entries that are shown are read, and the gaps are marked', () => {
  const big = new Map(Array.from({ length: KEYS_SEARCHED_MAX + 1 }, (_, key) => [key, key]));
  const next = jest.spyOn(Object.getPrototypeOf(big.keys()), 'next');
  const excerpt = excerptOf({ big, after: [1] }, 2);
  const steps = next.mock.calls.length;
  next.mockRestore();
  expect(steps).toBe(3);
  expect(excerptText(excerpt)).toBe('{ big: Map(100001) { 0 => 0, 1 => 1, … 99999 more }, after: [ 1 ] }');
  expect(JSON.parse(excerptJson(excerpt)).big).toEqual({
    $partial: {
      $map: [
        [0, 0],
        [1, 1],
      ],
    },
    size: 100_001,
  });
  expect(at(big, '[100000]')).toBe(100_000);
  expect(() => at(big, '[[1]]')).toThrow(failure('INVALID_ARGUMENT'));
});

test('entries, bytes, depth and listed keys are bounded in all', () => {
  const wide = Array(100).fill(Array(100).fill(Array(100).fill(7)));
  expect(text(wide).match(/\b7\b/g) ?? []).toHaveLength(0);
  expect(text(wide[0]).match(/\b7\b/g)).toHaveLength(9_900);
  expect(sent(Array(5_000).fill('x'.repeat(5_000)), 5_000)).toMatchObject({ values: { length: 1_049 } });
  expect(text('x'.repeat(2 ** 20 + 1)).slice(-11)).toBe('xx"… 1 more');
  let deep: unknown[] = [];
  for (let depth = 0; depth < 10_000; depth++) deep = [deep];
  expect(text(deep).match(/\[/g)).toHaveLength(25);
  const many = Object.fromEntries(Array(100_000).fill(0).entries());
  expect(text([many, { a: 1 }], 2)).toBe('[ { "0": 0, "1": 0, … 99998 more }, { … } ]');
});

test('a cycle is marked, and a shared object is repeated', () => {
  const shared = { a: 1 };
  const state: Record<string, unknown> = { one: shared, two: shared };
  state['self'] = state;
  expect(text(state)).toBe('{ one: { a: 1 }, two: { a: 1 }, self: (cycle) }');
});
