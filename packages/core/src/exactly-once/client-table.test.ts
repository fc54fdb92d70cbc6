import { describe, expect, test } from '@jest/globals';
import { CLIENT_RESULTS, CLIENTS_MAX, ClientTable, RESULTS_BYTES_MAX, newInTurn } from './client-table.ts';

const done = <R = number>(number: number, instanceId: number, result = instanceId as R) => ({
  number,
  smId: 1,
  instanceId,
  batchIndex: 0,
  result,
});

describe('ClientTable', () => {
  test('returns the first result of a request, and undefined for requests that were not executed', () => {
    const table = new ClientTable();
    table.record('a', done(7, 3, 'first'));
    expect(table.find({ clientId: 'a', number: 7 })).toEqual(done(7, 3, 'first'));
    expect(table.find({ clientId: 'a', number: 6 })).toBeUndefined();
    expect(table.find({ clientId: 'a', number: 8 })).toBeUndefined();
    expect(table.find({ clientId: 'b', number: 7 })).toBeUndefined();
  });

  test('keeps the highest request numbers of a client; older ones are expired, not new', () => {
    const table = new ClientTable();
    for (let number = 1; number <= CLIENT_RESULTS + 1; number++) {
      table.record('a', done(number, number));
    }
    expect(table.find({ clientId: 'a', number: 1 })).toBe('expired');
    expect(table.find({ clientId: 'a', number: 2 })).toEqual(done(2, 2));
  });

  test('drops results that do not fit into a checkpoint, those of the longest silent clients first', () => {
    const table = new ClientTable<number>((result) => result ?? 0);
    const tenth = RESULTS_BYTES_MAX / 10;
    const heldBy = (): boolean[] =>
      table.state().map(({ results }) => results.every(({ result }) => result !== undefined));
    for (let client = 0; client < 10; client++) table.record(`${client}`, done(1, 1, tenth));
    expect(heldBy()).not.toContain(false);
    table.record('10', done(1, 1, tenth));
    expect(heldBy()).toEqual([false, false, false, ...Array.from({ length: 8 }, () => true)]);
    expect(table.find({ clientId: '0', number: 1 })).toEqual({ ...done(1, 1), result: undefined });
    // A restored table must count the sizes of its results as the original did.
    table.restore(table.state());
    table.record('11', done(1, 1, 2 * tenth));
    expect(heldBy().filter((isHeld) => !isHeld)).toHaveLength(3);
    table.record('12', done(1, 1, 1));
    expect(heldBy().filter((isHeld) => !isHeld)).toHaveLength(5);
  });

  test('returns a state, sorted by number, that later requests do not change', () => {
    const table = new ClientTable();
    for (const number of [2, 1]) table.record('a', done(number, 9));
    const state = table.state();
    table.record('a', done(3, 10));
    expect(state).toEqual([{ clientId: 'a', forgottenUpTo: 0, results: [done(1, 9), done(2, 9)] }]);
    table.restore(state);
    expect(table.find({ clientId: 'a', number: 3 })).toBeUndefined();
    expect(table.state()).toEqual(state);
  });

  test('forgets the longest silent client if there are too many, and says when that may have happened', () => {
    const table = new ClientTable();
    table.record('a', done(1, 1));
    table.record('b', done(1, 2));
    table.record('a', done(2, 3));
    for (let i = 2; i < CLIENTS_MAX; i++) {
      expect(table.mayHaveForgotten({ clientId: 'z', number: 1 })).toBe(false);
      table.record(`c${i}`, done(1, 1_000_000_000 + i));
    }
    expect(table.mayHaveForgotten({ clientId: 'z', number: 1 })).toBe(true);
    expect(table.mayHaveForgotten({ clientId: 'b', number: 9 })).toBe(false);
    expect(table.find({ clientId: 'b', number: 1 })).toBeDefined();
    table.record('one more', done(1, 2_000_000_000));
    expect(table.size).toBe(CLIENTS_MAX);
    expect(table.find({ clientId: 'b', number: 1 })).toBeUndefined();
    expect(table.find({ clientId: 'a', number: 1 })).toBeDefined();
  });
});

describe('a session', () => {
  const full = () => {
    const table = new ClientTable();
    for (let at = 1; at <= CLIENTS_MAX; at++) table.record(`other ${at}`, done(1, at));
    return table;
  };

  test('is expired once a row that was used after its opening may be gone', () => {
    const table = full();
    const [clientId, instanceId] = ['a', CLIENTS_MAX + 1];
    expect(table.find({ clientId, number: 1, openedAt: 1 })).toBeUndefined();
    table.record(clientId, done(1, instanceId));
    expect(table.find({ clientId, number: 1, openedAt: 1 })).toEqual(done(1, instanceId));
    expect(table.find({ clientId, number: 2, openedAt: 1 })).toBe('expired');
    expect(table.find({ clientId: '~gaios~1~of a user', number: 2 })).toBeUndefined();
  });

  test('is in a batch only if it would be executed by itself, too', () => {
    const table = full();
    const requests = Array.from({ length: 8 }, (_, at) => ({
      clientId: `${at}`,
      number: 1,
      openedAt: 4,
    }));
    const together = requests.map(newInTurn(table));
    const alone = requests.map((request) => {
      const isNew = table.find(request) === undefined;
      if (isNew) table.record(request.clientId, done(1, CLIENTS_MAX + 1));
      return isNew;
    });
    expect(together).toEqual(alone);
    expect(alone.indexOf(false)).toBe(4);
  });
});
