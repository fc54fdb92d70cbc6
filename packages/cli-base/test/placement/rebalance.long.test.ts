/** docs/membership.md with six real processes, each of which keeps calling all 24 groups through `node.machine`. */

import { fork, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { freePort } from '../../../../test/support/ports.ts';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

const NODE_IDS = [1, 2, 3, 4, 5, 6];
const GROUPS = 24;
const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

const directory = mkdtempSync(join(tmpdir(), 'gaios-rebalance-'));
const children: ChildProcess[] = [];
const env = { GAIOS_ADMIN: '', GAIOS_SECRET_FILE: join(directory, 'secret') };

afterAll(async () => {
  const running = children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
  for (const child of running) child.kill('SIGKILL');
  await Promise.all(running.map((child) => once(child, 'exit')));
  rmSync(directory, { recursive: true, force: true });
});

const answerOf = async (child: ChildProcess) => (await once(child, 'message'))[0].answer;

const tell = (nodes: readonly ChildProcess[], order: string) => {
  for (const child of nodes) child.send(order);
  return Promise.all(nodes.map((child) => answerOf(child)));
};

const run = async (...args: (string | number)[]): Promise<string> => {
  const { code, out, err } = await gaios(args, { env });
  if (code !== 0) throw new Error(`gaios ${args.join(' ')}: ${err}${out}`);
  return out;
};

/** Sends the signal when the command has moved its first group, and others are under way. */
const interrupt = async (signal: NodeJS.Signals, ...args: string[]): Promise<unknown> => {
  const child = spawn(process.execPath, [pathOf('../../../cli/dist/main.js'), ...args], { env });
  children.push(child);
  let err = '';
  child.stderr.on('data', (data) => {
    err += data;
    if (err.includes('[1/') && !child.killed) child.kill(signal);
  });
  const [code, by] = await once(child, 'close');
  return { code, by, last: err.trimEnd().split('\n').at(-1) };
};

test('six nodes are rebalanced and one is drained, under load and with interruptions', async () => {
  writeFileSync(env.GAIOS_SECRET_FILE, SECRET);
  const addresses: string[] = [];
  for (const _ of NODE_IDS) addresses.push(`127.0.0.1:${await freePort()}`);
  const initialVoters = [1, 2, 3].map((nodeId) => ({ nodeId, address: addresses[nodeId - 1] }));
  const nodes = NODE_IDS.map((nodeId) => {
    const own = nodeId > 3 ? [{ nodeId, address: addresses[nodeId - 1], role: 'learner' }] : [];
    const options = {
      nodeId,
      nodes: [...initialVoters, ...own],
      zone: 'abc'[(nodeId - 1) % 3],
      groupCount: GROUPS,
      dataDir: join(directory, `node-${nodeId}`),
      secret: SECRET,
      adminAddress: '127.0.0.1:0',
      synchronous: 'off',
      balanceMasters: true,
      timeoutMs: 60_000,
    };
    return fork(pathOf('placement-node.mjs'), [JSON.stringify(options)], { execArgv: [] });
  });
  children.push(...nodes);
  const admins = await Promise.all(nodes.map(answerOf));
  env.GAIOS_ADMIN = admins.join(',');
  await run('ready', '--wait', 60, '--admin', admins[0]);
  for (const id of [4, 5, 6]) await run('member', 'add-learner', id, addresses[id - 1], '--group', 0);
  await tell(nodes, 'write');

  const even = [
    'node  zone  replicas  masters',
    ...NODE_IDS.map((id) => `   ${id}  ${'abc'[(id - 1) % 3]}           12        4`),
    '',
  ].join('\n');
  const plan = await run('rebalance', '--replicas', 3, '--plan');
  expect(plan).toContain('replicas to add: 36, to remove: 36;');
  expect(plan).toContain(even);
  expect(await interrupt('SIGKILL', 'rebalance', '--replicas', '3')).toMatchObject({ by: 'SIGKILL' });
  expect(await interrupt('SIGINT', 'rebalance', '--replicas', '3')).toMatchObject({
    code: 130,
    last: expect.stringContaining('run the command again'),
  });
  expect(await run('rebalance', '--replicas', 3, '--concurrency', 8)).toBe(even);
  await run('ready', '--wait', 60);
  // Twelve each, and the three nodes that do not vote in group 0 follow it.
  const running = (await tell(nodes, 'groups')).map(({ length }) => length);
  expect(running.toSorted((a, b) => a - b)).toEqual([12, 12, 12, 13, 13, 13]);

  // Node 3 is the only other one of its zone, so it takes back the groups that it has left.
  const drained = JSON.parse(await run('drain', 6, '--json', '--concurrency', 8));
  expect(drained.nodes.map(({ replicas }) => replicas)).toEqual([12, 12, 24, 12, 12, 0]);
  expect(drained.nodes[5].masters).toBe(0);
  expect((await tell(nodes, 'groups'))[5]).toEqual([0]);
  expect(await run('drain', 6, '--plan')).toContain('nothing to move');

  const ends = await tell(nodes, 'stop');
  expect(ends.flatMap(({ failures }) => failures)).toEqual([]);
  expect(Math.min(...ends.flatMap(({ acknowledged }) => acknowledged))).toBeGreaterThan(0);
  const expected = Array.from({ length: GROUPS }, (_, groupIdx) =>
    Object.fromEntries(NODE_IDS.map((id) => [id, ends[id - 1].acknowledged[groupIdx]])),
  );
  for (const lasts of await tell(nodes, 'read')) expect(lasts).toEqual(expected);
  await run('member', 'remove', 6);
  expect(JSON.parse(await run('rebalance', '--replicas', 3, '--plan', '--json')).nodes).toHaveLength(5);
}, 300_000);
