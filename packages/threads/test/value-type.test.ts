/** A value is a Buffer, on a thread and elsewhere. Entries of older cluster versions keep the type that they had. */

import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { keepClusterVersion, speakAsLastRelease } from '../../../verify/src/harness/last-release.ts';
import { packBatch, unpackBatch } from '../src/messages.ts';
import { Types } from './type-machine.ts';

const module = new URL('type-machine.ts', import.meta.url);

test.each([
  ['of `threads`', { threads: { module } }, 'Buffer'],
  ['of `stateMachines`', { stateMachines: () => [new Types()] }, 'Uint8Array'],
])('a machine %s gets one type after the upgrade, and replays as before', async (_, options, old) => {
  const cluster = new TestCluster(options);
  let isOld = true;
  speakAsLastRelease(cluster.network, (nodeId) => isOld && nodeId === 3);
  const upgrade = keepClusterVersion(1);
  await cluster.startAll();
  await cluster.complete(cluster.node(1).propose(0, Buffer.from('oldest'), 1));
  upgrade();
  await cluster.advance(10_000);
  await cluster.complete(cluster.node(1).propose(0, Buffer.from('old'), 1));
  isOld = false;
  await cluster.restart(3);
  await cluster.advance(10_000);
  await cluster.complete(cluster.node(1).stateMachine(1, { groupIdx: 0 }).propose(Buffer.from('new')));
  await cluster.restart(2);
  for (const node of cluster.nodes)
    expect((await cluster.complete(node.read(0, 1))).result).toEqual([old, 'Uint8Array', 'Buffer']);
  await cluster.close();
});

test('each value of a batch crosses with its type', () => {
  const values = [Buffer.from('old'), Uint8Array.of(1, 2)];
  const contexts = values.map((_, batchIndex) => ({ groupIdx: 0, instanceId: 1, batchIndex, nowMs: 0 }));
  expect(unpackBatch(packBatch(values, contexts, new Map()), 0, 1).values).toStrictEqual(values);
});

test('a machine on a thread learns which operations are of an old cluster version', () => {
  const at = { groupIdx: 0, instanceId: 1, batchIndex: 0, nowMs: 1, version: 1 };
  const contexts = [{ ...at, clusterVersion: 1 }, { ...at, clusterVersion: 2, slot: 5 }, at];
  const packed = packBatch([Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3)], contexts, new Map());
  expect(unpackBatch(packed, 0, 1).contexts).toEqual(contexts);
});
