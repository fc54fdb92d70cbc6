/** `gaios map`, `gaios queue` and `gaios lock`, against one real node. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { LockMachine, Locks, MapMachine, Queue, QueueMachine, ReplicatedMap } from '@gaios/recipes';
import { freePort } from '../../../../../test/support/ports.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { TOKEN } from '@gaios/test-harness/journal';
import { until } from '@gaios/test-harness/sockets';
import { Authority } from '@gaios/test-harness/certificates';
import { run } from '../../../../cli/src/index.ts';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

const RAW = 'a\u001b[2J\r\nb\u009b\u202e';
const SHOWN = String.raw`a\u001b[2J\r\nb\u009b\u202e`;

let node, env, folder;
const cli = (...args) => gaios(args, { env });
const json = async (...args) => JSON.parse((await cli(...args, '--json')).out);
const file = (name) => join(folder, name);
const appears = (name) => until(name, () => existsSync(file(name)));
const stateMachines = () => [new LockMachine(), new QueueMachine(), new MapMachine()];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-recipes-'));
  closesLater(() => rmSync(folder, { recursive: true, force: true }));
  node = await runAlone({ stateMachines, clients: { address: '127.0.0.1:0', token: TOKEN } });
  env = { GAIOS_CLIENTS: node.clientUrl, GAIOS_TOKEN: TOKEN, PATH: process.env.PATH, DIR: folder };
});
afterAll(async () => {
  await ServerProcess.killAll();
  await closeAll();
});

test.each([
  [['map', 'set', 'a', 'text'], 'write a string with its quotes'],
  [['map', 'delete', '--prefix', ''], 'add --yes'],
  [['map', 'delete', '--prefix'], 'missing required argument'],
  [['map', 'delete', '--prefix', 'a', '--if-version', 1], 'cannot be used with'],
  [['map', 'list', '--key', 'a'], 'also needs --groups'],
  [['map', 'list', '--token-file', '/nonexistent/token'], 'token file: the file does not exist'],
  [['queue', 'retry', 'q'], 'either the id of a job, or --all'],
  [['queue', 'add', 'q', '1', '--priority', 101], 'from -100 to 100'],
  [['queue', 'purge', 'q', '--status', 'taken'], 'Allowed choices'],
  [['lock', 'list'], 'gaios lock --list'],
  [['lock', 'a', 'true'], 'NAME -- PROGRAM'],
  [['lock', '--', 'echo', 'true'], 'NAME -- PROGRAM'],
  [['lock', '', '--', 'true'], 'NAME -- PROGRAM'],
  [['lock', '--show', 'a', '--', 'true'], 'run no program'],
])('%j is an invalid command line', async (args, text) => {
  expect(await cli(...args)).toEqual({ code: 2, out: '', err: expect.stringContaining(text) });
});

describe('connecting', () => {
  test('a wrong token ends with 1, no node with 3, and Ctrl-C with 130', async () => {
    const wrong = await gaios(['map', 'list', '--json'], { env: { ...env, GAIOS_TOKEN: 'wrong' } });
    expect([wrong.code, JSON.parse(wrong.out).error.code]).toEqual([1, 'UNAUTHENTICATED']);
    const nowhere = ['queue', 'list', '--clients', `127.0.0.1:${await freePort()}`];
    expect(await cli(...nowhere, '--timeout', 1)).toMatchObject({
      code: 3,
      err: expect.stringContaining('ECONNREFUSED'),
    });
    expect((await gaios([...nowhere, '--timeout', 1], { signal: AbortSignal.timeout(50) })).code).toBe(130);
  });

  test('speaks TLS, and says when a port needs it', async () => {
    const authority = new Authority();
    const { cert, key } = authority.node(1, ['DNS:localhost']);
    const { clientUrl } = await runAlone({
      stateMachines,
      clients: { address: 'localhost:0', tls: { cert, key } },
    });
    const args = ['map', 'set', 'a', '1', '--clients', new URL(clientUrl).host];
    writeFileSync(file('ca'), authority.pem);
    expect(await gaios([...args, '--tls-ca', file('ca')])).toMatchObject({ code: 0, out: '1\n' });
    expect(await gaios(args)).toMatchObject({ code: 3, err: expect.stringContaining('use --tls-ca') });
  });
});

describe('gaios map', () => {
  test('sets, gets and deletes a key, also by its version', async () => {
    const { version } = await json('map', 'set', 'k', '{"n":{"$bigint":"5"}}', '--if-version', 0);
    expect((await new ReplicatedMap(node).get('k')).value).toEqual({ n: 5n });
    expect(await json('map', 'get', 'k')).toEqual({ key: 'k', value: { n: { $bigint: '5' } }, version });
    expect(await cli('map', 'set', 'k', 1, '--if-version', 0)).toMatchObject({
      code: 4,
      err: expect.stringContaining('exists already'),
    });
    await gaios(['map', 'set', 'k', '-'], { env, input: Readable.from([Buffer.from('\uFEFF"piped"\r\n')]) });
    expect((await cli('map', 'delete', 'k', '--if-version', version)).code).toBe(4);
    expect(await cli('map', 'get', 'k')).toEqual({ code: 0, out: '"piped"\n', err: '' });
    expect((await cli('map', 'delete', 'k')).out).toBe('deleted 1 key\n');
    expect(await cli('map', 'delete', 'k')).toMatchObject({ code: 0, out: 'deleted 0 keys\n' });
    expect(await cli('map', 'get', 'k', '--json')).toEqual({
      code: 4,
      out: '{"rejection":{"code":"NOT_FOUND"}}\n',
      err: '',
    });
  });

  test('refuses a number that would be rounded', async () => {
    expect(await cli('map', 'set', 'n', '9007199254740993')).toMatchObject({
      code: 1,
      err: expect.stringContaining('$bigint'),
    });
  });

  test('lists and deletes more than a page', async () => {
    const map = new ReplicatedMap(node);
    const changes = Array.from({ length: 1000 }, (_, at) => ({
      type: 'set',
      key: `p/${1000 + at}`,
      value: at,
    }));
    await Promise.all([
      map.transaction({ changes }),
      map.set('p/last', 'x'.repeat(500)),
      map.set('other', 1),
    ]);
    expect((await cli('map', 'list', 'p/')).err).toContain('The list stops at "p/1999"');
    const all = await json('map', 'list', 'p/', '--limit', 2000);
    expect([all.entries.length, all.hasMore, all.entries[1000].value.length]).toEqual([1001, false, 500]);
    expect((await cli('map', 'list', 'p/', '--after', 'p/1999')).out).toMatch(
      /^KEY +VERSION +VALUE\np\/last +\d+ +"x{99}…\n$/,
    );
    expect(await json('map', 'delete', '--prefix', 'p/')).toEqual({ deleted: 1001 });
    expect(await json('map', 'delete', '--prefix', '', '--yes')).toEqual({ deleted: 1 });
  });

  test('watches a prefix, and goes on where Ctrl-C has ended it', async () => {
    const stop = new AbortController();
    const said = { out: '', err: '' };
    const io = {
      out: (text) => (said.out += text),
      err: (text) => (said.err += text),
      env,
      signal: stop.signal,
    };
    const ended = run(['map', 'watch', 'w/'], io);
    await until('watching', () => said.err !== '');
    await cli('map', 'set', 'elsewhere', 1);
    await cli('map', 'set', 'w/a', -2, '--ttl', 1);
    await until('the expiry', () => said.out.includes('expired'));
    stop.abort();
    expect([await ended, said.out]).toEqual([130, 'set "w/a" -2\nexpired "w/a"\n']);
    await cli('map', 'set', 'w/b', 3);
    const after = /--after (\S+)/.exec(said.err)[1];
    expect((await json('map', 'watch', 'w/', '--after', after, '--count', 1)).event).toMatchObject({
      key: 'w/b',
      value: 3,
    });
  });
});

describe('gaios queue', () => {
  test('adds, counts, lists, cancels and purges jobs', async () => {
    const add = async (...args) => (await json('queue', 'add', 'mails', ...args)).id;
    const low = await add('1', '--priority', -1, '--deduplication-id', 'one');
    const [usual, twin, late] = [
      await add('2'),
      await add('3', '--deduplication-id', 'one'),
      await add('4', '--delay', 600),
    ];
    expect(twin).toBe(low);
    expect((await cli('queue', 'list')).out).toMatch(/^mails +1 +2 +0 +0 +0$/m);
    expect((await json('queue', 'jobs', 'mails')).jobs.map(({ id }) => id)).toEqual([usual, low]);
    expect((await cli('queue', 'jobs', 'mails', '--limit', 1)).err).toContain('first 1 of 2');
    expect((await cli('queue', 'cancel', 'other', late)).code).toBe(4);
    expect(await json('queue', 'cancel', 'mails', usual)).toEqual({ deleted: 1 });
    expect(await json('queue', 'purge', 'mails', '--status', 'ready')).toEqual({ deleted: 1 });
    expect(await json('queue', 'stats', 'mails')).toEqual({ delayed: 1, ready: 0, taken: 0, dead: 0 });
    expect((await cli('queue', 'purge', 'mails')).out).toBe('deleted 1 job\n');
  });

  test('retries each dead letter once, even if a worker fails it again', async () => {
    const queue = new Queue(node, 'bad');
    const { id } = await json('queue', 'add', 'bad', '"first"', '--attempts', 1);
    await queue.addAll(Array.from({ length: 101 }, (_, body) => ({ body, attemptsMax: 1 })));
    const stop = new AbortController();
    let runs = 0;
    const fail = () => Promise.reject(new Error(++runs && RAW));
    const working = queue.work(fail, { concurrency: 20, signal: stop.signal });
    const allDead = async () => {
      while ((await queue.counts()).dead < 102) await new Promise((resolve) => setTimeout(resolve, 10));
    };
    await allDead();
    expect((await cli('queue', 'dead-letters', 'bad')).out).toContain(`1/1       "first"  "${SHOWN}"\n`);
    expect(await json('queue', 'retry', 'bad', '--all')).toEqual({ retried: 102 });
    await allDead();
    stop.abort();
    await working;
    expect(runs).toBe(204);
    expect((await cli('queue', 'retry', 'bad', id)).out).toBe('retried 1 job\n');
    expect((await cli('queue', 'retry', 'bad', id)).code).toBe(4);
  });
});

test("users' text stays on its line, and controls no terminal", async () => {
  await cli('map', 'set', RAW, JSON.stringify(RAW));
  await cli('queue', 'add', RAW, JSON.stringify(RAW));
  const lock = await new Locks(node).acquire(RAW, { value: RAW });
  for (const args of [
    ['map', 'get', RAW],
    ['map', 'get', `${RAW}?`],
    ['map', 'list'],
    ['queue', 'list'],
    ['queue', 'jobs', RAW],
    ['queue', 'cancel', RAW, 9999],
    ['lock', '--list'],
    ['lock', '--show', RAW],
    ['lock', RAW, '--try', '--', 'true'],
    ['lock', 'free', '--', RAW],
  ]) {
    const { out, err } = await cli(...args);
    expect([args, out + err]).toEqual([args, expect.stringContaining(SHOWN)]);
  }
  expect((await json('map', 'get', RAW)).value).toBe(RAW);
  await lock.release();
});

describe('gaios lock', () => {
  const shell = (name, script, ...options) => [
    'lock',
    name,
    ...options,
    '--',
    'sh',
    '-c',
    `cd "$DIR"; ${script}`,
  ];
  const holder = (name) => new Locks(node).holder(name);
  const started = (args) => new ServerProcess([...GAIOS, ...args], env);

  test('waits in line, gives the program its token, and ends with its exit code', async () => {
    const first = await new Locks(node).acquire('a');
    const script = 'echo "$GAIOS_LOCK_NAME $GAIOS_LOCK_TOKEN" > ran; exit 7';
    expect(await cli(...shell('a', script, '--try'), '--json')).toMatchObject({ code: 75, out: '' });
    expect((await cli(...shell('a', script, '--timeout', 1))).code).toBe(75);
    expect((await gaios(shell('a', script), { env, signal: AbortSignal.timeout(100) })).code).toBe(130);
    expect((await json('lock', '--show', 'a')).waiters).toEqual([]);
    const second = cli(...shell('a', script));
    let waiter;
    while (waiter === undefined) [waiter] = (await json('lock', '--show', 'a')).waiters;
    expect(waiter.value).toEqual({ host: hostname(), pid: process.pid });
    expect((await cli('lock', '--list', 'a')).out).toMatch(new RegExp(`^a +${first.token} +1 +-$`, 'm'));
    expect(existsSync(file('ran'))).toBe(false);
    await first.release();
    expect(await second).toEqual({ code: 7, out: '', err: '' });
    expect(readFileSync(file('ran'), 'utf8')).toBe(`a ${waiter.token.$bigint}\n`);
    expect((await cli('lock', '--show', 'a')).out).toBe('The lock is free.\n');
  });

  test.each([
    [['true'], 0],
    [['sh', '-c', 'kill -s KILL $$'], 137],
    [['/nonexistent/program'], 127],
    [['/'], 126],
  ])('%j ends with %i, and releases the lock', async (program, code) => {
    expect((await cli('lock', 'b', '--try', '--', ...program)).code).toBe(code);
    expect(await holder('b')).toBeUndefined();
  });

  test('a lost lock stops what the program has started, with SIGKILL if need be', async () => {
    const stubborn = `(trap 'touch told' TERM; touch holds; for i in $(seq 200); do sleep 0.1; done; echo survived) 2>/dev/null & wait`;
    const command = started(shell('c', stubborn, '--ttl', '3', '--kill-after', '1'));
    await appears('holds');
    const token = { $bigint: String((await holder('c')).token) };
    await cli('call', 'locks', 'release', JSON.stringify({ name: 'c', token }));
    // This also waits for every process that has the output open.
    expect([await command.ended, command.out]).toEqual([76, '']);
    expect(command.err).toContain('LOCK_LOST');
    expect(existsSync(file('told'))).toBe(true);
  });

  test('passes signals on, and holds the lock until the program has ended', async () => {
    const traps = `trap 'echo hup' HUP; trap 'echo term' TERM; trap 'exit 9' INT`;
    const command = started(shell('d', `${traps}; echo ready; for i in $(seq 600); do sleep 0.1; done`));
    await command.prints('ready');
    void command.signal('SIGHUP');
    await command.prints('hup');
    void command.signal('SIGTERM');
    await command.prints('term');
    void command.signal('SIGTERM');
    await command.prints('term\nterm');
    expect(await holder('d')).toBeDefined();
    expect(await command.signal('SIGINT')).toBe(9);
    expect(await holder('d')).toBeUndefined();
  });

  test('the program does not outlive a command that is killed', async () => {
    const command = started(shell('e', 'sleep 0.1; echo ready; sleep 20; echo survived'));
    await command.prints('ready');
    expect([await command.signal('SIGKILL'), command.out]).toEqual(['SIGKILL', 'ready\n']);
  });
});
