/** What counts as damage in the database of a checkpoint, and what does not. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import Database from 'better-sqlite3';

import { findUndecodable, examineTypedDatabase } from '../src/typed-database.ts';
import { createOwnTable } from '../../../sm-sqlite-base/src/database/schema.ts';
import { violationDetector } from '../../../sm-sqlite-base/src/sql/deferred-keys.ts';

let folder: string;
let path: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-examine-'));
  path = join(folder, 'state.db');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Returns the first page of each table and index. */
const create = (sql: string): Record<string, number> => {
  const database = new Database(path).exec('PRAGMA journal_mode = wal; PRAGMA synchronous = off');
  createOwnTable(database, { groupIdx: 0, smId: 1 });
  violationDetector(database);
  const roots = database.exec(sql).prepare('SELECT name, rootpage FROM sqlite_schema').raw().all();
  database.close();
  return Object.fromEntries(roots);
};

const change = (how: (bytes: Buffer) => unknown): void => {
  const bytes = readFileSync(path);
  const result = how(bytes);
  writeFileSync(path, result instanceof Buffer ? result : bytes);
};

const flip = (page: number, text: string): void =>
  change((bytes) => {
    const at = bytes.subarray((page - 1) * 4096, page * 4096).indexOf(text);
    expect(at).toBeGreaterThan(0);
    bytes[(page - 1) * 4096 + at + text.length - 1] ^= 1;
  });

const many = (count: number): string =>
  `(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count}) SELECT i FROM n)`;

const rows = `INSERT INTO t VALUES (1, 'apple', ''), (2, 'melon', '{"k":"seven"}'), (3, 'peach', '{"k":2.5}')`;
const THROWING = `ALTER TABLE t ADD kind TEXT AS (doc ->> 'k')`;
const TABLE = `CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT, doc TEXT); ${rows}`;

test('nothing that SQL can do is damage, and several examinations leave the file and its folder as they are', async () => {
  create(`${TABLE}; ${THROWING};
    CREATE INDEX guarded ON t (kind DESC, (a || ',)') COLLATE nocase ASC, id * 0.1) WHERE json_valid(doc) AND kind NOT NULL -- end
    ; CREATE TABLE checked (due CHECK (due < CURRENT_DATE), n CHECK (n > 0));
    PRAGMA ignore_check_constraints = on; INSERT INTO checked VALUES ('9999', 0);
    CREATE TABLE days (day, rowid, "desc"); INSERT INTO days VALUES ('now', 1, 2); CREATE INDEX by_desc ON days (1 + desc, desc desc);
    ALTER TABLE days ADD parsed TEXT AS (date(day));
    CREATE TABLE keyed (k PRIMARY KEY, v REAL UNIQUE) WITHOUT ROWID; INSERT INTO keyed VALUES (-9223372036854775808, 1);
    ALTER TABLE keyed ADD size INT AS (abs(k));
    CREATE TABLE own (a, b TEXT AS (gaios_parent(a))); CREATE INDEX by_own ON own (b); INSERT INTO own VALUES (1);
    CREATE TABLE "*** in database main ***
row 1 missing from index i" (a); CREATE TABLE "1" (a); CREATE TABLE ok (a); CREATE TABLE pragma_index_list (a);
    CREATE VIRTUAL TABLE four USING fts4(a, content="t"); INSERT INTO four (docid, a) VALUES (9, 'other');
    CREATE VIRTUAL TABLE five USING fts5(a, content=t); INSERT INTO five (five, rowid, a) VALUES ('rebuild', NULL, NULL);
    INSERT INTO five (five, rowid, a) VALUES ('delete', 1, 'wrong');
    CREATE TABLE gone (a); CREATE VIRTUAL TABLE orphan USING "FTS4"(content=gone); DROP TABLE gone;
    CREATE VIRTUAL TABLE lossy USING fts4(a, compress=hex, uncompress=lower); INSERT INTO lossy VALUES ('text');
    CREATE VIRTUAL TABLE three USING fts3(a); INSERT INTO three VALUES ('a' || char(0) || 'b'), (x'ff00'), (NULL);
    CREATE VIRTUAL TABLE boxes USING rtree(id, low, high); INSERT INTO boxes VALUES (1, -1e999, 1e999), (2, NULL, 'x')`);
  const before = readFileSync(path);
  expect(await Promise.all([1, 2, 3].map(() => examineTypedDatabase(path)))).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect(readFileSync(path).equals(before)).toBe(true);
  expect(readdirSync(folder)).toEqual(['state.db']);
});

test('broken constraints are no damage, and hide none, however many there are', async () => {
  const roots = create(`CREATE TABLE t (a TEXT, n, g AS (nullif(n, 0)) NOT NULL); CREATE INDEX i ON t (a);
    INSERT INTO t SELECT 'row', 1 FROM ${many(150)}; INSERT INTO t VALUES ('melon', 1)`);
  change((bytes) => bytes.write('1', bytes.indexOf('nullif(n, 0)') + 10));
  expect(await examineTypedDatabase(path)).toBeUndefined();
  flip(roots.i, 'melon');
  expect(await examineTypedDatabase(path)).toMatch(/index i/);
});

