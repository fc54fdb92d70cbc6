/** `gaios sql` and `gaios machine show` against real nodes and readers, with classes that are no release. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { MapMachine, ReplicatedMap } from '@gaios/recipes';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { groupOfKey, StrictMachine, unchecked, type NodeOptions } from 'gaios';
import { until } from '@gaios/test-harness/sockets';
import { AdminClient } from '../../../../cli-base/src/admin/client.ts';
import { LiveNodes, SECRET } from '@gaios/test-harness/live-nodes';
import { newFolder } from '@gaios/test-harness/log-folders';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(120_000);

class Bank extends StrictSqliteMachine {
  static readonly smId = 1;
  static readonly smName = 'bank';
  static readonly groups = 2;
  migrations = ['CREATE TABLE accounts (name TEXT PRIMARY KEY, cents INTEGER)'];
  put = this.command(unchecked<[string, number]>(), (row) => {
    this.database.run('REPLACE INTO accounts VALUES (?, ?)', ...row);
  });
}

class Wallet extends StrictMachine {
  static readonly smId = 2;
  state = { accounts: new Map<unknown, unknown>() };
  put = this.command(unchecked<[unknown, unknown]>(), (entry) => void this.state.accounts.set(...entry));
}

class Unused extends StrictSqliteMachine {
  static readonly smId = 4;
  migrations = ['CREATE TABLE notes (text TEXT)'];
}

const options =
  (more: Partial<NodeOptions> = {}) =>
  (): Partial<NodeOptions> => {
    const directory = newFolder();
    return {
      stateMachines: () => [
        ...[Bank, Unused].map((Class) => new Class({ directory })),
        new Wallet(),
        new MapMachine(),
      ],
      timeoutMs: 60_000,
      ...more,
    };
  };

/** One name for each of two groups. */
const NAMES = [0, 1].map((groupIdx) =>
  ['ann', 'bob', 'cy', 'dee', 'eve'].find((key) => groupOfKey(key, 2) === groupIdx)!,
);
const ENDLESS = 'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)';
const PATIENT = ['--timeout', 60];

let live: LiveNodes;
const put = (name: string, cents: number) => live.node(1).machine(Bank, { key: name }).put([name, cents]);
const sql = (...args: (string | number)[]) => live.run(['sql', 'bank', '--group', 0, ...PATIENT, ...args]);
const jsonOf = async (ran: Promise<{ out: string }>) => JSON.parse((await ran).out);

