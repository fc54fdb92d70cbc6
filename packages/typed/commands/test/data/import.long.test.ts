/** `gaios import` against a real node. The machine only appends, so a repeated row would show. */

import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { reject, StrictMachine, unchecked } from 'gaios';
import { ATTACHMENT_KINDS, attachmentOf } from '../../../../../verify/src/harness/attachments.ts';
import { z } from '../../../../node/node_modules/zod/index.js';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';
import * as postgres from './postgres.ts';

const Payment = z.object({
  id: z.bigint(),
  note: z.string().nullable(),
  isPaid: z.boolean().nullable(),
  paidAt: z.date().nullable(),
  price: z.string().nullable(),
  ratio: z.number().nullable(),
  photo: z.instanceof(Uint8Array).nullable(),
  extra: z.json(),
});
const Item = z
  .object({ name: z.string(), price: z.number(), at: z.date(), iso: z.iso.datetime(), tags: z.array(z.int()) })
  .extend({ departs: z.iso.datetime({ offset: true }) })
  .partial()
  .extend({ id: z.int().positive() });

class Rows extends StrictMachine {
  static smId = 1;
  state = { rows: [] };
  #add(rows) {
    for (const row of rows) {
      this.state.rows.push(row);
      if (row.name === 'rejects') return reject('BAD_NAME', { id: row.id });
      if (row.name === 'throws') throw new Error('bad name');
    }
    return { added: rows.length };
  }
  payments = this.command(z.array(Payment), (rows) => this.#add(rows));
  items = this.command(z.array(Item), (rows) => this.#add(rows));
  pairs = this.command(z.array(Item).min(1).max(2), (rows) => this.#add(rows));
  /** As with a deferred foreign key and a unique id. */
  staff = this.command(z.array(z.object({ id: z.int(), boss: z.int().nullable() })), (rows) => {
    this.#add(rows);
    const all = new Set(this.state.rows.map(({ id }) => id));
    if (all.size < this.state.rows.length || rows.some(({ boss }) => boss !== null && !all.has(boss))) throw new Error('no');
  });
  anything = this.command(unchecked(), (rows) => this.#add(rows));
  reset = this.command(z.int(), (idempotencyTtlMs) => {
    this.state.rows = [];
    this.setLimits({ idempotencyTtlMs });
  });
  all = this.view(() => this.state.rows);
}

let live: LiveNodes;
let path: string;
let count = 0;
/** To another subject, all keys look expired. */
let subject = 'ann';
const machine = () => live.node(1).machine(Rows);
const address = () => new URL(live.node(1).clientUrl).host;
const ids = async () => (await machine().all()).map(({ id }) => id);
const load = (name, content, ...flags) => {
  writeFileSync(path, content);
  return gaios(['import', 'Rows', name, path, ...flags], { env: { GAIOS_CLIENTS: address() } });
};
const failure = (message, code = 1) => ({ code, out: '', err: expect.stringMatching(message) });

beforeAll(async () => {
  const clients = {
    address: '127.0.0.1:0',
    authenticate: () => ({ subject }),
    authorize: (call) => call.name !== 'items' || !call.argument.some(({ name }) => name === 'forbidden'),
  };
  live = await LiveNodes.start({ ids: [1], groupCount: 1, options: () => ({ stateMachines: () => [new Rows()], clients }) });
});
beforeEach(async () => {
  path = join(live.directory, `file-${count++}`);
  await machine().reset(86_400_000);
});
afterEach(() => ServerProcess.killAll().then(closeAll));
afterAll(() => live.close());

describe('reading', () => {
  test.each([
    ['CSV', postgres.CSV, { $date: '2030-01-01T00:00:00Z' }],
    ['JSON Lines', postgres.JSON_LINES.replace('$date', 'date'), { date: '2030-01-01T00:00:00Z' }],
  ])("PostgreSQL's %s", async (_, content, inner) => {
    expect(await load('payments', content)).toEqual(failure(/column paid_at: .*has microseconds.*date_trunc/));
    expect(await load('payments', content.replace('.123456', '.123000'))).toEqual({ code: 0, out: 'Imported 3 rows.\n', err: '' });
    expect((await machine().all()).map(Object.values)).toEqual([
      [2n ** 63n - 1n, 'Zoë said "hi", C:\\new\r\nline', true, new Date('2030-01-31T12:00:00.123Z'), '12345678901234567890.10', 0.1 + 0.2, Uint8Array.of(0, 255), { a: [1, inner] }],
      [2n, '', false, new Date('1900-01-01T00:00Z'), '0.50', 1e-300, new Uint8Array(), '5'],
      [3n, ...Array(7).fill(null)],
    ]);
  });

  test('long texts and bytes', async () => {
    const sent = Array.from({ length: ATTACHMENT_KINDS }, (_, number) => attachmentOf(number));
    const lines = sent.map(({ number, text: note, bytes }) => `${number},"${note}",\\x${Buffer.from(bytes).toString('hex')},,,,,`);
    expect(await load('payments', ['id,note,photo,isPaid,paidAt,price,ratio,extra', ...lines].join('\n'))).toMatchObject({ code: 0, err: '' });
    expect((await machine().all()).map(({ id, note, photo }) => ({ number: Number(id), text: note, bytes: photo }))).toEqual(sent);
  });

  test("PostgreSQL's text format is refused", async () => {
    expect(await load('payments', postgres.TEXT)).toEqual(failure(/line 2: .*text format.*csv header/));
  });

  test.each([
    [String.raw`a\\nb`, true],
    [String.raw`say \\"hi\\"`, true],
    [String.raw`C:\\\\Users`, true],
    [String.raw`C:\\Users\\ann`, false],
    [String.raw`C:\\temp\n`, false],
  ])('the JSON text %s may come from \\copy: %s', async (name, warns) => {
    const { err } = await load('items', `{"id":1}\n{"id":2,"name":"${name}"}`);
    expect(/line 2: .*doubled every backslash/.test(err)).toBe(warns);
  });

  test('a byte order mark overrules --encoding', async () => {
    await load('items', '\uFEFFid,name\n1,é', '--encoding', 'cp1252');
    expect(await machine().all()).toEqual([{ id: 1, name: 'é' }]);
  });

  test('z.json() does not take broken JSON as a string', async () => {
    expect(await load('payments', 'id,extra\n1,"{a,b}"')).toEqual(failure(/column extra: .*not valid JSON/));
  });

  test('--ignore finds a column as a field does, but prefers the exact name', async () => {
    await load('items', 'id,ID,Name\n1,2,secret', '--ignore', 'name', '--ignore', 'ID');
    expect(await machine().all()).toEqual([{ id: 1 }]);
  });

  const utf16 = () => Buffer.from('\uFEFFid\tname\tprice\r\n1\té €\t1.5\r\n', 'utf16le');
  test.each([
    ['a byte order mark', '\uFEFF"ID", Name ,Price\r\n1,é €,1.5', []],
    ['semicolons', 'sep=;\nid;name;price;;\n\n1;é €;1,5;;\n;;;;\n', ['--decimal', ',']],
    ['UTF-16', utf16(), []],
    ['big-endian UTF-16', utf16().swap16(), []],
    ['UTF-16 without a byte order mark', utf16().subarray(2), ['--encoding', 'utf-16le']],
    ['windows-1252', Buffer.from('id,name,price\r1,\xE9 \x80,1.5\r', 'latin1'), ['--encoding', 'cp1252']],
    ['other columns', 'id,name,price,at,x\n1,é €,1.5,NULL,3', ['--null', 'NULL', '--ignore', 'x']],
  ])('a spreadsheet with %s', async (_, content, flags) => {
    expect(await load('items', content, ...flags)).toMatchObject({ code: 0 });
    expect(await machine().all()).toEqual([{ id: 1, name: 'é €', price: 1.5 }]);
  });

  test('quotes, characters and line numbers survive the borders of pieces', async () => {
    const name = `"${'€'.repeat(7)}\r\n,`;
    const rows = `"${name.replace('"', '""')}",1,\r\n"",2,""\r\n,3,\r\n`.repeat(3000);
    expect(await load('items', `name,id,price\r\n${rows}a,b,`)).toEqual(failure(/line 12002: column id/));
    const three = [{ id: 1, name }, { id: 2, name: '' }, { id: 3 }];
    expect(await machine().all()).toEqual(Array.from({ length: 3000 }, () => three).flat());
  });

  test('a time as a string keeps its microseconds', async () => {
    await load('items', 'id,iso,at\n1,2030-01-01 00:00:00.000001-03:30,2030-01-01 10:00', '--utc');
    expect(await machine().all()).toEqual([{ id: 1, iso: '2030-01-01T03:30:00.000001Z', at: new Date('2030-01-01T10:00Z') }]);
  });

  test('spaces after the delimiter stay in text, with a warning', async () => {
    expect((await load('items', 'id, name, price\n1, a, 2')).err).toMatch(/^warning: a space/);
    expect(await machine().all()).toEqual([{ id: 1, name: ' a', price: 2 }]);
  });

  test('without types, cells stay text', async () => {
    expect((await load('anything', 'id\n007')).err).toMatch(/column id is sent as text/);
    expect(await ids()).toEqual(['007']);
  });

  test.each([
    ['id,nmae\n1,a', /line 1: .*no field 'nmae'.*--ignore/],
    ['1,a\n', /line 1: .*must name the columns/],
    ['id,ID\n1,2', /two columns/],
    ['id,name\n1,a,b', /line 2: expected 2 cells/],
    ['id,name\n1,"a\n2,b', /line 2: a quote/],
    ['id,name\n,a', /column id: the cell has no value/],
    ['id,name\n1,NULL', /--null.*empty cells were read as null/],
    ['id;price\n1;1.234', /ambiguous/],
    ['id;price\n1;1,5', /--decimal/],
    ['id,price\n1,9007199254740993', /would be rounded/],
    ['id,price\n1,1e999', /would be rounded/],
    ['id,price\n1,1e-999', /would be rounded/],
    ['id\n1.23457E+11', /may have been rounded/],
    ['id,at\n1,01/02/2030', /is not a date/],
    ['id,at\n1,2030-02-30', /is not a date/],
    ['id,at\n1,2030-02-03 10:00:00', /--utc/],
    ['id,tags\n1,"{1,2}"', /to_json/],
    ['id,tags\n1,[9007199254740993]', /line 2: .*has the number 9007199254740993, which would be rounded/],
    ['{"id":1,"price":0.12345678901234567891}', /would be rounded/],
    ['{"id":1.00000000000000000001}', /would be rounded/],
    ['{"id":1,"tags":[1.00000000000000000001]}', /would be rounded/],
    ['id,tags\n1,[1.00000000000000000001]', /would be rounded/],
    ['{"id":1,"at":"2030-01-01T00:00:00.0001Z"}', /has microseconds/],
    ['{"id":1,"at":{"$date":"2030-01-01T00:00:00.0001Z"}}', /whole milliseconds/],
    [Buffer.from('id,name\n1,\xE9a', 'latin1'), /line 2: .*file-\d+ is not valid utf-8.*--encoding/],
    [Buffer.from('id,name\n1,é').subarray(0, -1), /line 2: .*not valid utf-8/],
    [Buffer.from('PGCOPY\n\xFF\r\n\0', 'latin1'), /binary dump/],
    ['PK\x03\x04\x14\0', /save it as CSV/],
    ['[{"id":1', /cut off/],
    ['[[1,"a"]]', /row 1 \(line 1\): the row is not an object/],
    ['\n{"id":1', /line 2: .*not valid JSON/],
    ['id,price\n1,0.12345678901234567891', /would be rounded/],
    ['{"id":1,"price":12345678901234567890.10}', /would be rounded/],
    ['Prices of 2030\n\nid;name\n1;a', /^(?!.*--ignore).*line 1: .*delete any title/],
    ['Prices of 2030,,\nid,name,price\n1,a,2', /^(?!.*--ignore).*line 1: .*delete any title/],
    ['Price\nid,name\n1,a', /line 2: .*If line 1 is a title/],
    ['PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n', /is a SQL dump/],
    ['--\n-- PostgreSQL database dump\n--\n\nSET statement_timeout = 0;\n', /is a SQL dump/],
    ['/*!40101 SET NAMES utf8 */;\nDROP TABLE IF EXISTS `items`;\n', /is a SQL dump/],
    ['INSERT INTO items VALUES(1,2);\n', /is a SQL dump/],
    [Buffer.from('377f0682002de21800001000', 'hex'), /not valid utf-8/],
    ['\x7fELF\x02\x01\x01\0\0\0\0\0', /NUL character/],
    [Buffer.from('id,name\n1,a', 'utf16le'), /NUL character.*utf-16le/],
    [Buffer.from('fffe00006900000064000000', 'hex'), /NUL character/],
  ])('%j is refused', async (content, message) => {
    expect(await load('items', content)).toEqual(failure(message));
    expect(await ids()).toEqual([]);
  });

  test.each([
    ['name,id\r\na,1\r\n\uFEFFname,id\r\nb,2', /line 3: .*another file/],
    ['name,id\r\na,1\r\n\uFEFF"name","id"\r\nb,2', /line 3: .*another file/],
    ['name\na\n\uFEFFname\nb', /line 3: .*another file/],
    ['name,id\na,1\nID,Name\n2,b', /line 3: the header is repeated/],
  ])('the second header in %j is no row', async (content, message) => {
    expect(await load('anything', content)).toEqual(failure(message));
    expect(await machine().all()).toMatchObject([{ name: 'a' }]);
  });

  test('without types, JSON is not rounded either', async () => {
    const kept = '{"id":[0.10000000000000001,1.50000000000000000000,1e300,"0.12345678901234567891"]}';
    expect(await load('anything', `${kept}\n{"id":0.12345678901234567891}`, '--decimal', ',')).toEqual(failure(/line 2: .*would be rounded/));
    expect(await ids()).toEqual([[0.1, 1.5, 1e300, '0.12345678901234567891']]);
  });

  test('a time keeps its offset if the schema takes one', async () => {
    await load('items', 'id,departs\n1,2030-03-01T00:30:00+09:00\n2,2030-03-01 00:30:00+09');
    expect((await machine().all()).map(({ departs }) => departs)).toEqual(Array(2).fill('2030-03-01T00:30:00+09:00'));
  });

  test('the command must take an array', async () => {
    expect(await load('reset', 'id\n1')).toEqual(failure(/must take an array/, 2));
  });
});

describe('continuing', () => {
  const FILE = 'id,name\n1,a\n2,b\n3,c\n4,d\n5,e\n';
  const ALL = [1, 2, 3, 4, 5];

  test.each(['x,d', '-4,d', '4,rejects', '4,throws', '4,forbidden', '4,d"'])('after the bad row %s is corrected', async (bad) => {
    expect(await load('items', FILE.replace('4,d', bad))).toEqual(failure(/up to line 4.*error: line 5: /s));
    expect(await ids()).toEqual([1, 2, 3]);
    expect((await load('items', FILE)).out).toMatch(/^Imported 2 rows/);
    expect((await load('items', FILE)).out).toMatch(/^Imported 0 rows/);
    expect(await ids()).toEqual(ALL);
  });

  test.each([0, 2])('an array that is indented by %i counts its rows', async (indent) => {
    const array = (rows) => JSON.stringify(rows.map((id) => ({ id })), null, indent);
    const line = indent === 0 ? 1 : 11;
    expect(await load('items', array([1, 2, 3, -4, 5]))).toEqual(failure(new RegExp(`up to row 3.*error: row 4 \\(line ${line}\\): `, 's')));
    expect((await load('items', array([1, 2, 3, 4]))).out).toBe('Imported 1 row. The rows up to row 3 were imported before.\n');
    expect((await load('items', array([9, 9, 9, 9, 5]), '--from-line', 5)).out).toBe('Imported 1 row.\n');
    expect(await ids()).toEqual(ALL);
  });

  test.each(['5,4', 'x,4', '6,9'])('rows that need a later one are not blamed for the row %s', async (bad) => {
    expect(await load('staff', `id,boss\n1,4\n2,4\n3,4\n4,\n5,4\n${bad}`)).toEqual(failure(/error: line 7: /));
    expect(await ids()).toEqual(ALL);
  });

  test('a row that cannot be told from a later bad one is named with a doubt', async () => {
    expect(await load('staff', 'id,boss\n1,3\n1,3\n3,')).toEqual(failure(/line 2: .*may be good.*lines 2 to 4/));
  });

  test('a changed file needs --from-line, which is safe to repeat', async () => {
    await load('items', FILE.replace('4,d', 'x,d'));
    const changed = FILE.replace('1,a\n', '');
    expect(await load('items', changed)).toEqual(failure(/file has changed.*--from-line/s));
    expect(await load('items', 'id,name\n1,a')).toEqual(failure(/shorter/));
    for (const imported of [2, 0])
      expect(JSON.parse((await load('items', changed, '--from-line', 4, '--json')).out)).toMatchObject({ imported });
    expect(await ids()).toEqual(ALL);
  });

  /** Loses the answer to one batch, or the batch itself. */
  const lossy = async (batch, arrives, meanwhile = async () => {}, drops = true) => {
    let posts = 0;
    const relay = async (request, response) => {
      const { method, url, headers } = request;
      const post = method === 'POST' && { method, body: await text(request), headers: { 'idempotency-key': headers['idempotency-key'] } };
      const isLost = post && ++posts === batch;
      const answer = (arrives || !isLost) && (await fetch(`http://${address()}${url}`, { ...post }));
      if (isLost) await meanwhile();
 if (isLost && drops) response.destroy();
      else response.writeHead(answer.status).end(await answer.text());
    };
    const server = createServer((...args) => void relay(...args)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    closesLater(() => server.close().closeAllConnections());
    return `127.0.0.1:${server.address().port}`;
  };
  const cutOff = async ({ name = 'items', batch = 2, arrives = true, content = FILE } = {}) => {
    writeFileSync(path, content);
    const stop = new AbortController();
    const proxy = await lossy(batch, arrives, () => Promise.resolve(stop.abort()));
    await gaios(['import', 1, name, path, '--batch', 2, '--clients', proxy], { signal: stop.signal });
  };

  test('after kill -9, but not beside a running import', async () => {
    writeFileSync(path, FILE);
    let second;
    const proxy = await lossy(2, true, async () => {
      second = await load('items', FILE);
      await child.signal('SIGKILL');
    });
    const child = new ServerProcess([...GAIOS, 'import', '1', 'items', path, '--batch', '2', '--clients', proxy]);
    expect(await child.ended).toBe('SIGKILL');
    expect(second).toEqual(failure(/another import/));
    expect(await ids()).toEqual([1, 2, 3, 4]);
    expect(await load('items', FILE)).toMatchObject({ code: 0 });
    expect(await ids()).toEqual(ALL);
  });

  test.each([{ batch: 1 }, { batch: 3 }, { arrives: false }])('after an interruption: %j', async (how) => {
    await cutOff(how);
    expect(await load('items', FILE)).toMatchObject({ code: 0 });
    expect(await ids()).toEqual(ALL);
  });

  test('with a schema that refuses an empty batch', async () => {
    await cutOff({ name: 'pairs' });
    expect(await load('pairs', FILE)).toMatchObject({ code: 0 });
    expect(await ids()).toEqual(ALL);
  });

  test.each([true, false])('by itself after a lost connection (the batch arrived: %s)', async (arrives) => {
    expect(await load('pairs', FILE, '--clients', await lossy(2, arrives))).toMatchObject({ code: 0 });
    expect(await ids()).toEqual(ALL);
  });

  test.each(['4,other', '-4,d'])('not if the batch in doubt has changed to %s', async (row) => {
    await cutOff();
    expect(await load('items', FILE.replace('4,d', row))).toEqual(failure(/changed.*lines 4 to 5/s, 5));
    expect(await load('items', FILE)).toMatchObject({ code: 0 });
    expect(await ids()).toEqual(ALL);
  });

  test('not silently if the keys expire while a batch is repeated', async () => {
    await cutOff();
    const proxy = await lossy(2, true, () => Promise.resolve(void (subject = 'bob')), false);
    expect(await load('items', FILE, '--clients', proxy)).toEqual(failure(/may have run twice/, 5));
  });

  test('not after the keys have expired', async () => {
    await machine().reset(1);
    await cutOff();
    await sleep(50);
    for (let run = 0; run < 2; run++) expect(await load('items', FILE)).toEqual(failure(/expired.*lines 4 to 5/s, 5));
    expect(await ids()).toEqual([1, 2, 3, 4]);
    await load('items', FILE, '--from-line', 6);
    expect(await ids()).toEqual(ALL);
    await sleep(50);
    expect(await load('items', FILE)).toEqual(failure(/another cluster.*delete .*items.progress/s));
    rmSync(`${path}.items.progress`);
    expect((await load('items', FILE)).out).toBe('Imported 5 rows.\n');
  });

  test.each([['4,d', ALL], ['4,rejects', [1, 2, 3]]])('after a purge has erased the answer to %s', async (row, expected) => {
    const content = FILE.replace('4,d', row);
    await cutOff({ content });
    expect(await live.run(['purge'])).toMatchObject({ code: 0 });
    await load('items', content);
    expect(await ids()).toEqual(expected);
  });
});
