/** Queries that cross to a thread together. Each must end as if it had crossed alone. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { freePort } from '../../../test/support/ports.ts';
import { Node } from '../../node/src/engine.ts';
import { Thread } from '../src/thread.ts';

const LIMIT_MS = 2_000;
const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
let node: Node;

beforeAll(async () => {
  node = await Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address: `127.0.0.1:${await freePort()}` }],
    dataDir: join(root, 'data'),
    timeoutMs: 60_000,
    handlerLimitMs: LIMIT_MS,
    threads: { module: new URL('query-machine.ts', import.meta.url), count: 1 },
    logger: { log() {} },
    tuning: { executeSilenceMs: 60_000 },
  });
  await read('echo', 0);
}, 120_000);
afterEach(() => void jest.restoreAllMocks());
afterAll(async () => {
  await node.close();
  rmSync(root, { recursive: true, force: true });
});

const read = async (action: string, argument?: unknown) => (await node.read(0, 1, [action, argument])).result;

/** Begins the reads behind one that goes alone, so that they share a message. A failure takes the place of its result. */
const together = (...queries: [action: string, argument?: unknown][]) =>
  [['echo', 0] as const, ...queries]
    .map(([action, argument]) => read(action, argument).catch((error) => error))
    .slice(1);

test('a lone query goes by itself, and those that begin behind it share a message', async () => {
  const call = jest.spyOn(Thread.prototype, 'call');
  expect(await Promise.all(together(['echo', 1], ['echo', { a: 2 }], ['async echo', 3]))).toEqual([
    1,
    { a: 2 },
    3,
  ]);
  expect(call.mock.calls.map(([{ method }]) => method)).toEqual(['query', 'queries']);
});

const echoEach = {
  alone: async (values: unknown[]) => {
    const results = [];
    for (const value of values) results.push(await read('echo', value));
    return results;
  },
  'in a batch, also if the ring has no room for it': (values: unknown[]) =>
    Promise.all(together(...values.map((value) => ['echo', value] as [string, unknown]))),
};

test.each(Object.entries(echoEach))(
  'every kind of result arrives as `node:v8` copies it: %s',
  async (_, echo) => {
    const twice = { a: 1 };
    const cycle: Record<string, unknown> = {};
    cycle.self = cycle;
    const values = [
      [undefined, null, true, -0, NaN, Infinity, 0.1, 1n, '', 'a\ud83d', '🐢'.repeat(2_000)],
      [{ a: undefined }, { a: [1, { b: 'c' }] }, JSON.parse('{"__proto__":1}'), [twice, twice], cycle],
      [Object.assign([], { 1: 1 }), Object.assign([1], { named: 2 })],
      [
        Buffer.alloc(0),
        Buffer.from('hi'),
        Uint8Array.of(1),
        { bytes: Buffer.of(255) },
        new Date(5),
        new Map([[1, 2]]),
      ],
      [Buffer.alloc(100_000, 1), 'x'.repeat(1_000_000)],
    ].flat();
    const results = await echo(values);
    const differing = values.filter((value, at) => !isDeepStrictEqual(copied(results[at]), copied(value)));
    expect(differing).toEqual([]);
    const pair = results[values.findIndex((value) => value?.[0] === twice)];
    expect(pair[0]).toBe(pair[1]);
  },
);

/** Brings a value into the realm of Node.js, since Jest runs a test in another. */
const copied = (value: unknown) => deserialize(serialize(value));

test('the ring keeps each answer apart when it wraps around', async () => {
  const texts = Array.from({ length: 300 }, (_, at) => String(at).repeat(2_000 + at));
  const results = await Promise.all(texts.map((text) => read('echo', text)));
  expect(results.filter((result, at) => result !== texts[at])).toEqual([]);
});

test('queries share neither their arguments nor their results', async () => {
  const shared = { count: 1 };
  const results = await Promise.all(together(['edit', shared], ['edit', shared], ['reuse', 1], ['reuse', 2]));
  expect(results).toEqual([2, 2, { value: 1 }, { value: 2 }]);
});

test.each([
  ['throw', 'no', { name: 'RangeError', message: 'no' }],
  ['reject', 'no', { name: 'RangeError', message: 'no' }],
  ['function', undefined, { code: 'INVALID_ARGUMENT' }],
  ['echo', () => {}, { code: 'INVALID_ARGUMENT' }],
])('a query that fails (%s) fails alone', async (action, argument, error) => {
  const results = await Promise.all(together(['echo', 1], [action, argument], ['echo', 2]));
  expect(results).toMatchObject([1, error, 2]);
});

test('a query that blocks the thread does not hold up those before it', async () => {
  const file = join(root, 'blocking');
  const [first, second, slow] = together(['echo', 1], ['async echo', 2], ['block until file', file]);
  expect([await first, await second]).toEqual([1, 2]);
  writeFileSync(file, '');
  expect(await slow).toBe('unblocked');
});

test('a query that waits for a promise holds up no other', async () => {
  const file = join(root, 'waiting');
  const [slow, ...quick] = together(['await file', file], ['echo', 1], ['async echo', 2]);
  expect(await Promise.all(quick)).toEqual([1, 2]);
  writeFileSync(file, '');
  expect(await slow).toBe('unblocked');
});

test('each query of a message has the whole of `handlerLimitMs`', async () => {
  const queries = Array.from({ length: 12 }, () => ['block for', LIMIT_MS / 6] as [string, number]);
  expect(new Set(await Promise.all(together(...queries)))).toEqual(new Set(['timed-out']));
}, 60_000);

test('a query that ends the thread does not fail those before it', async () => {
  const results = await Promise.all(together(['echo', 1], ['exit'], ['echo', 2]));
  expect(results).toMatchObject([1, { code: 'UNAVAILABLE' }, { code: 'UNAVAILABLE' }]);
});