describe('one node', () => {
  beforeAll(async () => {
    live = await LiveNodes.start({
      ids: [1],
      groupCount: 3,
      options: options({ adminToken: 't'.repeat(16) }),
    });
    for (const name of NAMES) {
      await put(name, 5);
      await live
        .node(1)
        .machine(Wallet, { key: name, groups: 2 })
        .put([name, { cents: 5n }]);
    }
  });
  afterAll(() => live.close());

  test('every kind of value, and columns of the same name, in all three formats', async () => {
    const query = `SELECT -1 a, 9223372036854775807 a, 1.5 b, NULL c, '' d, x'00ff' e, '-1' "=f"`;
    expect((await sql(query)).out).toBe(
      " a                    a    b     c  d  e        =f\n-1  9223372036854775807  1.5  NULL     x'00ff'  -1\n",
    );
    expect((await sql(query, '--csv')).out).toBe(
      `"a","a","b","c","d","e","'=f"\n-1,9223372036854775807,1.5,,"","x'00ff'","'-1"\n`,
    );
    expect(await jsonOf(sql(query, '--json'))).toEqual({
      groupIdx: 0,
      columns: ['a', 'a', 'b', 'c', 'd', 'e', '=f'],
      rows: [[-1, { $bigint: '9223372036854775807' }, 1.5, null, '', { $bytes: 'AP8=' }, '-1']],
      hasMore: false,
    });
  });

  test('parameters keep their types', async () => {
    const parameters = ['5', '0.5', '"5"', 'null', '{"$bytes":"AA=="}', '{"$bigint":"9007199254740993"}'];
    const query = `SELECT ${parameters.map(() => 'quote(?)').join()}`;
    expect((await jsonOf(sql(query, ...parameters, '--json'))).rows).toEqual([
      ['5', '0.5', "'5'", 'NULL', "X'00'", '9007199254740993'],
    ]);
  });

  test('it reads the tables of Gaios, the schema, plans and the clock, and sees the latest command', async () => {
    await put(NAMES[0], 6);
    for (const [query, rows] of [
      ['/* ; */ SELECT cents FROM accounts; -- done', [[6]]],
      ['-- A report\nSELECT cents FROM accounts', [[6]]],
      ['--a=b\nSELECT \'“a”\' "‘b’" -- ‘c’', [['“a”']]],
      ['SELECT count(*) FROM gaios_machine', [[1]]],
      ["SELECT name FROM pragma_table_info('accounts')", [['name'], ['cents']]],
      ['VALUES (unixepoch() > 0)', [[1]]],
      ['EXPLAIN QUERY PLAN SELECT * FROM accounts', [expect.arrayContaining(['SCAN accounts'])]],
    ] as const)
      expect(await jsonOf(sql(query, '--json'))).toMatchObject({ rows });
  });

  test('a query that begins with a comment has parameters and options like any other', async () => {
    expect((await sql('--one\nSELECT ? a, ? b', '-1', '--csv', '2')).out).toBe('"a","b"\n-1,2\n');
    expect(await sql('--one\nSELECT 1', '--cvs')).toMatchObject({
      code: 2,
      err: expect.stringContaining("unknown option '--cvs'"),
    });
    expect((await sql('‘SELECT', '1’')).err).toContain('straight quotes');
  });

  test('a result ends at the limit on rows, or on bytes, and says so', async () => {
    expect(await sql(`${ENDLESS} SELECT i FROM n`, '--limit', 2)).toEqual({
      code: 0,
      out: 'i\n1\n2\n',
      err: 'Group 0 has more than the 2 rows shown. Raise --limit.\n',
    });
    expect((await sql(`${ENDLESS} SELECT 1 FROM n`, '--limit', 100_000)).err).toContain('Select less');
    expect((await sql('VALUES (1), (2)', '--limit', 2)).err).toBe('');
    expect((await sql(`${ENDLESS} SELECT zeroblob(3e6) FROM n`)).err).toMatch(/the 2 rows.*too large/);
  });

  test('control characters in values, names and errors stay text', async () => {
    const query = `SELECT char(27, 91, 50, 74, 155, 13, 9, 8238) "\u001b]0;x\u0007\n"`;
    expect((await sql(query)).out).toBe('\\u001b]0;x\\u0007\\n\n\\u001b[2J\\u009b\\r\\t\\u202e\n');
    for (const { out, err } of [
      await sql(query, '--csv'),
      await sql(query, '--json'),
      await sql('SELECT "\u001b"'),
    ])
      expect(out + err).toMatch(/^(?=.*\\u001b)[ -~\n]*$/s);
  });

  test('CSV for a file keeps tabs and line breaks', async () => {
    const output = new PassThrough();
    await live.run(['sql', 'bank', 'SELECT char(97, 9, 13, 10) a', '--group', 0, '--csv', ...PATIENT], {
      output,
    });
    expect(String(output.read())).toBe('"a"\n"a\t\r\n"\n');
  });

  describe('bad input gets a typed error, and the node goes on', () => {
    const file = join(newFolder(), 'other.db');
    const expectUnharmed = async (): Promise<void> => {
      await put(NAMES[0], 8);
      expect(await jsonOf(sql('SELECT * FROM accounts', '--json'))).toMatchObject({ rows: [[NAMES[0], 8]] });
      expect(existsSync(file)).toBe(false);
    };

    test.each([
      [["INSERT INTO accounts VALUES ('x', 1)"], 'INVALID_ARGUMENT', 'deploy a migration'],
      [['SELCT 1'], 'INVALID_ARGUMENT', 'begins with SELECT'],
      [['.tables'], 'INVALID_ARGUMENT', 'sqlite_schema'],
      [['SELECT * FROM accounts WHERE name = ‘ann’'], 'INVALID_ARGUMENT', 'curly quote in ‘ann’'],
      [['SELECT name “who” FROM accounts'], 'INVALID_ARGUMENT', 'curly quote'],
      [['SELECT ?1', '1'], 'INVALID_ARGUMENT', 'neither ?1 nor :name'],
      [['SELECT :name', '1'], 'INVALID_ARGUMENT', 'neither ?1 nor :name'],
      [['WITH x AS (SELECT 1) DELETE FROM accounts RETURNING name'], 'INVALID_ARGUMENT', 'not a query'],
      [['CREATE TEMP TABLE t (a)'], 'INVALID_ARGUMENT', 'not a query'],
      [['COMMIT'], 'INVALID_ARGUMENT', 'not a query'],
      [['SELECT 1; DROP TABLE accounts'], 'INVALID_ARGUMENT', 'exactly one'],
      [['/* nothing */'], 'INVALID_ARGUMENT', 'exactly one'],
      [['SELECT 1\0; SELECT 2'], 'INVALID_ARGUMENT', 'NUL'],
      [[`ATTACH '${file}' AS other`], 'INVALID_ARGUMENT', 'not a query'],
      [[`;/* SELECT */ VACUUM INTO '${file}'`], 'INVALID_ARGUMENT', 'not a query'],
      [['PRAGMA journal_mode = delete'], 'INVALID_ARGUMENT', 'PRAGMA'],
      [['EXPLAIN PRAGMA query_only = 0'], 'INVALID_ARGUMENT', 'PRAGMA'],
      [[`SELECT load_extension('${file}')`], 'MACHINE_QUERY_FAILED', 'not authorized'],
      [['SELECT fts3_tokenizer(?)', '"simple"'], 'INVALID_ARGUMENT', 'fts3_tokenizer'],
      [['SELECT fts3_tokenizer(?, ?)', '"simple"', '""'], 'INVALID_ARGUMENT', 'fts3_tokenizer'],
      [['SELECT * FROM nothing_here'], 'INVALID_ARGUMENT', 'no such table'],
      [["SELECT json('{')"], 'MACHINE_QUERY_FAILED', 'malformed JSON'],
      [['SELECT ?'], 'INVALID_ARGUMENT', 'one parameter for each'],
      [['SELECT ?', '[1]'], 'INVALID_ARGUMENT', 'a parameter must be'],
      [['SELECT zeroblob(1e7)'], 'VALUE_TOO_LARGE', 'substr'],
      [['SELECT zeroblob(2e9)'], 'VALUE_TOO_LARGE', 'substr'],
      [[`${ENDLESS} SELECT count(*) FROM n`, '--timeout', 1], 'TIMEOUT', 'was stopped'],
      [
        [`${ENDLESS} SELECT printf('%.*c', 1e6, 'x') FROM n ORDER BY -i LIMIT 2000`],
        'MACHINE_QUERY_FAILED',
        'memory',
      ],
    ])('%j', async (args, code, text) => {
      const { code: exit, out } = await sql(...args, '--json');
      expect(JSON.parse(out)).toMatchObject({ error: { code, message: expect.stringContaining(text) } });
      expect(exit).toBe(1);
      await expectUnharmed();
    });

    test.each([
      [['sql', 'Nobody', 'SELECT 1'], 'UNKNOWN_STATE_MACHINE', 'bank (1)'],
      [['sql', 'Wallet', 'SELECT 1', '--group', 0], 'NOT_QUERYABLE', 'gaios machine show'],
      [['sql', 'Unused', 'SELECT 1'], 'NOT_DEPLOYED', 'first call'],
      [['sql', 'Unused', 'SELECT 1', '--key', 'ann'], 'INVALID_ARGUMENT', 'never been called with a key'],
      [['sql', 'Bank', 'SELECT 1'], 'INVALID_ARGUMENT', 'spread over 2 groups'],
      [['sql', 'Bank', 'SELECT 1', '--group', 9], 'UNKNOWN_GROUP', ''],
      [['machine', 'show', 'Bank', '--group', 0], 'NOT_QUERYABLE', 'gaios sql'],
      [['machine', 'show', 'Wallet'], 'INVALID_ARGUMENT', 'spread over 2 groups'],
      [
        ['machine', 'show', 'Wallet', 'accounts.zed', '--group', 0],
        'UNKNOWN_NAME',
        'state.accounts has no .zed',
      ],
      [['machine', 'show', 'Wallet', 'accounts[', '--group', 0], 'INVALID_ARGUMENT', 'not valid at ['],
    ])('%j', async (args, code, text) => {
      expect(await jsonOf(live.run([...args, '--json']))).toMatchObject({
        error: { code, message: expect.stringContaining(text) },
      });
      await expectUnharmed();
    });
  });

  test('Ctrl-C frees the reader', async () => {
    const stop = new AbortController();
    const args = ['sql', 'bank', `${ENDLESS} SELECT count(*) FROM n`, '--group', 0, '--timeout', 600];
    const endless = [1, 2].map(() => live.run(args, { signal: stop.signal }));
    while (!(await sql('SELECT 1', '--timeout', 1)).err.includes('got no reader'));
    await put(NAMES[0], 9);
    stop.abort();
    expect(await Promise.all(endless)).toMatchObject([{ code: 130 }, { code: 130 }]);
    expect((await sql('SELECT cents FROM accounts')).out).toBe('cents\n    9\n');
  });

  test('a key chooses its group, by `static groups` or by the number that was registered', async () => {
    for (const [groupIdx, key] of NAMES.entries()) {
      const found = live.run(['sql', 1, 'SELECT name FROM accounts', '--key', key, '--json', ...PATIENT]);
      expect(await jsonOf(found)).toMatchObject({ groupIdx, rows: [[key]] });
      const shown = live.run(['machine', 'show', 'Wallet', `accounts.${key}`, '--key', key, '--json']);
      expect(await jsonOf(shown)).toEqual({ groupIdx, value: { cents: { $bigint: '5' } } });
    }
  });

  test('all groups give their result or their error', async () => {
    const all = (query: string) => live.run(['sql', 'Bank', query, '--all-groups', '--csv', ...PATIENT]);
    expect(await all('SELECT name FROM accounts')).toEqual({
      code: 0,
      out: `"group","name"\n0,"${NAMES[0]}"\n1,"${NAMES[1]}"\n`,
      err: '',
    });
    expect(await all(`SELECT json(iif(name = '${NAMES[0]}', '{', '1')) j FROM accounts`)).toEqual({
      code: 1,
      out: '"group","j"\n1,"1"\n',
      err: expect.stringMatching(/^error in group 0: MACHINE_QUERY_FAILED: malformed JSON.*\n$/),
    });
    expect((await live.run(['machine', 'show', 'Wallet', 'accounts', '--all-groups'])).out).toBe(
      NAMES.map((name, at) => `group ${at}: Map(1) { "${name}" => { cents: 5n } }\n`).join('') +
        'group 2: Map(0) {}\n',
    );
  });

  test('a Date is a key, and a recipe has a state like any machine', async () => {
    await live
      .node(1)
      .machine(Wallet, { groupIdx: 2 })
      .put([new Date(0), 'epoch']);
    const path = 'accounts[{"$date": "1970-01-01T00:00:00.000Z"}]';
    expect((await live.run(['machine', 'show', 'Wallet', path, '--group', 2])).out).toBe('"epoch"\n');
    await new ReplicatedMap(live.node(1)).set('colour', 'red');
    expect(await live.run(['machine', 'show', 'MapMachine'])).toMatchObject({
      code: 0,
      out: expect.stringContaining('"colour"'),
    });
  });

  test('the token does not show values', async () => {
    const headers = { authorization: `Bearer ${'t'.repeat(16)}` };
    const statusOf = async (path: string) =>
      (await fetch(`http://${live.adminOf(1)}${path}`, { headers })).status;
    expect(await statusOf('/machine/find?machine=1&group=0')).toBe(200);
    expect(await statusOf('/machine/sql?machine=1&group=0&sql=SELECT+1')).toBe(401);
    expect(await statusOf('/machine/state?machine=2&group=0')).toBe(401);
  });
});

