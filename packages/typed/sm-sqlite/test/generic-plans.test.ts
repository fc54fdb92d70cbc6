/** A frequent query of a view stays compiled, unless hiding its parameters could change its plan or its result. */

import { afterEach, expect, test } from '@jest/globals';
import { and, desc, eq, lt } from 'drizzle-orm';
import { integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { drizzle } from '../src/drizzle.ts';
import { FREQUENT_RUNS } from '../../../sm-sqlite-base/src/sql/generic-plans.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { statementsOf } from './support/statements.ts';
import { StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const SCHEMA = `CREATE TABLE notes (id INTEGER PRIMARY KEY, author TEXT); CREATE INDEX by_author ON notes (author);
  INSERT INTO notes (author) VALUES ('a'), ('b'), ('a'), ('a'); CREATE VIEW all_notes AS SELECT * FROM notes`;
const PAGE = 'SELECT id FROM notes WHERE author = ? ORDER BY id DESC LIMIT ?';
const PARTIAL = "CREATE INDEX of_b ON Notes (id) WHERE author = 'b'";
const begun = (...steps) => new StrictLog(bench, [[SCHEMA, ...steps]]).upgrade(4);
const query = (sql) => (database) => database.all(sql, 'a', 2);

/** The SQL that runs once the query is frequent. Its result must stay the same. */
const frequentSqlOf = (run) => {
  const first = run();
  expect(first).toHaveLength(2);
  for (let count = 0; count < FREQUENT_RUNS; count++) expect(run()).toEqual(first);
  return statementsOf(run).find((sql) => sql.includes('notes'));
};

test("Drizzle's page of a list hides its parameters", () => {
  const notes = sqliteTable('notes', { id: integer().primaryKey(), author: text() });
  const page = (database) =>
    drizzle(() => database)
      .select()
      .from(notes)
      .where(and(eq(notes.author, 'a'), lt(notes.id, 9)))
      .orderBy(desc(notes.id))
      .limit(2)
      .offset(1)
      .all();
  const log = begun();
  expect(frequentSqlOf(() => log.view(page))).toMatch(/= \+\? and .* limit \+\? offset \+\?$/);
});

test('named parameters are hidden, and texts and comments stay', () => {
  const sql = "SELECT id, '= ?' FROM notes WHERE author = /* = ? */ :author LIMIT @count";
  const log = begun();
  expect(frequentSqlOf(() => log.view((database) => database.all(sql, { author: 'a', count: 2 })))).toBe(
    "SELECT id, '= ?' FROM notes WHERE author = /* = ? */ +:author LIMIT +@count",
  );
});

test.each([
  ['a partial index', [PARTIAL], PAGE],
  ['a partial index behind a view', [PARTIAL], PAGE.replace('notes', 'all_notes')],
  ['statistics', ['ANALYZE'], PAGE],
  ['a column that is named after its expression', [], 'SELECT author = ? FROM notes LIMIT ?'],
])('a query stays as it is written with %s', (_, steps, sql) => {
  const log = begun(...steps);
  expect(frequentSqlOf(() => log.view(query(sql)))).toBe(sql);
});

test('a low limit keeps its own plan, although the query was frequent with a high one', () => {
  const sql = 'SELECT id FROM notes WHERE id < ? ORDER BY author LIMIT ?';
  const log = begun();
  const planOf = (select) =>
    log.view((database) => database.all(`EXPLAIN QUERY PLAN ${select}`, 3, 2).map(({ detail }) => detail));
  expect(planOf(frequentSqlOf(() => log.view((database) => database.all(sql, 3, 1e9))))).toEqual(planOf(sql));
});

test('a query goes back to its own text when its table gets a partial index', () => {
  const log = begun();
  expect(frequentSqlOf(() => log.view(query(PAGE)))).toContain('LIMIT +?');
  log.call(PARTIAL);
  expect(statementsOf(() => log.view(query(PAGE)))).toContain(PAGE);
});

test('a command runs the SQL that it has written, also if a view shares it', () => {
  const log = begun();
  expect(frequentSqlOf(() => log.view(query(PAGE)))).toContain('LIMIT +?');
  expect(frequentSqlOf(() => log.call(query(PAGE)))).toBe(PAGE);
});

test('one statement gives objects, arrays and values in any order', () => {
  const methods = ['value', 'array', 'get', 'array', 'value', 'get'];
  const results = begun().view((database) => methods.map((name) => database[name](PAGE, 'b', 1)));
  expect(results).toEqual([2, [2], { id: 2 }, [2], 2, { id: 2 }]);
});
