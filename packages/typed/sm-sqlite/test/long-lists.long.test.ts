/** The number of parameters of a statement must not become depth of the stack, since an overflow stalls the group. */

import { afterEach, expect, test } from '@jest/globals';
import { inArray } from 'drizzle-orm';
import { integer, sqliteTable } from 'drizzle-orm/sqlite-core';
import { drizzle } from '../src/drizzle.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { errorOf, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const LIMIT = 32_766;
const mails = sqliteTable('mails', { id: integer().primaryKey() });
const begun = (options = {}) =>
  new StrictLog(
    bench,
    [['CREATE TABLE mails (id INTEGER PRIMARY KEY); INSERT INTO mails VALUES (7)']],
    options,
  ).upgrade(3);
const ids = (length) => Array.from({ length }, (_, id) => id);
const among = (length) => `SELECT id FROM mails WHERE id IN (${Array(length).fill('?').join()})`;

test.each([{}, { safeIntegers: true, isChecking: true }])(
  "every method takes SQLite's limit, with %j",
  (options) => {
    const log = begun(options);
    const [sql, values, seven] = [among(LIMIT), ids(LIMIT), options.safeIntegers ? 7n : 7];
    // As the adapter of Drizzle in a release of Gaios 0.5.0 does, this spreads the values twice.
    const through = (database, name, ...given) => database[name](sql, ...given);
    const each = (database) =>
      ['get', 'all', 'value', 'array', 'arrays'].map((name) => through(database, name, ...values));
    const expected = [{ id: seven }, [{ id: seven }], seven, [seven], [[seven]]];
    expect([log.call(each), log.view(each)]).toEqual([expected, expected]);
    expect(log.call((database) => database.run(sql.replace('SELECT id', 'DELETE'), ...values).changes)).toBe(
      1,
    );
  },
);

test('a long list may be mixed with arrays and names, and a wrong one fails only its call', () => {
  const log = begun();
  const sql = `SELECT json_array(:first, ${Array(102).fill('?').join()})`;
  const mixed = (database) => database.value(sql, [0, 1], { first: 'a' }, ...ids(102).slice(2));
  expect(JSON.parse(log.call(mixed))).toEqual(['a', ...ids(102)]);
  for (const wrong of [{}, true, [[1]]])
    expect(log.call((database) => database.all(among(LIMIT), ...Array(LIMIT).fill(wrong)))).toBe('failed');
  expect(log.call((database) => database.all(among(LIMIT + 1), ...ids(LIMIT + 1)))).toBe('failed');
  expect(log.call((database) => errorOf(() => database.all(among(1), ids(200_000)))).message).toMatch(
    /Too many/,
  );
});

test('Drizzle takes as many ids as SQLite, and fails only the call with more', () => {
  const log = begun();
  const remove = (length) => (database) =>
    drizzle(() => database)
      .delete(mails)
      .where(inArray(mails.id, ids(length)))
      .returning()
      .all();
  expect([log.call(remove(200_000)), log.call(remove(LIMIT))]).toEqual(['failed', [{ id: 7 }]]);
  expect(log.failures[0].message).toContain('at most 32766 parameters');
});
