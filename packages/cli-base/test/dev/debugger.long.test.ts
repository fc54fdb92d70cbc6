/** `gaios dev` and `gaios serve` under a debugger. */

import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { freeDevPort, freePort } from '../../../../test/support/ports.ts';
import { connect } from '../../../typed/client/src/index.ts';
import { until } from '@gaios/test-harness/sockets';
import { DebuggerClient } from './debugger-client.ts';
import { DevProject } from './dev-project.ts';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';

jest.setTimeout(120_000);

const MACHINES = `
export class Till extends StrictMachine {
  static smId = 1;
  state = { total: 0 };
  pay = this.command(unchecked<number>(), (cents) => {
    this.state.total += cents;
    return this.state.total; // break
  });
  times = this.view(unchecked<number>(), (factor) => {
    if (factor === 0) return 0;
    return this.state.total * factor; // break
  });
  spin = this.command(() => { for (;;); });
}
export class Notes extends StrictSqliteMachine {
  static smId = 2;
  migrations = ['CREATE TABLE notes (text TEXT) STRICT'];
  add = this.command(unchecked<string>(), (text) => {
    return this.database.run('INSERT INTO notes VALUES (?)', text).changes; // break
  });
  count = this.view(unchecked<string>(), (text) => {
    return this.database.value('SELECT count(*) FROM notes WHERE text = ?', text); // break
  });
}`;

let project: DevProject;
let client;

beforeEach(() => {
  project = new DevProject();
  project.module = 'server.mjs';
  project.write('machines.ts', MACHINES);
  project.write(
    'server.mjs',
    `export const machines = new URL('./machines.ts', import.meta.url);
export const start = (node) => node.whileMaster(0, () => console.log('ELECTED'));`,
  );
  project.write('preload.cjs', "if (require('worker_threads').isMainThread) require('inspector').open(0);");
});
afterEach(async () => {
  await client?.close();
  await project.process.signal('SIGTERM');
  rmSync(project.folder, { recursive: true, force: true });
});

const dev = async (flags: string[], env = {}) => {
  const args = ['dev', 'server.mjs', '--port', `${await freeDevPort()}`, '--data-dir', 'data'];
  project.process = new ServerProcess([GAIOS[0], ...flags, GAIOS[1], ...args], env, project.folder);
  await project.process.prints('GAIOS_SECRET_FILE');
  await client?.close();
  client = await connect(/ws:\S+/.exec(project.process.out)[0]);
};

const attach = async () => {
  const editor = await DebuggerClient.attach(project.process);
  const file = join(project.folder, 'machines.ts');
  for (const [line, text] of readFileSync(file, 'utf8').split('\n').entries())
    if (text.endsWith('// break')) await editor.setBreakpoint(pathToFileURL(file).href, line);
  return editor;
};

/** The value of the expression at the call's only stop, and the call's result. */
const stopOnce = async (editor: DebuggerClient, call: Promise<unknown>, expression: string, pauseMs = 0) => {
  const stop = editor.stops.length + 1;
  const resumed = editor.valueAt(stop, expression).then(async (value) => {
    await sleep(pauseMs);
    await editor.post('Debugger.resume');
    return value;
  });
  const both = await Promise.all([resumed, call]);
  expect(editor.stops).toHaveLength(stop);
  return both;
};

test('with --inspect, each call stops once, outlasts its timeout, and stops on the moved line after a reload', async () => {
  await dev([`--inspect=${await freePort()}`]);
  const [till, notes] = [client.machine(1), client.machine(2)];
  const editor = await attach();
  expect(await stopOnce(editor, till.pay(5), '[cents, structuredClone(this.state)]')).toEqual([
    [5, { total: 5 }],
    5,
  ]);
  expect(await stopOnce(editor, till.times(3), 'factor')).toEqual([3, 15]);
  // This call ends on the line before the breakpoint.
  expect(await till.times(0)).toBe(0);
  expect(await stopOnce(editor, notes.add('a'), 'text')).toEqual(['a', 1]);
  expect(await stopOnce(editor, notes.count('a'), 'text', 11_000)).toEqual(['a', 1]);
  // A view that was as slow would otherwise run in a reader.
  expect(await stopOnce(editor, notes.count('b'), 'text')).toEqual(['b', 0]);
  expect(project.process.out.match(/ELECTED/g)).toHaveLength(1);
  expect(project.process.out + project.process.err).not.toContain('was slow');

  await project.edit(`\n\n${MACHINES}`);
  expect(editor.stops).toHaveLength(5);
  expect(await stopOnce(await attach(), till.pay(2), 'cents')).toEqual([2, 7]);
  expect(new Set(project.process.err.match(/(?<=listening on ws:..)[^/]+/g)).size).toBe(1);
});

test('NODE_OPTIONS and a preload work too, and the data moves between three nodes and one', async () => {
  // Under `npm run`, npm itself has the port.
  const npm = createServer().listen(0, '127.0.0.1').unref();
  await once(npm, 'listening');
  await dev([], { NODE_OPTIONS: `--inspect=${npm.address().port}` });
  npm.close();
  await project.edit(`\n${MACHINES}`);
  const [first, ...later] = project.process.err.match(/(?<=listening on ws:..)[^/]+/g);
  expect(later).toEqual([first]);
  expect(await stopOnce(await attach(), client.machine(1).pay(1), 'cents')).toEqual([1, 1]);
  await client.close();
  expect(await project.process.signal('SIGINT')).toBe(0);

  await dev([]);
  expect(await client.machine(1).pay(2)).toBe(3);
  await client.close();
  await project.process.signal('SIGINT');

  await dev([], { NODE_OPTIONS: '--require ./preload.cjs' });
  await project.edit(MACHINES.replace('+= cents', '+= 10 * cents'));
  expect(await stopOnce(await attach(), client.machine(1).pay(4), 'cents')).toEqual([4, 43]);
});

test.each(['before', 'during'])(
  'the watchdog spares a process whose debugger came %s the handler',
  async (when) => {
    const address = `127.0.0.1:${await freePort()}`;
    const args = `serve server.mjs --node-id 1 --nodes 1=127.0.0.1:${await freePort()} --data-dir data --clients-address ${address} --clients-allow-anonymous --handler-limit-ms 2s`;
    const server = new ServerProcess(
      [GAIOS[0], '--inspect-port=0', GAIOS[1], ...args.split(' ')],
      {},
      project.folder,
    );
    project.process = server;
    const note = () => readFileSync(join(project.folder, 'data/watchdog.json'), 'utf8');
    const call = (name: string, body?: string) =>
      fetch(`http://${address}/machines/1/${name}`, { method: 'POST', body }).catch(() => {});
    try {
      await server.prints('node runs');
      await call('pay', '1');
      if (when === 'during') {
        void call('spin');
        await until('the note', () => note().includes('spin'));
      }
      void server.signal('SIGUSR1');
      const editor = await attach();
      void (when === 'during' ? editor.post('Debugger.pause') : call('pay', '0'));
      expect(await editor.valueAt(1, '1')).toBe(1);
      await sleep(3_000);
      await until('no handler is blamed', () => note() === '' || server.hasEnded);
      expect(server.hasEnded).toBe(false);
    } finally {
      await server.signal('SIGKILL');
    }
  },
);