describe('two nodes', () => {
  beforeAll(async () => {
    const more = (id: number): Partial<NodeOptions> =>
      options(id === 1 ? { adminShowsValues: true, tuning: { readersMax: 0 } } : {})();
    live = await LiveNodes.start({ ids: [1, 2], options: more });
    for (const name of NAMES) await put(name, 5);
  });
  afterAll(() => live.close());

  test('without a proof, only a node with adminShowsValues shows them, and not to a page of another site', async () => {
    const show = (id: number) => gaios(['machine', 'show', 'Wallet', '--admin', live.adminOf(id)]);
    expect(await show(1)).toMatchObject({ code: 0, out: '{ accounts: Map(0) {} }\n' });
    expect(await show(2)).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringContaining('UNAUTHENTICATED'),
    });
    const headers = { 'sec-fetch-site': 'cross-site' };
    expect(
      (await fetch(`http://${live.adminOf(1)}/machine/state?machine=2&group=0`, { headers })).status,
    ).toBe(403);
  });

  test('a node asks another for a group that it does not run, and says if it has no readers', async () => {
    const admin = new AdminClient(live.adminOf(2), { secrets: [Buffer.from(SECRET)] });
    const call = { signal: new AbortController().signal, timeoutMs: 60_000 };
    await admin.post('/placement/directory', {}, call);
    await admin.post('/placement/members', { group: 1, voters: [2], learners: [] }, call);
    await until('node 1 has left group 1', () => live.node(1).status().groups.length === 1);
    const ask = (...args: string[]) => live.run([...args, '--admin', live.adminOf(1), '--json', ...PATIENT]);
    expect(await jsonOf(ask('sql', 'bank', 'SELECT name FROM accounts', '--all-groups'))).toMatchObject({
      groups: [
        { groupIdx: 0, error: { code: 'NOT_QUERYABLE', message: expect.stringContaining('readersMax') } },
        { groupIdx: 1, rows: [[NAMES[1]]] },
      ],
    });
    expect(await jsonOf(ask('machine', 'show', 'Wallet', '--group', '1'))).toEqual({
      groupIdx: 1,
      value: { accounts: { $map: [] } },
    });
  });
});
