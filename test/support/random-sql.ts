/**
 * Random programs of SQL: tables, generated columns, indexes, triggers and virtual tables, mixed with changes of rows.
 * Many statements fail, which is part of the test. Whatever is left is a database that a user could have.
 */

import fc from 'fast-check';

const one = fc.constantFrom;
const oneOfLists = (...lists: string[][]): fc.Arbitrary<string> => one(...lists.flat());
const sql = (parts: TemplateStringsArray, ...holes: fc.Arbitrary<unknown>[]): fc.Arbitrary<string> =>
  fc.tuple(...holes).map((values) => String.raw({ raw: parts }, ...values));

const table = one('t', 't', 't', '"row 1 missing from index t"');
const stored = one('a', 'b', 'c');
const column = one('a', 'b', 'c', 'g', 'h');
const type = one('', 'TEXT', 'INT', 'REAL', 'BLOB', 'NUMERIC', 'TEXT COLLATE nocase', 'TEXT COLLATE rtrim');
const id = fc.integer({ min: 1, max: 12 });

const value = oneOfLists(
  ['NULL', '0', '1', '1.0', '0.1', '1e999', '9007199254740993', '-9223372036854775808'],
  ["''", "'1'", "'now'", "'2024-02-29'", "'Red fox'", "'red fox '", "'größe 😀'", "'a' || char(0) || 'b'"],
  [`'{"k":1.5}'`, `'{"k":"x"}'`, `'{"k":[1]}'`, "'{'", "x''", "x'ff00'", "CAST(x'c328' AS TEXT)"],
  ["printf('%.*c', 5000, 'x')"],
);

const expression = fc.oneof(
  sql`${column} ->> 'k'`,
  sql`json_extract(${column}, '$.k')`,
  sql`${one('abs', 'lower', 'length', 'date', 'unixepoch', 'typeof', 'hex', 'json', 'sqrt')}(${column})`,
  sql`${column} ${one('||', '*', '/', '>')} ${fc.oneof(column, one('0.1', "',)'"))}`,
  sql`CAST(${column} AS ${one('TEXT', 'REAL', 'INT')})`,
  sql`CASE WHEN json_valid(${stored}) THEN ${column} END`,
);

const key = sql`${fc.oneof(column, expression)} ${one('', 'COLLATE nocase')} ${one('', 'ASC', 'DESC')}`;
const condition = fc.oneof(
  sql`${column} NOT NULL`,
  sql`${column} ${one('=', '>')} ${one('1', "'red fox'")}`,
  stored.map((name) => `json_valid(${name}) AND ${name} ->> 'k' NOT NULL`),
  sql`json_valid(a) AND g NOT NULL`,
  sql`id < 5 OR ${expression}`,
);

const createTable = (name: string): fc.Arbitrary<string> =>
  fc.oneof(
    sql`CREATE TABLE ${one(name)} (id INTEGER PRIMARY KEY, a ${type} ${one('', 'UNIQUE')}, b ${type},
      c ${type} ${one('', 'CHECK (c IS NOT CURRENT_DATE)')} ${one('', ', s AS (a || b) STORED UNIQUE')}) ${one('', 'WITHOUT ROWID')}`,
    sql`CREATE TABLE ${one(name)} (id INT, a ANY, b TEXT, c ANY, PRIMARY KEY (id DESC)) STRICT ${one('', ', WITHOUT ROWID')}`,
  );

const virtualTable = oneOfLists(
  ['fts3(a, b)', 'fts4(a, b, prefix=2)', 'fts4(a, b, notindexed=b, order=desc, tokenize=unicode61)'],
  ['fts4(a, b, content=t)', 'fts4(content=t)', 'fts4(a, b, content="")', 'fts4(a, b, tokenize=porter)'],
  ['fts5(a, b)', 'fts5(a, b UNINDEXED, prefix=2, detail=none)', 'fts5(a, b, tokenize=trigram)'],
  ['fts5(a, b, content=t, content_rowid=id)', "fts5(a, b, content='')", 'fts5(a, b, columnsize=0)'],
  ["fts5(a, b, content='', contentless_delete=1)", 'rtree(id, a, b)', 'rtree_i32(id, a, b, +c)'],
);
const virtual = one('v', 'w');

const changeSchema = fc.oneof(
  sql`ALTER TABLE ${table} ADD ${one('g', 'h')} ${type} AS (${expression}) ${one('', '', 'NOT NULL')}`,
  sql`ALTER TABLE ${table} ADD ${one('g', 'h', 'd')} ${type} DEFAULT ${one('1', "'1'", 'true', '-1.0', "x'00'")}`,
  sql`CREATE ${one('', '', 'UNIQUE')} INDEX i${id} ON ${table} (${fc.array(key, { minLength: 1, maxLength: 3 })})
    ${fc.oneof(one(''), sql`WHERE ${condition}`)}`,
  sql`CREATE TRIGGER r${id} AFTER ${one('INSERT', 'UPDATE')} ON ${table} WHEN new.id % ${id}
    BEGIN INSERT INTO ${virtual} (rowid, a, b) VALUES (new.id, new.a, new.b); END`,
);

const changeRows = fc.oneof(
  sql`REPLACE INTO ${table} (id, a, b, c) VALUES (${id}, ${value}, ${value}, ${value})`,
  sql`UPDATE ${table} SET ${stored} = ${value} WHERE id % ${id} = 0`,
  sql`${one('INSERT', 'REPLACE')} INTO ${virtual} (rowid, a, b) VALUES (${id}, ${value}, ${value})`,
  sql`DELETE FROM ${fc.oneof(table, virtual)} WHERE rowid = ${id}`,
  sql`UPDATE ${virtual} SET a = ${value} WHERE rowid = ${id}`,
);

const rare = fc.oneof(
  sql`INSERT INTO v (v, rowid, a, b) VALUES ('delete', ${id}, ${value}, ${value})`,
  sql`INSERT INTO v (v) VALUES (${one("'rebuild'", "'optimize'")})`,
  sql`INSERT INTO v (v, rank) VALUES ('secure-delete', 1)`,
  sql`ALTER TABLE ${table} RENAME ${one('TO renamed', 'b TO "desc"')}`,
  sql`DROP ${one('INDEX i1', 'TABLE w')}`,
  one('ANALYZE'),
);

const insert = sql`REPLACE INTO t (id, a, b, c) VALUES (${id}, ${value}, ${value}, ${value})`;

export const programs: fc.Arbitrary<string[]> = fc
  .tuple(
    createTable('t'),
    createTable('"row 1 missing from index t"'),
    sql`CREATE VIRTUAL TABLE v USING ${virtualTable}`,
    sql`CREATE VIRTUAL TABLE w USING ${virtualTable}`,
    fc.array(insert, { minLength: 6, maxLength: 12 }),
    fc.array(
      fc.oneof(
        { arbitrary: changeSchema, weight: 5 },
        { arbitrary: changeRows, weight: 6 },
        { arbitrary: rare, weight: 1 },
      ),
      { minLength: 20, maxLength: 80, size: 'max' },
    ),
  )
  .map((parts) => parts.flat());
