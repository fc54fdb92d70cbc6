/** `gaios/drizzle` gives what Drizzle's own driver gives, on the methods of the database that it needs. */

import { afterEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import * as orm from 'drizzle-orm';
import { drizzle as ownDriver } from 'drizzle-orm/better-sqlite3';
import { alias, blob, integer, real, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { drizzle, migrationsOf } from '../src/drizzle.ts';
import { isPlainBuilder } from '../src/drizzle/plain-builders.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { errorOf, StrictLog } from './support/strict-log.ts';

const { eq, sql } = orm;
const bench = new Bench();
afterEach(() => bench.end());

const depots = sqliteTable('depots', { id: integer().primaryKey(), name: text().notNull() });
const items = sqliteTable('items', {
  id: integer().primaryKey(),
  name: text(),
  depotId: integer(),
  price: real(),
  isSold: integer({ mode: 'boolean' }),
  madeAt: integer({ mode: 'timestamp_ms' }),
  tags: text({ mode: 'json' }),
  photo: blob({ mode: 'buffer' }),
  serial: blob({ mode: 'bigint' }),
});
const schema = {
  depots,
  items,
  ofDepots: orm.relations(depots, ({ many }) => ({ items: many(items) })),
  ofItems: orm.relations(items, ({ one }) => ({
    depot: one(depots, { fields: [items.depotId], references: [depots.id] }),
  })),
};
const config = { schema, casing: 'snake_case' } as const;
const SCHEMA = `CREATE TABLE depots (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE);
  CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT, depot_id INTEGER REFERENCES depots, price REAL,
    is_sold INTEGER, made_at INTEGER, tags TEXT, photo BLOB, serial BLOB);
  INSERT INTO depots VALUES (1, 'Berlin'), (2, 'Oslo'), (3, 'Lima')`;

const itemOf = (id: number) => ({
  id,
  name: ["it's", 'Ünï', '?', '', null][id % 5],
  depotId: id % 3 || null,
  price: id * 1.25,
  isSold: id % 2 === 0,
  madeAt: new Date(id * 1e11),
  tags: { all: [id, null] },
  photo: Buffer.from([0, id]),
  serial: 2n ** 70n + BigInt(id),
});
const filters = [
  undefined,
  eq(items.id, -1),
  eq(items.name, "it's"),
  eq(items.isSold, true),
  orm.isNull(items.depotId),
  orm.gt(items.madeAt, new Date(5e11)),
  orm.between(items.price, 2, 9.5),
  orm.like(items.name, '%n%'),
  orm.inArray(items.id, [1, 4, 9]),
  orm.notInArray(items.id, []),
  eq(items.photo, Buffer.from([0, 3])),
  orm.or(orm.lt(items.id, 3), orm.not(eq(items.depotId, 1))),
  sql`${items.tags} ->> '$.all[0]' > ${7}`,
];
const atDepot = eq(items.depotId, depots.id);
const other = alias(items, 'other');
const selects = [
  (db, where) => db.select().from(items).where(where),
  ...['innerJoin', 'leftJoin', 'rightJoin', 'fullJoin'].map((join) => (db, where) => {
    const query = db.select().from(items);
    return query[join](depots, atDepot).where(where);
  }),
  (db, where) =>
    db
      .select({ a: items.name, b: depots.name, c: sql`1` })
      .from(items)
      .crossJoin(depots)
      .where(where),
  (db, where) =>
    db.select().from(items).leftJoin(other, eq(other.id, items.depotId)).where(where).limit(3).offset(1),
  (db, where) =>
    db
      .select({ n: orm.count(), mean: orm.avg(items.price), last: orm.max(items.madeAt) })
      .from(items)
      .where(where)
      .groupBy(items.depotId),
  (db, where) =>
    db
      .selectDistinct({ name: items.name })
      .from(items)
      .where(where)
      .union(db.select({ name: depots.name }).from(depots)),
  (db, where) => {
    const some = db.$with('some').as(db.select().from(items).where(where));
    return db.with(some).select().from(some).orderBy(orm.desc(some.price));
  },
];
const reads = [
  ...selects.flatMap((select) =>
    ['all', 'get', 'values'].map((end) => (db, where) => select(db, where)[end]()),
  ),
  (db, where) => db.query.items.findFirst({ where, with: { depot: true } }).sync(),
  (db, where) =>
    db.query.depots.findMany({ with: { items: { where, columns: { photo: false, serial: false } } } }).sync(),
  (db, where) => db.select().from(items).where(where).limit(sql.placeholder('n')).prepare().all({ n: 2 }),
  (db, where) => db.transaction((tx) => tx.all(sql`SELECT id, name FROM items WHERE ${where ?? 1}`)),
];
const refill = (db) => db.insert(items).values(Array.from({ length: 12 }, (_, id) => itemOf(id)));
const writes = [
  (db, where) =>
    db
      .update(items)
      .set({ price: sql`${items.price} * ${2}` })
      .where(where)
      .run().changes,
  (db, where) => db.update(items).set({ tags: [] }).where(where).returning().get(),
  (db) => errorOf(() => refill(db).run()),
  (db, where) =>
    db.transaction((tx) => [
      tx.update(items).set({ price: 0 }).where(where).returning({ id: items.id }).all(),
      errorOf(() => tx.transaction((inner) => [inner.delete(items).run(), inner.rollback()])),
    ]),
  (db) =>
    errorOf(() =>
      db.transaction((tx) => [tx.transaction((inner) => inner.delete(items).run()), tx.rollback()]),
    ),
  (db, where) => db.delete(items).where(where).returning().all(),
  (db) =>
    refill(db)
      .onConflictDoUpdate({ target: items.id, set: { price: sql`excluded.price` } })
      .returning()
      .all(),
];

test("533 queries give the same results as with Drizzle's own driver", () => {
  const log = new StrictLog(bench, [[SCHEMA]]).upgrade(3);
  const twin = ownDriver(new Database(':memory:').exec(SCHEMA), config);
  let current;
  const db = drizzle(() => current, config);
  const compare = (place: 'call' | 'view', query, where?) => {
    let result: unknown = 'the query has failed';
    log[place]((database) => {
      current = database;
      result = query(db, where);
    });
    expect(result).toEqual(query(twin, where));
  };
  compare('call', (each) => refill(each).run());
  for (const where of filters) {
    for (const query of reads) compare('view', query, where);
    for (const query of [...reads, ...writes]) compare('call', query, where);
  }
  expect(filters.length * (reads.length + writes.length)).toBe(533);
});

test.each([false, true])('arrays keep columns of the same name, with safeIntegers: %s', (safeIntegers) => {
  const log = new StrictLog(bench, [[SCHEMA]], { safeIntegers, isChecking: true }).upgrade(3);
  const query = 'SELECT name, id AS name FROM depots WHERE id = :id';
  const one = safeIntegers ? 1n : 1;
  const each = (database) =>
    database.transaction(() =>
      ['arrays', 'array', 'get', 'value'].map((name) => database[name](query, { id: 1 })),
    );
  const expected = [[['Berlin', one]], ['Berlin', one], { name: one }, 'Berlin'];
  expect([log.call(each), log.view(each)]).toEqual([expected, expected]);
  expect(() => log.view((database) => database.arrays('DELETE FROM depots RETURNING id'))).toThrow(
    'read-only',
  );
});

test.each([
  ['is async', async (tx) => [tx.delete(depots).run(), await tx.delete(depots)]],
  ['returns a query', (tx) => tx.delete(depots)],
])('a transaction that %s changes nothing, and says what to write', async (_, body) => {
  const log = new StrictLog(bench, [[SCHEMA]]).upgrade(3);
  const error = log.call((database) => errorOf(() => drizzle(() => database).transaction(body)));
  expect(error.message).toContain('remove async and await');
  await new Promise(setImmediate);
  expect(log.value('SELECT count(*) FROM depots')).toBe(3);
});

test('a handler that returns a query changes nothing, and says how to end it', () => {
  const log = new StrictLog(bench, [[SCHEMA]]).upgrade(3);
  expect(log.call((database) => drizzle(() => database).delete(depots))).toBe('failed');
  expect(log.failures[0].message).toContain('with .run()');
  expect(log.value('SELECT count(*) FROM depots')).toBe(3);
});

test('a statement in a field cannot keep the result of $defaultFn or $onUpdate', () => {
  const notes = sqliteTable('notes', {
    id: text().$defaultFn(() => crypto.randomUUID()),
    changed: integer().$onUpdate(() => Date.now()),
    stamp: text().$onUpdate(() => sql`CURRENT_TIMESTAMP`),
  });
  const db = drizzle(() => {
    throw new Error('no handler runs');
  });
  const [id, changed] = [sql.placeholder('id'), sql`${sql.placeholder('changed')}`];
  const insert = (values) => db.insert(notes).values(values);
  expect(() =>
    insert([
      { id, changed },
      { id: undefined, changed },
    ]).prepare(),
  ).toThrow('notes.id');
  expect(() => insert({ id }).prepare()).toThrow('notes.changed');
  expect(() => db.update(notes).set({ id: 'a' }).prepare()).toThrow('notes.changed');
  const upsert = (set) => insert({ id, changed }).onConflictDoUpdate({ target: notes.id, set }).prepare();
  expect(() => upsert({ id: 'a' })).toThrow('notes.changed');
  expect(() => upsert({ changed })).not.toThrow();

  const log = new StrictLog(bench, [['CREATE TABLE notes (id, changed, stamp)']]).upgrade(3);
  expect(
    log.call(
      (database) =>
        drizzle(() => database)
          .insert(notes)
          .values({})
          .run().changes,
    ),
  ).toBe(1);
});

test('the first ten frames of an error have the line of the query', () => {
  const log = new StrictLog(bench, [['']]).upgrade(3);
  const stackOf = (database) => {
    try {
      return drizzle(() => database)
        .select()
        .from(depots)
        .all();
    } catch (error) {
      return error.stack.split('\n').slice(0, 11).join();
    }
  };
  for (const stack of [log.call(stackOf), log.view(stackOf)]) expect(stack).toContain('drizzle.long.test.ts');
});

test('migrations follow the journal, and mistakes are named', () => {
  const journal = {
    entries: [
      { idx: 0, tag: 'a' },
      { idx: 2, tag: 'b' },
    ],
  };
  const m0002 = 'INSERT INTO t VALUES (1) -- one\n--> statement-breakpoint\nINSERT INTO t VALUES (2)';
  const steps = migrationsOf({ journal, migrations: { m0002, m0000: 'CREATE TABLE t (n)' } });
  expect(new StrictLog(bench, [steps]).upgrade(3).value('SELECT sum(n) FROM t')).toBe(3);
  expect(() => migrationsOf({ journal, migrations: { m0002 } })).toThrow('lists a.sql');
  expect(() => migrationsOf('./drizzle')).toThrow('durable-sqlite');
  expect(() => drizzle({})).toThrow('drizzle(() => this.database');
});

/** Each is prepared once, and also called as it is, on Drizzle's own driver. */
const PREPARED = [
  ['all', (db) => (at) => db.select().from(items).where(orm.gt(items.madeAt, at)), [new Date(5e11)]],
  [
    'all',
    (db) => (isSold, n) => db.select().from(items).where(eq(items.isSold, isSold)).limit(n),
    [false, 2],
  ],
  ['get', (db) => (tags) => db.select().from(items).where(eq(items.tags, tags)), [itemOf(4).tags]],
  [
    'all',
    (db) => (a, b) =>
      db
        .select()
        .from(items)
        .where(orm.inArray(items.id, [a, 3, b, a])),
    [1, 7],
  ],
  ['get', (db) => (item) => db.select().from(items).where(eq(items.name, item.name)), [{ name: '?' }]],
  ['get', (db) => (id) => db.select().from(items).where(eq(items.id, id)), [-1]],
  ...[true, false, null].map((isSold) => [
    'get',
    (db) =>
      ({ id, madeAt, tags }, sold) =>
        db
          .update(items)
          .set({ madeAt, tags, isSold: sold, price: sql`${items.price} + ${id}` })
          .where(eq(items.id, id))
          .returning(),
    [isSold === null ? { id: 2, madeAt: null, tags: null } : itemOf(5), isSold],
  ]),
  ['all', (db) => () => db.select({ id: items.id }).from(items).where(orm.isNull(items.tags)), []],
  ...[0, 3].flatMap((skip) => [
    ['all', (db) => (n, from) => db.select().from(items).limit(n).offset(from), [2, skip]],
    [
      'all',
      (db) => (page) =>
        db.query.depots.findMany({
          limit: page.n,
          offset: page.skip,
          with: { items: { columns: { id: true }, limit: page.n } },
        }),
      [{ n: 2, skip }],
    ],
  ]),
  ['get', (db) => (serial) => db.select().from(items).where(eq(items.serial, serial)), [itemOf(7).serial]],
  [
    'all',
    (db) => (part) =>
      db
        .select()
        .from(items)
        .where(orm.like(items.name, sql`'%' || ${part} || '%'`)),
    ['n'],
  ],
  [
    'all',
    (db) => (ids) =>
      db
        .select()
        .from(items)
        .where(sql`${items.id} IN (SELECT value FROM json_each(${ids}))`),
    ['[1,4]'],
  ],
  [
    'get',
    (db) => (tags, name) =>
      db
        .update(items)
        .set({ tags, price: tags.cents, name: name ?? null })
        .where(eq(items.id, 1))
        .returning(),
    [{ cents: 4 }, null],
  ],
  [
    'all',
    (db) => (at) => db.query.items.findMany({ columns: { id: true }, where: (it) => orm.lt(it.madeAt, at) }),
    [new Date(3e11)],
  ],
];

const preparing = () => {
  const log = new StrictLog(bench, [[SCHEMA]]).upgrade(3);
  let current;
  const db = drizzle(() => current, config);
  const call = (body) => {
    let result: unknown = 'the query has failed';
    log.call((database) => {
      current = database;
      result = body();
    });
    current = undefined;
    return result;
  };
  return { db, call, log };
};

test('a prepared query gives what its function gives when it is called with the values', () => {
  const { db, call } = preparing();
  const twin = ownDriver(new Database(':memory:').exec(SCHEMA), config);
  const upsert = (each) => (row) =>
    each.insert(items).values(row).onConflictDoUpdate({ target: items.id, set: row }).returning();
  const save = db.prepare(items, upsert(db));
  for (let id = 0; id < 20; id++) {
    const row = { ...itemOf(id), id: id % 12 };
    expect(call(() => save.get(row))).toEqual(upsert(twin)(row).get());
  }
  for (const [end, build, given] of PREPARED) {
    const values = given as unknown[];
    const prepared = db.prepare(build(db));
    const query = build(twin)(...values);
    expect(call(() => prepared[end](...values))).toEqual(query.sync?.() ?? query[end]());
  }
});

test('a function that would not do what it says when it is prepared is refused', () => {
  const { db, call } = preparing();
  const set = (values) => db.update(items).set(values);
  const globals = [Date, Math.random];
  for (const [build, message] of [
    [(price) => set({ price: price * 2 }), 'compute with argument 1'],
    [(_, item) => set({ name: `${item.name}!` }), 'compute with argument 2.name'],
    [(ms) => set({ madeAt: new Date(ms) }), 'compute with argument 1'],
    [(row) => set(row), 'list the fields of argument 1'],
    [(tag) => set({ tags: [tag] }), 'list the fields of argument 1'],
    [({ price, isFree }) => set({ price: isFree ? 0 : price }), 'which the SQL does not use'],
    [() => set({ madeAt: new Date() }), 'read the clock'],
    [() => set({ price: Date.now() }), 'read the clock'],
    [() => set({ name: crypto.randomUUID() }), 'random value'],
    [() => set({ price: Math.floor(Math.random() * 1.000001) }), 'random value'],
    [() => set({ name: new Intl.DateTimeFormat('en', { timeZone: 'UTC' }).format() }), 'read the clock'],
    [() => set({ name: new Intl.DateTimeFormat('en').formatToParts()[0].value }), 'read the clock'],
    ...('Temporal' in globalThis
      ? [[() => set({ name: `${Temporal.Now.plainDateISO()}` }), 'read the clock']]
      : []),
    [(price) => set({ price: price ?? 20 }), 'test argument 1,'],
    [(isSold, price) => set({ isSold, price: isSold ? price : null }), 'test argument 1,'],
    [({ name }) => set({ price: 0 }).where(name ? eq(items.name, name) : undefined), 'test argument 1.name,'],
    [
      (id) => set({ price: 0 }).where(id === null ? orm.isNull(items.id) : eq(items.id, id)),
      'test argument 1,',
    ],
    [
      (n) =>
        db
          .select()
          .from(items)
          .limit(5)
          .offset(n ?? 20),
      'test argument 1,',
    ],
    [(name) => set({ name: name || null }), 'test argument 1,'],
    [
      (item) => set({ name: item.name, price: 'price' in item ? item.price : 0 }),
      'list the fields of argument 1',
    ],
    [
      (item) => set({ name: item.name, price: Object.hasOwn(item, 'price') ? item.price : 0 }),
      'list the fields of argument 1',
    ],
    [(ids) => set({ price: 0 }).where(orm.inArray(items.id, ids)), 'take a list'],
    [() => void set({ price: 1 }), 'must return a query'],
  ])
    expect(() => db.prepare(build)).toThrow(message);
  expect(() => db.prepare(items, (row) => set({ price: row.isSold ? 0 : 1 }))).toThrow('argument 1.isSold');
  expect([Date, Math.random]).toEqual(globals);

  const rename = db.prepare(({ name }, price = 1) => set({ name, price, madeAt: new Date(0) }));
  expect(call(() => rename.run({ name: null }).changes)).toBe(0);
  expect(call(() => errorOf(() => rename.run({}))).message).toContain(
    'argument 1.name of the prepared query',
  );
  expect(call(() => errorOf(() => rename.run({ name: 'a' }, 2))).message).toContain('default or rest');
  const tag = db.prepare((tags) => set({ tags }));
  expect(call(() => errorOf(() => tag.run(sql`json_array()`))).message).toContain('is SQL');
});

const priceOf = (name) => (name === 'gold' ? 9 : 1);

test('a function that tests an argument takes the branch of each call, except in an old entry', () => {
  const { db, call, log } = preparing();
  const all = [
    (name) =>
      db
        .insert(items)
        .values({ name, price: name === 'gold' ? 9 : 1 })
        .returning(),
    (name) =>
      db
        .insert(items)
        .values({ name, price: priceOf(name) })
        .returning(),
  ].map((build) => db.prepare(build));
  const byIdOrName = db.prepare((id) =>
    db.query.depots.findFirst({ where: eq(typeof id === 'string' ? depots.name : depots.id, id) }),
  );
  const prices = () => all.flatMap((each) => ['gold', 'tin'].map((name) => each.get(name).price));
  expect(call(prices)).toEqual([9, 1, 9, 1]);
  expect(call(() => [byIdOrName.get('Oslo').id, byIdOrName.get(3).name])).toEqual([2, 'Lima']);

  const encoded = log.encoded.bind(log);
  log.encoded = (entries) => {
    const [values, contexts] = encoded(entries);
    return [values, contexts.map((each) => ({ ...each, clusterVersion: 1 }))];
  };
  expect(call(prices)).toEqual([1, 1, 1, 1]);
});

test.each([
  [true, '(id) => this.db.select().from(notes).where(eq2(notes.id, id)) // why?'],
  [
    true,
    '({ id, n }) => { return db.update(t).set({ n: sql`${t.n} + ${n} > 1`, for: "a?" }).where(eq(t.id, id)); }',
  ],
  [
    true,
    '(id) => db.query.t.findFirst({ where: /* @__PURE__ */ __name((t, { eq }) => eq(t.id, id), "where") })',
  ],
  [true, '(row) => db.insert(t).values([{ ...row, n: 0 }])'],
  [false, '(id) => db.select().from(t).where(eq(t.id, sql`${id === 1 ? 0 : id}`))'],
  [false, '(id) => db.select().from(t).where(eq(columnFor(id), id))'],
  [false, '(id) => db.select().from(t).where(this.where(id))'],
  [false, '(id) => db.select().from(t).where(mine`${id}`)'],
  [false, '(id) => db.select().from(tables.get(id)).where(eq(t.id, id))'],
  [false, '(id) => db.select().from(tables[typeof id]).where(eq(t.id, id))'],
  [false, '(id) => { switch (id) { case 1: return a; } return db.delete(t).where(eq(t.id, id)); }'],
])('whether a query is built only once is %s for %s', (expected, source) => {
  // oxlint-disable-next-line no-eval
  expect(isPlainBuilder((0, eval)(source))).toBe(expected);
});

test('a handler cannot prepare a query, since a restarted node would prepare it in another call', () => {
  const { db, call } = preparing();
  expect(call(() => errorOf(() => db.prepare(() => db.select().from(items)))).message).toContain(
    'in a field',
  );
});

test('a column whose $onUpdate reads the clock can get its value as an argument', () => {
  const { db, call } = preparing();
  const stamped = (onUpdate) =>
    sqliteTable('items', {
      id: integer().primaryKey(),
      madeAt: integer({ mode: 'timestamp_ms' }).$onUpdate(onUpdate),
    });
  const table = stamped(() => new Date());
  const save = db.prepare(table, (row) =>
    db.insert(table).values(row).onConflictDoUpdate({ target: table.id, set: row }),
  );
  const touch = db.prepare((madeAt) => db.update(table).set({ madeAt }).returning());
  call(() => save.run({ id: 1, madeAt: new Date(1) }));
  expect(call(() => touch.all(new Date(2)))).toEqual([{ id: 1, madeAt: new Date(2) }]);
  for (const each of [table, stamped(() => sql`${Date.now()}`)])
    expect(() => db.prepare((id) => db.update(each).set({ id }))).toThrow('read the clock');
});
