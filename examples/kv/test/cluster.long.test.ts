/** The command `cluster`, which `npm start` runs. */

import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, expect, test } from '@jest/globals';

import { gaios } from '@gaios/test-harness/command';
import { freePorts } from '../../../test/support/ports.ts';
import { until } from './support/cluster.ts';
import { MAIN } from './support/main.ts';
import { TestProcess, type Exit } from './support/process.ts';
import { RawClient } from './support/raw-client.ts';

const LONG_MS = 120_000;

let directory: string;
let firstPort: number;
let running: TestProcess | undefined;
/** By default, the bundle. */
let program: { main?: string };

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'gaios-kv-cluster-'));
  firstPort = await freePorts(12);
  program = {};
});

afterEach(async () => {
  if (running?.running === true) await running.end(25_000);
  rmSync(directory, { recursive: true, force: true });
}, LONG_MS);

const create = (...flags: string[]): TestProcess => {
  const ports = ['--resp-port', firstPort, '--admin-port', firstPort + 3, '--peer-port', firstPort + 6];
  return new TestProcess(['cluster', '--data-dir', directory, ...ports, ...flags], program);
};

const launch = (...flags: string[]): TestProcess => {
  running = create(...flags);
  return running;
};

const start = async (...flags: string[]): Promise<TestProcess> => {
  const started = launch(...flags);
  await until('three nodes serve', () => {
    if (!started.running) throw new Error(`the cluster has ended: ${started.stderr}`);
    return Promise.resolve(started.stdout.includes('Three nodes are serving'));
  });
  return started;
};

const stop = async (started: TestProcess, signal: NodeJS.Signals): Promise<Exit> => {
  const from = performance.now();
  started.signal(signal);
  const exit = await started.exited;
  expect(performance.now() - from).toBeLessThan(20_000);
  return exit;
};

const ask = async (nodeId: number, command: string): Promise<string> => {
  const client = await RawClient.open(firstPort + nodeId - 1);
  const reply = await client.line(command);
  client.close();
  return reply;
};

test(
  'a second start keeps the data, and --fresh deletes it',
  async () => {
    const first = await start();
    expect(first.stdout).toContain(`redis-cli -p ${firstPort}`);
    const [, consoleUrl = ''] = /^ {2}(\S+) +the console/m.exec(first.stdout) ?? [];
    expect(await (await fetch(consoleUrl)).text()).toContain('<title>Gaios</title>');
    const [, credentials] = /^ {2}gaios status (.*)/m.exec(first.stdout);
    expect(await gaios(['checkpoint', 'create', 0, ...credentials.split(' ')])).toMatchObject({ code: 0 });
    expect(await ask(1, 'INCR starts')).toBe(':1');
    expect(await ask(3, 'INCR starts')).toBe(':2');
    expect(await stop(first, 'SIGINT')).toEqual({ code: 0, signal: null });
    await expect(RawClient.open(firstPort)).rejects.toThrow('ECONNREFUSED');
    const second = await start();
    expect(await ask(2, 'INCR starts')).toBe(':3');
    expect(await stop(second, 'SIGTERM')).toEqual({ code: 0, signal: null });
    const third = await start('--fresh');
    expect(await ask(2, 'INCR starts')).toBe(':1');
    expect(await stop(third, 'SIGINT')).toEqual({ code: 0, signal: null });
  },
  LONG_MS,
);

test(
  'a node that dies is reported and not restarted, and the others continue to serve',
  async () => {
    const started = await start();
    const response = await fetch(`http://127.0.0.1:${firstPort + 3}/metrics`);
    expect(response.ok).toBe(true);
    const client = await RawClient.open(firstPort);
    client.send('INFO server\r\n');
    await client.contains('process_id');
    const pid = Number(/process_id:(\d+)/.exec(client.received)?.[1]);
    process.kill(pid, 'SIGKILL');
    await client.end();
    client.close();
    await until('the dead node is reported', () =>
      Promise.resolve(started.stdout.includes('node 1 was ended by SIGKILL')),
    );
    await until('the others serve', async () => (await ask(2, 'SET k v')) === '+OK');
    await expect(RawClient.open(firstPort)).rejects.toThrow('ECONNREFUSED');
    expect(await stop(started, 'SIGINT')).toEqual({ code: 0, signal: null });
  },
  LONG_MS,
);

test(
  'it creates a secret, and opens the admin ports that --control-port names',
  async () => {
    program = { main: MAIN };
    const started = await start('--control-port', String(firstPort + 9));
    const secret = join(directory, 'secret');
    expect(statSync(secret).mode & 0o777).toBe(0o600);
    expect(started.stdout).toContain(`--admin 127.0.0.1:${firstPort + 9} --secret-file ${secret}`);
    const response = await fetch(`http://127.0.0.1:${firstPort + 11}/membership?group=0`);
    expect(await response.json()).toMatchObject({ nodeId: 3, groups: [{ groupIdx: 0 }] });
    await stop(started, 'SIGTERM');
  },
  LONG_MS,
);

test(
  'the nodes stop when the parent process is killed',
  async () => {
    const started = await start();
    started.signal('SIGKILL');
    const closed = await until('all ports are closed', async () => {
      const open = await Promise.allSettled(
        [1, 2, 3].map((nodeId) => RawClient.open(firstPort + nodeId - 1)),
      );
      for (const each of open) if (each.status === 'fulfilled') each.value.close();
      return open.every(({ status }) => status === 'rejected');
    });
    expect(closed).toBe(true);
  },
  LONG_MS,
);

test(
  'the error for a busy port is one line, no node keeps running, and no data is deleted',
  async () => {
    const first = await start();
    expect(await ask(1, 'SET kept yes')).toBe('+OK');
    const again = create('--fresh');
    expect(await again.exited).toEqual({ code: 1, signal: null });
    expect(again.stderr).toBe(`error: RESP port ${firstPort} on 127.0.0.1 is already in use\n`);
    expect(await ask(2, 'STRLEN kept')).toBe(':3');
    await stop(first, 'SIGTERM');
    const blocker = createServer();
    await new Promise<void>((resolve) => {
      blocker.listen(firstPort + 8, '127.0.0.1', () => resolve());
    });
    const blocked = launch();
    expect(await blocked.exited).toEqual({ code: 1, signal: null });
    expect(blocked.stderr).toBe(`error: peer port ${firstPort + 8} on 127.0.0.1 is already in use\n`);
    blocker.close();
  },
  LONG_MS,
);