const KEYED = `CREATE TABLE t (id PRIMARY KEY, a TEXT, doc TEXT) WITHOUT ROWID; ${rows}`;
const INDEXES = [
  ['a unique index', `${TABLE}; CREATE UNIQUE INDEX i ON t (a)`, 'i', 'melon'],
  ['a partial index', `${TABLE}; CREATE INDEX i ON t (a) WHERE id > 1`, 'i', 'melon'],
  ['an index on an expression', `${TABLE}; CREATE INDEX i ON t (upper(a) COLLATE nocase DESC)`, 'i', 'MELON'],
  ['an index without row ids', `${KEYED}; CREATE INDEX i ON t (a)`, 'i', 'melon'],
  ['an automatic index', `CREATE TABLE t (id, a UNIQUE, doc); ${rows}`, 'sqlite_autoindex_t_1', 'melon'],
];

test.each([
  ...INDEXES,
  ...INDEXES.map(([what, sql, ...rest]) => [
    `${what}, beside a column that throws`,
    `${sql}; ${THROWING}`,
    ...rest,
  ]),
  [
    'an index on a column that throws',
    `${TABLE}; ${THROWING}; CREATE INDEX i ON t (kind) WHERE json_valid(doc)`,
    'i',
    'seven',
  ],
  ['an indexed column', `${TABLE}; CREATE INDEX i ON t (a)`, 't', 'melon'],
  [
    'an FTS5 index',
    `CREATE VIRTUAL TABLE f USING fts5(a); INSERT INTO f VALUES ('melon')`,
    'f_data',
    'melon',
  ],
  [
    'an FTS4 index',
    `CREATE VIRTUAL TABLE f USING fts4(a); INSERT INTO f VALUES ('melon')`,
    'f_segdir',
    'melon',
  ],
])('a flipped bit in %s is damage', async (_what, sql, name, text) => {
  flip(create(sql)[name], text);
  expect(await examineTypedDatabase(path)).toMatch(/index|fts5/);
});

test.each([
  ['a zeroed page', (bytes) => bytes.fill(0, 2 * 4096, 3 * 4096)],
  ['a cut', (bytes) => bytes.subarray(0, -4096)],
  ['a cut within the last page', (bytes) => bytes.subarray(0, -1)],
  ['no content', (bytes) => bytes.subarray(0, 0)],
  ['another signature', (bytes) => (bytes[0] ^= 1)],
  ['a format that cannot be written', (bytes) => (bytes[18] ^= 4)],
  ['an unknown format of the schema', (bytes) => (bytes[47] ^= 8)],
  ['another application', (bytes) => (bytes[70] ^= 1)],
  ['a broken schema', (bytes) => (bytes[bytes.indexOf('CREATE TABLE t')] ^= 1)],
  [
    'a page that is both free and in use',
    (bytes) => bytes.writeUInt32BE(3, (bytes.readUInt32BE(32) - 1) * 4096 + 8),
  ],
])('a file with %s is damaged', async (_what, how) => {
  create(`${TABLE}; ${THROWING}; CREATE TABLE freed AS SELECT zeroblob(20000); DROP TABLE freed`);
  change(how);
  expect(await examineTypedDatabase(path)).toEqual(expect.any(String));
  expect(readdirSync(folder)).toEqual(['state.db']);
});

test('a file whose header takes several reads is not called damaged', async () => {
  create(TABLE);
  const file = await open(path);
  await file.close();
  const handles = Object.getPrototypeOf(file);
  const { read } = handles;
  const short = jest.spyOn(handles, 'read').mockImplementation(function (buffer, at, length, position) {
    return read.call(this, buffer, at, Math.min(length, 7), position);
  });
  expect(await examineTypedDatabase(path).finally(() => short.mockRestore())).toBeUndefined();
});

test('a file that cannot be read is not called damaged', async () => {
  await expect(examineTypedDatabase(path)).rejects.toMatchObject({ code: 'STORAGE_IO' });
  await expect(examineTypedDatabase(folder)).rejects.toMatchObject({ code: 'STORAGE_IO' });
});

test.each([
  ['a stored reply', 'gaios_replies (value)', ''],
  ['an event', 'gaios_events (event)', ''],
  ['the payload of an effect', 'gaios_effects (payload)', ''],
  ['the payload of a timer', 'gaios_timers (payload)', ''],
  // { value: <two bytes> }
  ['a value in the tables of Gaios', 'gaios_rows (row)', 'a16576616c756542'],
])('%s that cannot be decoded is found', async (what, column, before) => {
  const insert = (hex: string): void =>
    void new Database(path).exec(`INSERT INTO ${column} VALUES (x'${before}${hex}')`).close();
  create(`CREATE TABLE gaios_header (id, format, header); CREATE TABLE gaios_replies (value);
    CREATE TABLE gaios_events (event); CREATE TABLE gaios_effects (payload);
    CREATE TABLE gaios_timers (key DEFAULT x'60', payload); CREATE TABLE gaios_rows (key DEFAULT x'60', row)`);
  insert('6161');
  expect(await findUndecodable(path, undefined)).toBeUndefined();
  insert('61ff');
  expect(await findUndecodable(path, undefined)).toContain(`${what} cannot be read`);
});
