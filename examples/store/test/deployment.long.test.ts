/** Deploys the second version of the built example node by node, under load, with a kill and a node that returns with the old code. */

import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, expect, test } from '@jest/globals';
import { connect, type CallError } from '@gaios/client';
import { freePorts } from '../../../test/support/ports.ts';
import { SHARD } from '../src/calls.ts';
import { encode } from '../src/v2/operations.ts';

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const [GAIOS, CLIENT] = ['../../../packages/cli/dist/main.js', '../dist/client.js'].map(pathOf);
const [OLD, NEW] = ['../dist/server.js', '../dist/v2/server.js'].map(pathOf);
const root = mkdtempSync(join(tmpdir(), 'gaios-store-'));
const basePort = await freePorts(9);
const [peers, admins, ports] = [0, 3, 6].map((first) =>
  [0, 1, 2].map((at) => `127.0.0.1:${basePort + first + at}`),
);
const { PATH, NODE_COMPILE_CACHE } = process.env;
const env = { PATH, NODE_COMPILE_CACHE, GAIOS_SECRET_FILE: join(root, 'secret') };
const [token, tokenFile] = [randomBytes(16).toString('hex'), join(root, 'token')];
writeFileSync(tokenFile, token, { mode: 0o600 });
writeFileSync(env.GAIOS_SECRET_FILE, randomBytes(16).toString('hex'), { mode: 0o600 });

const run = async (...args: string[]) => {
  const all = { ...env, GAIOS_ADMIN: admins.join(), GAIOS_CLIENTS: ports.join(), GAIOS_TOKEN: token };
  return (await promisify(execFile)(process.execPath, args, { env: all, timeout: 120_000 })).stdout;
};

const serve = (nodeId: number, module: string) => {
  const flags = {
    'node-id': nodeId,
    nodes: peers.map((address, at) => `${at + 1}=${address}`).join(),
    'data-dir': join(root, `${nodeId}`),
    'admin-address': admins[nodeId - 1],
    'clients-token-file': tokenFile,
    'clients-address': ports[nodeId - 1],
  };
  const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  const child = spawn(process.execPath, [GAIOS, 'serve', module, ...args], { env });
  const closed = once(child, 'close');
  const node = { log: '', stop: (signal: NodeJS.Signals) => (child.kill(signal), closed) };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (node.log += text));
  return node;
};

const nodes = new Map<number, ReturnType<typeof serve>>();
const writing = new AbortController();
afterAll(async () => {
  writing.abort();
  await Promise.all([...nodes.values()].map((node) => node.stop('SIGKILL')));
  rmSync(root, { recursive: true, force: true });
});

const restart = async (nodeId: number, module: string, signal: NodeJS.Signals = 'SIGTERM') => {
  await nodes.get(nodeId)!.stop(signal);
  nodes.set(nodeId, serve(nodeId, module));
};
const ready = () =>
  run(GAIOS, 'ready', '--wait', '100').catch(({ stdout, stderr }) => {
    throw new Error(
      [stdout, stderr, ...Array.from(nodes.values(), ({ log }) => log.slice(-1_500))].join('\n'),
    );
  });

test('the replicas stay equal, and no append is lost or taken for a put', async () => {
  for (const nodeId of [1, 2, 3]) nodes.set(nodeId, serve(nodeId, OLD));
  await ready();
  const client = await connect(ports, { token, timeoutMs: 120_000 });
  await expect(client.stateMachine(SHARD, { key: 'a' }).propose(Uint8Array.of(0xff))).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining('it is no Operation'),
  });

  // Each writer appends to a key of its own. It also sends the new field to another key without naming the version.
  const counts = Array.from({ length: 8 }, () => ({ refused: 0, appended: 0 }));
  const append = (key: string, minVersion: number) =>
    client
      .stateMachine(SHARD, { key })
      .propose(encode({ key, value: 'x', append: true }), { minVersion })
      .then(
        () => 'appended' as const,
        (error: CallError) => {
          // The outcome is `unknown` if an earlier attempt was at a node that has stopped. The read below decides.
          if (error.code === 'NOT_DEPLOYED') return 'refused' as const;
          // All replicas that had the result may have been restarted.
          if (error.code === 'RESULT_LOST' && error.outcome === 'executed') return 'appended' as const;
          throw error;
        },
      );
  const write = async (count: (typeof counts)[number], number: number) => {
    const key = `careful-${number}`;
    for (; !writing.signal.aborted; await sleep(500)) {
      await append(`careless-${number}`, 1);
      count[await append(key, 2)]++;
      const { value = '' } = await client.stateMachine(SHARD, { key }).read(key);
      expect(value).toBe('x'.repeat(count.appended));
    }
  };
  const until = async (condition: () => boolean) => {
    while (!condition() && !writing.signal.aborted) await sleep(100);
  };
  const each = (end: 'refused' | 'appended') => {
    const before = counts.map((count) => count[end]);
    return until(() => counts.every((count, at) => count[end] > before[at]));
  };

  const deploy = async () => {
    for (const [nodeId, signal] of [
      [1, 'SIGTERM'],
      [2, 'SIGKILL'],
    ] as const) {
      await restart(nodeId, NEW, signal);
      await ready();
      await each('refused');
    }
    expect(counts.filter(({ appended }) => appended > 0)).toEqual([]);
    await expect(run(CLIENT, 'append', 'color', 'red')).rejects.toThrow(
      /NOT_DEPLOYED: .*node 3 has version 1/,
    );
    await restart(3, NEW);
    await ready();
    await each('appended');

    await restart(1, OLD);
    await until(() => nodes.get(1)!.log.includes('but this code has only version 1'));
    await each('appended');
    await restart(1, NEW);
    await ready();
    await each('appended');
  };
  await Promise.all([...counts.map(write), deploy().finally(() => writing.abort())]);
  await client.close();

  const { checkpoints } = JSON.parse(await run(GAIOS, 'checkpoint', 'create', '--json'));
  expect(checkpoints).toMatchObject(Array.from({ length: 8 }, () => ({ different: [], notCompared: [] })));
  await run(GAIOS, 'backup', '--to', join(root, 'backup'));
  await Promise.all([...nodes.values()].map((node) => node.stop('SIGTERM')));
  const replay = (module: string, ...more: string[]) =>
    run(GAIOS, 'log', 'replay', module, join(root, '3'), ...more);
  expect(await replay(NEW, '--against', NEW, '--group', '0')).toMatch(
    /^No difference[^]*Both modules import the same class Shard/,
  );
  await expect(replay(OLD, '--print', 'query("a")')).rejects.toThrow(
    'version 2 of state machine 1 is in force',
  );

  // A cluster that is made from a backup has the version in force, too.
  await run(
    GAIOS,
    'checkpoint',
    'import',
    '--as',
    'production',
    join(root, 'backup'),
    '--node',
    `1=${peers[0]}`,
    '--out',
    join(root, 'new'),
  );
  const [restored] = readdirSync(join(root, 'new'), { withFileTypes: true }).filter((entry) =>
    entry.isDirectory(),
  );
  await expect(
    run(GAIOS, 'log', 'replay', OLD, join(root, 'new', restored.name), '--group', '5'),
  ).rejects.toThrow('version 2 of state machine 1 is in force');
}, 600_000);
