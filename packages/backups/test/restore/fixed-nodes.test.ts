/** Empty nodes with fixed `nodes` beside the backups of their cluster. All on real folders. */

import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { newFolder } from '@gaios/test-harness/log-folders';
import { Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { Node } from '../../../node/src/index.ts';

jest.setTimeout(60_000);

let to: string;
let nodes: Awaited<ReturnType<typeof localAddresses>>;
beforeEach(() => void (to = join(newFolder(), 'backups')));
afterEach(closeAll);

const run = async (nodeId: number, more = {}) => {
  const node = await Node.run({
    nodeId,
    nodes,
    dataDir: newFolder(),
    groupCount: 2,
    secret: 'the secret of this cluster',
    synchronous: 'off',
    tuning: { silentAfterMs: 1_000 },
    logger: { log: () => {} },
    stateMachines: () => [new Shards()],
    backups: { to },
    ...more,
  });
  closesLater(() => node.close());
  return node;
};

const write = (node: Node, timeoutMs = 30_000) => node.propose(0, valueOf('key', 1), SHARDS, { timeoutMs });

/** Starts a cluster, and waits for its first backup. */
const live = async (nodeIds: number[], more = {}) => {
  nodes = await localAddresses(nodeIds);
  const started = await Promise.all(nodeIds.map((nodeId) => run(nodeId, more)));
  await write(started[0]);
  await until('a backup', () => started.some((node) => node.status().backups.last !== undefined));
  return started;
};

const unreadable = () => {
  const file = join(newFolder(), 'file');
  writeFileSync(file, '');
  return { backups: { to: file } };
};

test('a single node refuses to start beside its backups, and waits for a destination that cannot be read', async () => {
  await (await live([1]))[0].close();
  await expect(run(1)).rejects.toMatchObject({ code: 'BACKUPS_EXIST', facts: { to } });
  await expect(run(1, { bootstrap: true })).rejects.toMatchObject({ code: 'BACKUPS_EXIST' });
  const away = unreadable();
  const [{ address: adminAddress }] = await localAddresses([1]);
  const starting = run(1, { ...away, adminAddress });
  const ready = () => fetch(`http://${adminAddress}/ready`).then((answer) => answer.text(), String);
  while (!(await ready()).includes(`${away.backups.to} may have the backups`)) await sleep(50);
  rmSync(away.backups.to);
  expect((await write(await starting)).result).toBe(1);
  expect(await ready()).not.toContain('has not joined');
});

test('a node with a new disk joins, also without the destination, but empty nodes alone serve nothing', async () => {
  const [first, second, third] = await live([1, 2, 3]);
  await third.close();
  for (const more of [{}, unreadable()]) {
    const replaced = await run(3, more);
    await until('the node has the log', () => replaced.status().groups[0].executedUpTo > 2);
    expect(replaced.status().notices.join()).not.toContain('bootstraps no cluster');
    await replaced.close();
  }
  await Promise.all([first.close(), second.close()]);

  const before = readdirSync(to);
  const empty = await Promise.all([1, 2, 3].map((nodeId) => run(nodeId)));
  await expect(write(empty[0], 1_500)).rejects.toBeDefined();
  for (const node of empty) {
    expect(node.status().notices.join()).toContain(`${to} has the backups of a cluster that exists`);
    expect(node.readiness().reasons[0].text).toContain(`${to} has the backups`);
    expect(node.status().groups.map(({ chosenUpTo }) => chosenUpTo)).toEqual([0, 0]);
  }
  expect(readdirSync(to)).toEqual(before);
});
