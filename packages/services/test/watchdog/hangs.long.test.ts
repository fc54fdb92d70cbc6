/** Users' code that hangs outside the log, in real processes (docs/failures.md, "Other code that hangs"). */

import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { freePort } from '../../../../test/support/ports.ts';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';

jest.setTimeout(120_000);

const HANG = `const hang = (text, where) => { while (text === where); return true; };`;
const MACHINES = `import { StrictMachine } from 'gaios';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
${HANG}
const text = { '~standard': { version: 1, vendor: 'test', validate: (value) =>
  value.startsWith('late') ? Promise.resolve().then(() => hang(value, 'late-schema') && { value }) : hang(value, 'schema') && { value } } };
export class Notes extends StrictMachine {
  static smId = 1;
  state = {};
  mail = this.effect();
  add = this.command(text, (note) => { this.emit(note); this.mail.add(note); });
  find = this.view(text, (note) => hang(note, 'view'));
  leave = this.command(text, (note) => void Promise.resolve().then(() => hang(note, 'work')));
  peek = this.view(text, (note) => void setTimeout(() => hang(note, 'work')));
  all = this.feed((note) => hang(note, 'feed'));
}
export class Rows extends StrictSqliteMachine {
  static smId = 2;
  migrations = [];
  add = this.command(text, (note) => void this.emit(note));
  all = this.feed(() => this.database.value('WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT count(*) FROM n'));
}`;
const SERVER = `import { Notes } from './machines.mjs';
${HANG}
export const machines = new URL('./machines.mjs', import.meta.url);
export const authenticate = ({ token }) => hang(token, 'authenticate') && { subject: 'ann' };
export const authorize = ({ argument }) => hang(argument, 'authorize');
export const performers = [[Notes, 'mail', (note) => hang(note, 'performer')]];`;

const ASYNC_SERVER = `import { Notes } from './machines.mjs';
${HANG}
export const machines = new URL('./machines.mjs', import.meta.url);
let node;
export const start = (started) => void (node = started);
export const authenticate = async ({ token }) => {
  await null;
  if (token === 'late-authenticate') /^(a+)+$/.test('a'.repeat(60) + '!');
  return { subject: 'ann' };
};
export const authorize = async ({ argument }) => {
  await node.machine(Notes).find('rights');
  while (argument === 'late-authorize') await null;
  return true;
};
export const performers = [[Notes, 'mail', (note) =>
  new Promise((resolve) => setTimeout(() => resolve(hang(note, 'late-performer') && console.log('sent', note))))]];`;

let folder: string;
let ports: number[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-hangs-'));
  ports = [];
  while (ports.length < 7) ports.push(await freePort());
  symlinkSync(
    fileURLToPath(new URL('../../../cli/node_modules', import.meta.url)),
    join(folder, 'node_modules'),
  );
  writeFileSync(join(folder, 'secret'), 'more than sixteen bytes of it');
  writeFileSync(join(folder, 'machines.mjs'), MACHINES);
  writeFileSync(join(folder, 'server.mjs'), SERVER);
});
afterEach(async () => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
});

const start = (id = 1, ids = [1], limitMs = 1500) =>
  new ServerProcess([...GAIOS, 'serve', join(folder, 'server.mjs')], {
    GAIOS_NODE_ID: `${id}`,
    GAIOS_NODES: ids.map((each) => `${each}=127.0.0.1:${ports[each]}`).join(),
    GAIOS_CLIENTS_ADDRESS: `127.0.0.1:${ports[3 + id]}`,
    GAIOS_DATA_DIR: join(folder, `${id}`),
    GAIOS_SECRET_FILE: join(folder, 'secret'),
    GAIOS_HANDLER_LIMIT_MS: `${limitMs}`,
  });
