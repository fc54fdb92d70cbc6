/** The store in a cluster that manages itself. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Shard } from '../src/store.ts';
import { encode } from '../src/v2/operations.ts';
import { Shard as Shard2 } from '../src/v2/store.ts';

const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const machinesOf = (Class) => (groupIdx, nodeId) => [
  new Class({ directory: join(root, `${nodeId}-${groupIdx}`) }),
];

test('it goes to five nodes and back, and through a rollout of its second version', async () => {
  const node = { placement: 'spread', tuning: { heartbeatIntervalMs: 300 } } as const;
  const cluster = await TestCluster.start({
    discover: true,
    groupCount: 8,
    stateMachines: machinesOf(Shard),
    node,
  });
  const keys = ['red', 'green', 'blue', 'grün'];
  const shardOf = (key) => cluster.nodes.at(-1).stateMachine(1, { key });
  const write = (fields, options = {}) =>
    cluster.complete(
      Promise.all(keys.map((key) => shardOf(key).propose(encode({ key, ...fields }), options))),
    );
  await write({ value: 'three' });
  await cluster.scale(5);
  await cluster.advance(10_000);
  await write({ value: 'five' });
  await cluster.scale(3);
  await cluster.rollOut({ stateMachines: machinesOf(Shard2) });
  await write({ value: '!', append: true }, { minVersion: 2 });
  for (const key of keys)
    expect(await cluster.complete(shardOf(key).read(key))).toEqual({ version: 3, value: 'five!' });
  await cluster.close();
}, 300_000);
