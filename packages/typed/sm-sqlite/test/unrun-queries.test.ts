/** A query of Drizzle that is built and never run. */

import { afterEach, expect, test } from '@jest/globals';
import { eq, exists, inArray } from 'drizzle-orm';
import { integer, sqliteTable } from 'drizzle-orm/sqlite-core';
import { reject } from '../../../node/src/index.ts';
import { drizzle } from '../src/drizzle.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { errorOf, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const users = sqliteTable('users', { id: integer().primaryKey() });
const SCHEMA = 'CREATE TABLE users (id INTEGER PRIMARY KEY); INSERT INTO users VALUES (1)';
const begun = (options = {}, revision = 4) => new StrictLog(bench, [[SCHEMA]], options).upgrade(revision);
const dbOn = (database) => drizzle(() => database, { schema: { users } });
const withDb = (body) => (database) => body(dbOn(database));
const LINE = /at \S*unrun-queries\.test\.ts:\d+ was never run/;

test.each([
  ['insert', (db) => db.insert(users).values({ id: 2 }), '.run()'],
  ['update', (db) => db.update(users).set({ id: 2 }).where(eq(users.id, 1)).returning(), '.run()'],
  ['delete', (db) => db.delete(users), '.run()'],
  ['with', (db) => db.with(db.$with('all').as(db.select().from(users))).delete(users), '.run()'],
  ['a transaction', (db) => db.transaction((tx) => void tx.delete(users)), '.run()'],
  ['execute', (db) => db.delete(users).prepare().execute(), 'in place of .execute()'],
  ['findFirst', (db) => db.query.users.findFirst(), '.sync()'],
  ['findMany', (db) => db.query.users.findMany(), '.sync()'],
  ['$count', (db) => db.$count(users) > 0, 'count()'],
  ['$count in a text', (db) => `${db.$count(users)} users`, 'count()'],
])('%s fails its call, and the message has the line', (_, build, advice) => {
  const log = begun();
  const body = withDb((db) => {
    db.insert(users).values({ id: 9 }).run();
    build(db);
  });
  expect([log.call(body), log.value('SELECT count(*) FROM users')]).toEqual(['failed', 1]);
  expect(log.failures[0].message).toMatch(LINE);
  expect(log.failures[0].message).toContain(advice);
});

test.each([{}, { safeIntegers: true, isChecking: true }])(
  'a read that only looks true fails, with %j',
  (options) => {
    const log = begun(options);
    const taken = (db) => db.query.users.findFirst({ where: eq(users.id, 2) });
    const returns = withDb((db) => (taken(db) ? reject('TAKEN') : 'free'));
    const throws = (database) => {
      throw returns(database);
    };
    expect([log.call(returns), log.call(throws)]).toEqual(['failed', 'failed']);
    expect(errorOf(() => log.view(returns)).message).toMatch(LINE);
    expect(errorOf(() => log.view(withDb((db) => db.$count(users)))).message).toContain('$count gives');
  },
);

test('queries that are used in any way, or that a rejection makes needless, are fine', () => {
  const log = begun({ isChecking: true });
  const uses = (database) => {
    const db = dbOn(database);
    const ids = () => db.select({ id: users.id }).from(users);
    const { sql } = db.update(users).set({ id: users.id }).toSQL();
    database.run(sql);
    db.run(db.delete(users).where(eq(users.id, 5)));
    db.insert(users)
      .select(ids().where(eq(users.id, 5)))
      .prepare()
      .execute()
      .sync();
    errorOf(() => db.insert(users).values({ id: 1 }).run());
    db.query.users.findMany().prepare();
    return [
      db
        .select({ n: db.$count(users) })
        .from(ids().union(ids()).as('both'))
        .get().n,
      ids().where(inArray(users.id, ids())).all().length,
      ids().where(exists(db.query.users.findFirst())).all().length,
    ];
  };
  expect(log.call(uses)).toEqual([1, 1, 1]);
  expect(log.call(withDb((db) => (db.delete(users), reject('NO'))))).toBe('rejected');
  expect([log.failures, log.warnings]).toEqual([[], []]);
});

test.each([
  ['$count', (db) => ({ total: db.$count(users) }), '$count gives'],
  ['select', (db) => db.select().from(users), '.all()'],
])('a %s in the result fails its call with the line', (_, build, advice) => {
  const log = begun();
  expect(log.call(withDb(build))).toBe('failed');
  for (const { message } of [log.failures[0], errorOf(() => log.view(withDb(build)))]) {
    expect(message).toMatch(LINE);
    expect(message).toContain(advice);
  }
});

test('a $count that only some calls need is only warned of', () => {
  const log = begun();
  const sortedBy = (key) =>
    withDb((db) => {
      const orders = { id: users.id, count: db.$count(users) };
      return db.select().from(users).orderBy(orders[key]).all();
    });
  expect([log.call(sortedBy('count')), log.warnings]).toEqual([[{ id: 1 }], []]);
  expect([log.call(sortedBy('id')), log.warnings]).toEqual([[{ id: 1 }], [expect.stringMatching(LINE)]]);
});

test('a transaction that throws excuses its own writes, and nothing else', () => {
  const log = begun();
  const undone = (db, build) => errorOf(() => db.transaction((tx) => (build(tx), tx.rollback())));
  const bodies = [
    (db) => undone(db, (tx) => tx.delete(users).where(tx.rollback()).run()),
    (db) => undone(db, (tx) => tx.transaction((inner) => void inner.delete(users))),
    (db) => undone(db, (tx) => tx.query.users.findFirst()),
    (db) => (db.delete(users), undone(db, () => {})),
  ];
  expect(bodies.map((body) => log.call(withDb((db) => (body(db), 'done'))))).toEqual([
    'done',
    'done',
    'failed',
    'failed',
  ]);
});

test('after many queries a forgotten one still fails its call, and the next message has the line again', () => {
  const log = begun();
  let current;
  const db = drizzle(() => current);
  const call = (body) => log.call((database) => ((current = database), void body()));
  call(() => Array.from({ length: 1_000 }, () => db.select().from(users).get()));
  expect([1, 2].map(() => call(() => db.delete(users)))).toEqual(['failed', 'failed']);
  expect(log.failures.map(({ message }) => message)).toEqual([
    expect.stringContaining('Scripted.act threw: the query of Drizzle was never run'),
    expect.stringMatching(LINE),
  ]);
});

test('a select, an old entry and a step are only warned of', () => {
  const forgets = withDb((db) => void db.delete(users));
  const [now, old] = [begun(), begun({}, 3)];
  expect([now.call(withDb((db) => void db.select().from(users))), old.call(forgets)]).toEqual([
    undefined,
    undefined,
  ]);
  const withStep = new StrictLog(bench, [[SCHEMA, forgets]]).upgrade(4);
  for (const { warnings } of [now, old, withStep]) expect(warnings).toEqual([expect.stringMatching(LINE)]);
});
