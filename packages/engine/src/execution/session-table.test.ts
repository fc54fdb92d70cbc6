import { expect, test } from '@jest/globals';
import { CLIENT_RESULTS, RESULTS_BYTES_MAX } from '@gaios/core';
import { RequestTable } from '../request-ids/request-table.ts';
import { EXTRA_RESULTS_MAX, sessionEntryOf, SessionTable, WIDE_RESULTS } from './session-table.ts';

const SMALL = Uint8Array.of(5, 5);

const newTable = (clusterVersion = 3) => {
  const table = new SessionTable(new RequestTable());
  const entry = (kind: 'open' | 'close', clientId: string) =>
    table.execute(sessionEntryOf({ kind, clientId }).payload, { nowMs: 0 } as never);
  const record = (clientId: string, number: number, floor = 1, result = SMALL) =>
    table.record(
      { clientId, number, floor },
      { number, smId: 1, instanceId: 1, batchIndex: 0, result },
      { clusterVersion, nowMs: 0 },
    );
  /** Opens a session, and records `count` results that its caller still awaits. */
  const fill = (clientId: string, count: number, result = SMALL) => {
    entry('open', clientId);
    for (let number = 1; number <= count; number++) record(clientId, number, 1, result);
  };
  const counts = () => table.state().map(({ results }) => results.length);
  return { table, entry, record, fill, counts };
};

test.each([
  [2, CLIENT_RESULTS],
  [3, WIDE_RESULTS],
])('under cluster version %d, a session keeps %d results', (clusterVersion, count) => {
  const { table, fill } = newTable(clusterVersion);
  fill('a', count + 1);
  expect(table.find({ clientId: 'a', number: 1 })).toBe('expired');
  expect(table.find({ clientId: 'a', number: 2 })).toMatchObject({ number: 2 });
  expect(table.find({ clientId: 'a', number: count + 2 })).toBeUndefined();
});

test('requests may come in any order, and a floor forgets those below it', () => {
  const { table, fill, record } = newTable();
  fill('a', 0);
  for (const number of [5, 1, 3]) record('a', number);
  record('a', 4, 2);
  const found = [1, 2, 3, 4, 5].map((number) => table.find({ clientId: 'a', number }));
  expect(found).toMatchObject(['expired', undefined, { number: 3 }, { number: 4 }, { number: 5 }]);
});

test('the state is in the order of last use, and later requests change neither it nor what was restored from it', () => {
  const { table, fill, record, counts } = newTable();
  fill('a', 1);
  fill('b', 0);
  record('a', 2);
  const state = table.state();
  expect(state.map(({ clientId }) => clientId)).toEqual(['b', 'a']);
  record('a', 3);
  table.restore(state);
  record('b', 1);
  expect(counts()).toEqual([2, 1]);
  expect(state.map(({ results }) => results.length)).toEqual([0, 2]);
});

test('too many results cut back the wide sessions that were silent longest, also after a restore', () => {
  const { table, entry, fill, counts } = newTable();
  const fitting = Math.floor(EXTRA_RESULTS_MAX / (WIDE_RESULTS - CLIENT_RESULTS));
  fill('closed', WIDE_RESULTS);
  entry('close', 'closed');
  for (let at = 0; at < fitting; at++) fill(`${at}`, WIDE_RESULTS);
  expect(new Set(counts())).toEqual(new Set([WIDE_RESULTS]));
  table.restore(table.state());
  fill('last', WIDE_RESULTS);
  expect([counts()[0], counts().at(-1)]).toEqual([CLIENT_RESULTS, WIDE_RESULTS]);
  expect(counts().reduce((sum, count) => sum + count - CLIENT_RESULTS, 0)).toBeLessThan(EXTRA_RESULTS_MAX);
  expect(table.find({ clientId: '0', number: 1 })).toBe('expired');
});

test('a batch ends before a late request that the requests before it would let expire', () => {
  const { table, fill, record } = newTable();
  const late = { clientId: 'gap', number: 1 };
  fill('gap', 0);
  for (let number = 2; number <= CLIENT_RESULTS + 2; number++) record('gap', number);
  const batchOf = (...requests) => requests.map(table.newInTurn());
  let count = 0;
  for (let left = EXTRA_RESULTS_MAX - 2; left > 0; left -= 500)
    fill(`${count++}`, CLIENT_RESULTS + Math.min(left, 500));
  const next = { clientId: '0', number: CLIENT_RESULTS + 501 };
  expect(batchOf(next, late)).toEqual([true, true]);
  record('1', next.number);
  expect(batchOf(late)).toEqual([true]);
  expect(batchOf(next, { clientId: 'gap', number: CLIENT_RESULTS + 3 })).toEqual([true, true]);
  expect(batchOf(next, late)).toEqual([true, false]);
  record(next.clientId, next.number);
  expect(table.find(late)).toBe('expired');
});

test('a wide session with large results loses its own, and not those of an older session', () => {
  const { table, fill } = newTable();
  const large = new Uint8Array(1 << 20);
  fill('old', CLIENT_RESULTS, large);
  fill('wide', WIDE_RESULTS, large);
  const [old, wide] = table.state().map(({ results }) => results.filter(({ result }) => result).length);
  expect(old).toBe(CLIENT_RESULTS);
  expect((old + wide) * large.length).toBeLessThanOrEqual(RESULTS_BYTES_MAX);
  expect(table.find({ clientId: 'wide', number: 1 })).toMatchObject({ number: 1, result: undefined });
});
