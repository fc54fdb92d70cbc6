/** Machines on threads are compared, stopped and tried as others are. */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { freePorts } from '../../../test/support/ports.ts';
import { Node } from '../../node/src/engine.ts';

const [PAYMENTS, ACCOUNT, AUDITED, UNHASHED] = [1, 2, 3, 4];
const module = new URL('accounts.ts', import.meta.url);
const running = new Map<number, Node>();
afterEach(async () => {
  await Promise.all([...running.values()].map((node) => node.close()));
  running.clear();
});

const clusterOf = async (count: number, compareIntervalMs: number) => {
  const port = await freePorts(count);
  const nodes = Array.from({ length: count }, (_, at) => ({
    nodeId: at + 1,
    address: `127.0.0.1:${port + at}`,
  }));
  return async (nodeId: number, options: object) => {
    await running.get(nodeId)?.close();
    const node = await Node.run({
      nodeId,
      nodes,
      secret: 'a secret of the test, which is long enough',
      dataDir: join(directory, `${nodeId}`),
      timeoutMs: 60_000,
      threads: { module, count: 1, options },
      logger: { log() {} },
      // A busy computer must not make a hash count as slow.
      tuning: { compareIntervalMs, electionTimeoutMs: 8_000 },
    });
    return running.set(nodeId, node).get(nodeId)!;
  };
};

const balanceOf = (node: Node, smId: number) =>
  node.read(0, smId).then(
    ({ result }) => result,
    ({ code }) => code,
  );

test.each([
  ['a hash', ACCOUNT, 100, false],
  ['its results and its snapshot', UNHASHED, 100, false],
  ['the rows of a database', PAYMENTS, 100, false],
  ['rows that its own hash does not show', AUDITED, 100, false],
  ['the rows in a checkpoint', PAYMENTS, 3_600_000, true],
])(
  'a replica that differs in %s loads the state of the others',
  async (_, smId, compareIntervalMs, makesCheckpoint) => {
    const start = await clusterOf(3, compareIntervalMs);
    const [first, , third] = await Promise.all([1, 1, 25].map((fee, at) => start(at + 1, { fee })));
    const installed = new Promise((resolve) => third.once('checkpointInstalled', resolve));
    await third.propose(0, Uint8Array.of(1), smId);
    if (makesCheckpoint) await first.checkpoint(0);
    await installed;
    while ((await balanceOf(third, smId)) === 'GROUP_STALLED') await sleep(50);
    expect(await balanceOf(third, smId)).toBe(99);
  },
  180_000,
);

test('a database with equal rows passes its startup check, whatever its own hash says', async () => {
  const start = await clusterOf(3, 5_000);
  const [first] = await Promise.all([1, 2, 3].map((nodeId) => start(nodeId, { fee: 1 })));
  await first.propose(0, Uint8Array.of(1), AUDITED);
  await running.get(3)!.readBarrier(0);
  const third = await start(3, { fee: 1, statistics: 'newer' });
  const forks = () => third.status().groups[0].forks ?? [];
  while (!third.readiness().ready && forks().length === 0) await sleep(50);
  expect(forks()).toEqual([]);
  expect(await balanceOf(third, AUDITED)).toBe(99);
}, 180_000);

test('a single node whose replay differs from its log does not serve', async () => {
  const start = await clusterOf(1, 50);
  const node = await start(1, { fee: 1 });
  const { instanceId } = await node.propose(0, Uint8Array.of(1), ACCOUNT);
  // A round of results and a round of states take two values each, and the first hash takes one.
  while (node.status().groups[0].executedUpTo < instanceId + 5) await sleep(50);
  expect(await balanceOf(await start(1, { fee: 5 }), ACCOUNT)).toBe('GROUP_STALLED');
  expect(await balanceOf(await start(1, { fee: 1 }), ACCOUNT)).toBe(99);
}, 180_000);

test('a node whose code cannot load its own snapshot keeps its log', async () => {
  const start = await clusterOf(1, 5_000);
  await (await start(1, { fee: 1 })).propose(0, Uint8Array.of(1), ACCOUNT);
  await expect((await start(1, { fee: 1, loses: 1 })).checkpoint(0)).rejects.toThrow('another stateHash');
  expect(await balanceOf(await start(1, { fee: 1, loses: 1 }), ACCOUNT)).toBe(99);
  await (await start(1, { fee: 1 })).checkpoint(0);
  expect(await balanceOf(await start(1, { fee: 1 }), ACCOUNT)).toBe(99);
}, 180_000);
