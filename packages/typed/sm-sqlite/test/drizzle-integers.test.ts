/** Drizzle's results keep the digits of 64-bit integers, except in the entries that have run without them. */

import { afterEach, expect, test } from '@jest/globals';
import { eq, max, relations } from 'drizzle-orm';
import { integer, real, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { decodeValue } from '@gaios/codec';
import { drizzle } from '../src/drizzle.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const users = sqliteTable('users', { id: integer().primaryKey(), since: integer({ mode: 'timestamp' }) });
const posts = sqliteTable('posts', {
  id: integer().primaryKey(),
  author: integer(),
  text: text(),
  score: real(),
  at: integer({ mode: 'timestamp_ms' }),
});
const schema = {
  users,
  posts,
  ofUsers: relations(users, ({ many }) => ({ posts: many(posts) })),
  ofPosts: relations(posts, ({ one }) => ({
    user: one(users, { fields: [posts.author], references: [users.id] }),
  })),
};

const ID = 2n ** 53n + 1n;
const TEXT = `"${ID}, \\",${ID}\\`;
const TABLES = `CREATE TABLE users (id INTEGER PRIMARY KEY, since INTEGER);
  CREATE TABLE posts (id INTEGER PRIMARY KEY, author INTEGER, text TEXT, score REAL, at INTEGER);
  INSERT INTO users VALUES (${ID}, 5), (7, NULL);
  INSERT INTO posts VALUES (${-ID}, ${ID}, '${TEXT}', 1e18, 6), (${2 ** 53 - 1}, ${ID}, NULL, NULL, NULL), (1, NULL, '', 0, 8)`;

/** `run` executes a query in an entry of this cluster version. */
const open = (options = {}) => {
  const log = new StrictLog(bench, [[TABLES]], options).upgrade(4);
  let running;
  const db = drizzle(() => running ?? log.machine.database, { schema });
  const within = (query) => (database) => ((running = database), query());
  let instanceId = 100;
  const run = (query, clusterVersion?) => {
    const [[value], [context]] = log.encoded([log.entry(within(query))]);
    const reply = log.machine.execute(value, { ...context, instanceId: ++instanceId, clusterVersion });
    const [{ status, value: result }] = reply.replies ?? [reply];
    return status === 'result' ? decodeValue(result) : status;
  };
  return { db, run, view: (query) => log.view(within(query)) };
};

test('the rows of a relation keep their digits at any depth, and texts and REALs stay as they are', () => {
  const { db, run, view } = open();
  const build = () =>
    db.query.users.findMany({
      orderBy: users.id,
      with: { posts: { orderBy: posts.id, with: { user: { with: { posts: { columns: { id: true } } } } } } },
    });
  const prepared = db.prepare(build);
  const user = { id: ID, since: new Date(5000), posts: [{ id: -ID }, { id: 2 ** 53 - 1 }] };
  const own = [
    { id: -ID, author: ID, text: TEXT, score: 1e18, at: new Date(6), user },
    { id: 2 ** 53 - 1, author: ID, text: null, score: null, at: null, user },
  ];
  const expected = [
    { id: 7, since: null, posts: [] },
    { ...user, posts: own },
  ];
  for (const query of [() => build().sync(), () => prepared.all()])
    expect([run(query), view(query)]).toEqual([expected, expected]);
  const authors = () => db.query.posts.findMany({ orderBy: posts.id, with: { user: true } }).sync();
  expect(run(authors).map((post) => post.user?.id)).toEqual([ID, undefined, ID]);
});

test('with safeIntegers, a timestamp is a Date wherever it is selected', () => {
  const { db, run, view } = open({ safeIntegers: true });
  const queries = () => [
    db.select().from(users).where(eq(users.id, ID)).get(),
    db
      .select({ last: max(posts.at), named: max(posts.at).as('named') })
      .from(posts)
      .get(),
    db.query.users.findFirst({ where: eq(users.id, ID) }).sync(),
    db.select().from(posts).leftJoin(users, eq(users.id, posts.author)).where(eq(posts.id, 1)).get(),
  ];
  const user = { id: ID, since: new Date(5000) };
  const post = { id: 1n, author: null, text: '', score: 0, at: new Date(8) };
  const expected = [user, { last: new Date(8), named: new Date(8) }, user, { posts: post, users: null }];
  expect([run(queries), view(queries)]).toEqual([expected, expected]);
  expect(run(() => db.delete(posts).where(eq(posts.id, 1)).returning().get())).toEqual(post);
});

test.each([1, 2])('an entry of cluster version %d replays as it ran', (clusterVersion) => {
  const { db, run } = open({ safeIntegers: true });
  const author = () =>
    db.query.posts.findFirst({ columns: {}, where: eq(posts.id, -ID), with: { user: true } }).sync().user.id;
  expect([run(author, clusterVersion), run(author)]).toEqual([Number(ID), ID]);
  expect(run(() => db.select().from(posts).all(), clusterVersion)).toBe('failed');
});
