/** Users' code that hangs outside the log, in real processes (docs/typed/failures.md, "Other code that hangs"). */

import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { freePort } from '../../../../../test/support/ports.ts';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';

jest.setTimeout(120_000);

const HANG = `const hang = (text, where) => { while (text === where); return true; };`;
const MACHINES = `import { StrictMachine } from 'gaios';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { z } from '${createRequire(import.meta.url).resolve('zod')}';
${HANG}
const text = z.string().regex(/^(?!(a+)+$)/);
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
/** Each of the three functions blocks for longer than `handlerLimitMs` if it gets its own name. */
const SERVER = `import { Notes } from './machines.mjs';
const block = (text, where) => {
  if (text !== where) return true;
  for (const endMs = Date.now() + 1000; Date.now() < endMs; );
  console.log(where, 'has finished');
  return true;
};
export const machines = new URL('./machines.mjs', import.meta.url);
export const authenticate = ({ token }) => block(token, 'authenticate') && { subject: 'ann' };
export const authorize = ({ argument }) => block(argument, 'authorize');
export const performers = [[Notes, 'mail', (note) => block(note, 'performer')]];`;

let folder: string;
let ports: number[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-hangs-'));
  ports = [];
  while (ports.length < 7) ports.push(await freePort());
  symlinkSync(
    fileURLToPath(new URL('../../../../cli/node_modules', import.meta.url)),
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
  ['schema', 'add', () => call('1/add', `${'a'.repeat(60)}!`), 'INVALID_ARGUMENT'],
  ['view', 'find', () => call('1/find', 'view'), 'MACHINE_QUERY_FAILED'],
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

test('hooks and performers that block for longer than the limit run to their end', async () => {
  const server = await serve(1, [1], 500);
  for (const name of ['authenticate', 'authorize', 'performer']) {
    expect(await call('1/add', name)).not.toMatch(/error|down/);
    await server.prints(`${name} has finished`);
  }
  expect(await call('1/find', 'harmless')).toContain('"result":true');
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
