/** `gaios import` from SQLite files, and the example of docs/typed/data.md. */

import { createHash } from 'node:crypto';
import { chmodSync, copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { temporaryFolder } from '@gaios/test-harness/repair-folders';
import { gaios } from '@gaios/test-harness/command';

const page = readFileSync(new URL('../../../../../docs/typed/data.md', import.meta.url), 'utf8');
const section = page.slice(page.indexOf('### From SQLite'), page.indexOf('### From Postgres'));

const TABLES = `CREATE TABLE teams (id INTEGER PRIMARY KEY, name TEXT NOT NULL, lead_id INTEGER REFERENCES people);
     CREATE TABLE people (id INTEGER PRIMARY KEY, team_id INTEGER NOT NULL REFERENCES teams, photo BLOB)`;

const MACHINES = `import { StrictMachine, unchecked } from 'gaios';
import { StrictSqliteMachine } from 'gaios/sqlite';
import { z } from 'zod';
const Team = z.object({ id: z.int(), name: z.string() });
const Person = z.object({ id: z.int(), teamId: z.int(), photo: z.instanceof(Uint8Array).nullable() });
const Lead = z.object({ id: z.int(), leadId: z.int().nullable() });

export class Company extends StrictSqliteMachine {
  static smId = 1;
  migrations = [
    ${JSON.stringify(TABLES)},
  ];

  addTeams = this.command(z.array(Team), (rows) => {
    for (const row of rows) this.database.run('INSERT INTO teams VALUES (:id, :name, NULL)', row);
  });
  addPeople = this.command(z.array(Person), (rows) => {
    for (const row of rows) this.database.run('INSERT INTO people VALUES (:id, :teamId, :photo)', row);
  });
  setLeads = this.command(z.array(Lead), (rows) => {
    for (const row of rows) this.database.run('UPDATE teams SET lead_id = :leadId WHERE id = :id', row);
  });
  all = this.view(() => this.database.arrays('SELECT * FROM people JOIN teams ON teams.id = team_id ORDER BY people.id'));
}
const Item = z.object({
  id: z.int(), big: z.bigint(), real: z.number().nullable(), text: z.string(), isNew: z.boolean(), at: z.date(),
  tags: z.array(z.string()), bytes: z.instanceof(Uint8Array), buffer: z.instanceof(Buffer),
}).partial();
export class Rows extends StrictMachine {
  static smId = 2;
  state = { rows: [] };
  items = this.command(z.array(Item), (rows) => void this.state.rows.push(...rows));
  anything = this.command(unchecked(), (rows) => void this.state.rows.push(...rows));
  take = this.command(() => this.state.rows.splice(0));
}`;

const root = temporaryFolder();
let [node, folder, path, count] = [undefined, '', '', 0];

const run = (...args) => gaios(args, { env: { GAIOS_CLIENTS: new URL(node.clientUrl).host } });
const load = (name, ...flags) => run('import', 'Rows', name, path, '--progress', join(root, `progress-${count}`), ...flags);
const taken = () => node.machine(2).take();
const create = (sql, at = path) => new Database(at).exec(sql);
const failure = (message, code = 1) => ({ code, out: '', err: expect.stringMatching(message) });
/** The index of a log is shared memory, which every reader writes to. */
const files = () =>
  readdirSync(folder).map((name) => [
    name,
    name.endsWith('-shm') || createHash('sha256').update(readFileSync(join(folder, name))).digest('hex'),
  ]);

beforeAll(async () => {
  closesLater(() => rmSync(root, { recursive: true, force: true }));
  mkdirSync(join(root, 'node_modules'));
  symlinkSync(fileURLToPath(new URL('../../../../node/node_modules/zod', import.meta.url)), join(root, 'node_modules/zod'));
  writeFileSync(join(root, 'machines.mjs'), MACHINES);
  const options = { dataDir: join(root, 'data'), machines: join(root, 'machines.mjs'), timeoutMs: 30_000 };
  node = await runAlone({ ...options, clients: { address: '127.0.0.1:0' } });
  await taken();
});
beforeEach(() => {
  folder = join(root, `case ${++count}`);
  path = join(folder, 'old.db');
  mkdirSync(folder);
});
afterAll(closeAll);

test('the manual imports keys that form a cycle', async () => {
  create(`${TABLES}; PRAGMA foreign_keys = OFF;
    INSERT INTO teams VALUES (1, 'north', 8), (2, 'south', NULL); INSERT INTO people VALUES (7, 2, NULL), (8, 1, x'00ff')`).close();
  for (const [, line] of section.matchAll(/^gaios (.*)$/gm)) {
    const args = Array.from(line.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word.replace('old.db', path));
    expect(await run(...args)).toEqual({ code: 0, out: 'Imported 2 rows.\n', err: '' });
  }
  expect((await node.machine(1).all()).map((row) => row.map((each) => (each?.buffer ? [...each] : each)))).toEqual([
    [7, 2, null, 2, 'south', null],
    [8, 1, [0, 255], 1, 'north', 8],
  ]);
});

test('each type arrives exactly', async () => {
  create(`CREATE TABLE "my ""items""" (id, big, real, text, is_new, at, tags, bytes, buffer); INSERT INTO "my ""items""" VALUES
    (1, 9223372036854775807, 0.1 + 0.2, 'NULL' || char(0) || '😀', 1, '2030-01-31 12:00:00', '["a"]', x'00ff', x'01'),
    (2, -5, 1e300, 12, 0, NULL, NULL, x'', NULL), (3, NULL, NULL, '', NULL, NULL, NULL, NULL, NULL)`).close();
  expect(await load('items', '--table', 'my "items"', '--utc')).toEqual({ code: 0, out: 'Imported 3 rows.\n', err: '' });
  expect(await taken()).toEqual([
    { id: 1, big: 2n ** 63n - 1n, real: 0.1 + 0.2, text: 'NULL\0😀', isNew: true, at: new Date('2030-01-31T12:00Z'), tags: ['a'], bytes: Uint8Array.of(0, 255), buffer: Buffer.of(1) },
    { id: 2, big: -5n, real: 1e300, text: '12', isNew: false, bytes: new Uint8Array() },
    { id: 3, real: null, text: '' },
  ]);
});

test('without types, values stay as SQLite has them', async () => {
  create('CREATE TABLE items (id)').close();
  const query = "SELECT 9007199254740993 a, 5 b, 1e20 c, 9e999 d, '5' e, x'05' f, NULL g, char(65533) h";
  expect((await load('anything', '--query', query)).err).toBe('');
  expect((await taken()).map(Object.values)).toEqual([[9007199254740993n, 5, 1e20, Infinity, '5', Uint8Array.of(5), null, '\uFFFD']]);
});

const TEXTS = "CREATE TABLE items (id, text); INSERT INTO items VALUES (3, 'a'), (2, char(65279, 65533)), (1, char(65533))";

test.each([
  ['UTF-8', '--table', 'items'],
  ['UTF-16be', '--table', 'items'],
  ['UTF-8', '--query', 'SELECT * FROM items ORDER BY id DESC; '],
  ['UTF-8', '--query', 'WITH a AS (SELECT * FROM items) SELECT * FROM a -- all'],
])('a stored U+FFFD is kept: %s %s %s', async (encoding, ...flags) => {
  create(`PRAGMA encoding = '${encoding}'; ${TEXTS}`).close();
  expect(await load('items', ...flags)).toMatchObject({ code: 0, err: '' });
  expect((await taken()).map(({ text }) => text)).toEqual(['a', '\uFEFF\uFFFD', '\uFFFD']);
});

test('text with invalid bytes is refused, unless its column is ignored', async () => {
  create(`${TEXTS}, (4, CAST(x'e9' AS TEXT))`).close();
  expect((await load('items', '--table', 'items')).err).toMatch(/row 4 \(id = 4\): column text: .*not valid text/);
  expect(await load('items', '--table', 'items', '--ignore', 'text')).toMatchObject({ code: 0 });
  expect((await taken()).map(({ id }) => id)).toEqual([3, 2, 1, 4]);
});

const ITEMS = 'CREATE TABLE items (id); INSERT INTO items VALUES (1), (2)';
const WAL = `PRAGMA journal_mode = WAL; ${ITEMS}`;
const crashed = (sql, ...suffixes) => {
  const other = join(root, `running-${count}`);
  const database = create(sql, other);
  for (const suffix of ['', ...suffixes]) copyFileSync(other + suffix, path + suffix);
  database.close();
};

test.each([
  ['that is closed', () => create(ITEMS).close()],
  ['in WAL mode', () => create(WAL).close()],
  ['in WAL mode that is open', () => { const database = create(WAL); closesLater(() => void database.close()); }],
  ['in WAL mode after a crash', () => crashed(WAL, '-wal', '-shm')],
  ['that was copied with its log', () => crashed(WAL, '-wal')],
  ['with a transaction to roll back', () => crashed(`${ITEMS}; PRAGMA cache_size = 1; BEGIN; UPDATE items SET id = zeroblob(500000)`, '-journal')],
  ['in a read-only folder', () => { create(WAL).close(); chmodSync(path, 0o444); chmodSync(folder, 0o555); }],
])('a database %s is read, and stays as it is', async (_, make) => {
  make();
  const before = files();
  const ran = await load('items', '--table', 'items');
  chmodSync(folder, 0o755);
  expect([ran.err, await taken(), files()]).toEqual(['', [{ id: 1 }, { id: 2 }], before]);
  expect(readdirSync(root).filter((name) => name.includes('-database'))).toEqual([]);
});

test('a bad row is named by its key, and the import continues once it is corrected', async () => {
  create(`CREATE TABLE items (id INTEGER PRIMARY KEY, real); CREATE INDEX other_order ON items (real DESC);
    WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2000)
    INSERT INTO items SELECT 10 * i, iif(i = 1500, 9007199254740993, i) FROM n`).close();
  const again = (table) => run('import', 'Rows', 'items', path, '--table', table);
  expect(await again('items')).toEqual(failure(/up to row 1499 .*row 1500 \(id = 15000\): column real: .*would be rounded/s));
  create('UPDATE items SET real = 1500 WHERE id = 15000').close();
  expect((await again('ITEMS')).out).toMatch(/^Imported 501 rows/);
  expect((await taken()).map(({ real }) => real)).toEqual(Array.from({ length: 2000 }, (_, at) => at + 1));
});

test.each([
  [[], /SQLite database: .*--table. It has items/, 2],
  [['--table', 'itms'], /no such table: itms.*has items/, 2],
  [['--table', 'items', '--null', 'x'], /--null does not apply/, 2],
  [['--query', 'DELETE FROM items RETURNING id'], /--query takes a SELECT/, 2],
  [['--query', 'SELECT ? AS id'], /parameter/, 2],
  [['--query', 'SELECT 1893456000 AS at'], /column at: .*unixepoch/, 1],
  [['--query', 'SELECT 1e19 AS big'], /not an integer/, 1],
  [['--query', 'SELECT zeroblob(5000000) AS bytes'], /row 1: it is too large/, 1],
  [['--query', "SELECT json('{') AS id"], /row 1: .*malformed JSON/, 1],
])('%j is refused', async (flags, message, code) => {
  create(WAL).close();
  const before = files();
  expect(await load('items', ...flags)).toEqual(failure(message, code));
  expect([await taken(), files()]).toEqual([[], before]);
});

test('a file that cannot be used is named as what it is', async () => {
  writeFileSync(path, 'SQLite format 3\0'.padEnd(4096, '\0'));
  expect(await load('items', '--table', 'items')).toEqual(failure(/cannot read the SQLite database/));
  expect(await load('items', '--progress', path)).toEqual(failure(/--progress must name another file/, 2));
  writeFileSync(path, 'id\n1');
  expect(await load('items', '--table', 'items')).toEqual(failure(/is not a SQLite database/, 2));
});

test('after a finished query, other rows are a new import, and no query repeats a row', async () => {
  create(WAL).close();
  const importing = async (ids) => {
    const query = `SELECT value AS id FROM json_each('[${ids}]')`;
    expect(await run('import', 'Rows', 'items', path, '--query', query)).toMatchObject({ code: 0 });
    return (await taken()).map(({ id }) => id);
  };
  expect(await importing('1, 2')).toEqual([1, 2]);
  expect(await importing('7')).toEqual([7]);
  expect(await importing('7, 8')).toEqual([8]);
  expect([await importing('1, 2'), await importing('7, 8')]).toEqual([[], []]);
});