const serve = async (...given: Parameters<typeof start>) => {
  const server = start(...given);
  await server.prints('node runs');
  return server;
};
const url = (path, id) => `http://127.0.0.1:${ports[3 + id]}/machines/${path}?timeoutMs=30000`;
const call = (path, text, id = 1) => {
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${text}` };
  const sent = fetch(url(path, id), { method: 'POST', headers, body: JSON.stringify(text) });
  return sent.then((response) => response.text()).catch(() => 'down');
};
const watch = async (smId, id = 1) => {
  await call(`${smId}/add`, 'first', id);
  const stream = await fetch(url(`${smId}/all`, id));
  void call(`${smId}/add`, 'feed', id);
  return stream.text().catch(() => 'down');
};

test.each([
  ['schema', 'add', () => call('1/add', 'schema'), 'INVALID_ARGUMENT'],
  ['view', 'find', () => call('1/find', 'view'), 'MACHINE_QUERY_FAILED'],
  ['hook', 'authenticate', () => call('1/add', 'authenticate'), 'UNAUTHENTICATED'],
  ['hook', 'authorize', () => call('1/add', 'authorize'), 'FORBIDDEN'],
  ['performer', 'mail', () => call('1/add', 'performer'), '{'],
])('the %s %s ends one process by name, and the next one stops it', async (kind, name, provoke, answer) => {
  const first = await serve();
  await provoke();
  expect(await first.ended).toBe('SIGKILL');
  expect(first.err).toContain(`"kind":"${kind}","name":"${name}"`);
  const next = await serve();
  expect(await provoke()).toContain(answer);
  await next.prints('was stopped after 500 ms');
  expect(await call('1/find', 'harmless')).toContain('"result":true');
});

test('code that hangs after an await ends one process, and later ones refuse only that input', async () => {
  writeFileSync(join(folder, 'server.mjs'), ASYNC_SERVER);
  const provoke = async (text) => {
    const server = await serve(1, [1], 300);
    expect(await call('1/add', text)).not.toContain('error');
    expect(await server.ended).toBe('SIGKILL');
    expect(readFileSync(join(folder, '1/watchdog.json'), 'utf8')).not.toContain(text);
    return server.err;
  };
  // Earlier versions follow code only after a first hang.
  if (Number.parseInt(process.versions.node, 10) < 24) await provoke('late-schema');
  expect(await provoke('late-schema')).toContain('"kind":"schema","name":"add"');
  expect(await provoke('late-authorize')).toContain('"kind":"hook","name":"authorize"');
  expect(await provoke('late-authenticate')).toContain('"kind":"hook","name":"authenticate"');
  expect(await provoke('late-performer')).toContain('"kind":"performer","name":"mail"');
  const last = await serve();
  await last.prints('a performer is not run');
  expect(await call('1/add', 'late-schema')).toContain('INVALID_ARGUMENT');
  expect(await call('1/add', 'late-authorize')).toContain('FORBIDDEN');
  expect(await call('1/add', 'late-authenticate')).toContain('UNAUTHENTICATED');
  await call('1/add', 'late-but-harmless');
  await last.prints('sent late-but-harmless');
});

test('late work that hangs gets its view refused, and its command given up', async () => {
  const first = await serve(1, [1], 300);
  await call('1/peek', 'work');
  await first.ended;
  const second = await serve(1, [1], 300);
  expect(await call('1/peek', 'work')).toContain('TIME_LIMIT');
  await call('1/leave', 'work');
  await second.ended;
  expect(second.err).toMatch(/"lateWorkOf":.*"kind":"command","name":"leave"/);
  expect(await start(1, [1], 300).ended).toBe('SIGKILL');
  await start().prints('Notes.leave was given up');
});

test('a feed is stopped at once, and one that hangs in SQL is refused by the next process', async () => {
  const first = await serve();
  for (let watchers = 0; watchers < 3; watchers++) expect(await watch(1)).toContain('MACHINE_QUERY_FAILED');
  await watch(2);
  await first.ended;
  expect(first.err).toContain('"smId":2,"kind":"feed","name":"all"');
  const last = await serve();
  expect(await watch(2)).toContain('MACHINE_QUERY_FAILED');
  await last.prints('no time limit can stop it');
});

test('the other nodes survive the call that has ended one', async () => {
  const [first] = await Promise.all([1, 2, 3].map((id, _, ids) => serve(id, ids)));
  for (const id of [1, 2, 3]) while ((await call('1/add', 'harmless', id)).includes('error'));
  void call('1/add', 'schema');
  await Promise.race([first.ended, first.prints('was stopped').catch(() => {})]);
  await first.signal('SIGKILL');
  while ((await call('1/add', 'harmless', 2)).includes('error'));
  expect(await call('1/add', 'schema', 2)).toContain('TIME_LIMIT');
});
