/** Request ids with more clients than the `ClientTable` holds. */

import { afterEach, expect, test } from '@jest/globals';
import { CLIENTS_MAX } from '@gaios/core';
import { NO_BYTES, SnapshotStateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { keepClusterVersion } from '../../../../verify/src/harness/last-release.ts';
import { silenceClients } from '../../../../verify/src/request-ids/probes.ts';
import { SILENT_CLIENTS_MAX } from '../../src/request-ids/request-table.ts';

const MINUTE_MS = 60_000;

class Count extends SnapshotStateMachine {
  smId = 1;
  count = 0;
  execute() {
    return `result ${++this.count}`;
  }
  beginSnapshot() {
    return { bytes: [Uint8Array.of(this.count)], abort() {} };
  }
  async loadSnapshot(_, pieces) {
    for await (const piece of pieces) this.count = piece[0];
  }
}

const OPTIONS = {
  stateMachines: () => [new Count()],
  node: { tuning: { holdLogCount: 0, cleanSettleMs: 0, checkpointKeep: 1 } },
};

let cluster: TestCluster;
afterEach(() => cluster.close());

const call = (clientId: string, number = 1, nodeId = 1) =>
  cluster.complete(cluster.node(nodeId).propose(0, NO_BYTES, 1, { requestId: { clientId, number } })).then(
    ({ result }) => result,
    ({ code, outcome }) => `${code}, ${outcome}`,
  );
const groupOf = (nodeId: number) => cluster.node(nodeId).status().groups[0];

test('a node that loads a checkpoint knows the silent clients, until a purge erases their results', async () => {
  cluster = await TestCluster.start(OPTIONS);
  await call('first');
  await cluster.stop(3);
  await silenceClients(cluster);
  for (const nodeId of [1, 2]) await cluster.complete(cluster.node(nodeId).checkpoint(0));
  await cluster.complete(cluster.boot(3));
  expect([await call('first', 1, 3), await call('first', 2, 3)]).toEqual(['result 1', 'result 2']);
  await silenceClients(cluster, 'later');
  await cluster.complete(cluster.node(1).purge(), 10 * MINUTE_MS);
  await cluster.complete(cluster.restart(2));
  for (const nodeId of [1, 2, 3]) expect(await call('first', 1, nodeId)).toBe('RESULT_LOST, executed');
  expect([1, 2, 3].flatMap((nodeId) => groupOf(nodeId).forks ?? [])).toEqual([]);
}, 120_000);

test('entries of cluster version 1 keep the rule of their time', async () => {
  cluster = new TestCluster(OPTIONS);
  const upgrade = keepClusterVersion(1);
  await cluster.startAll();
  await call('first');
  await silenceClients(cluster);
  expect([await call('first'), await call('first'), groupOf(1).clusterVersion]).toEqual([
    'result 2',
    'result 2',
    1,
  ]);
  upgrade();
  await cluster.until('the upgrade', () => groupOf(1).clusterVersion === 3);
  await silenceClients(cluster, 'later');
  // It executes the whole log again.
  await cluster.complete(cluster.restart(2));
  expect([await call('first', 1, 2), await call('second', 1, 2)]).toEqual(['result 2', 'result 3']);
}, 120_000);

test('with a million silent clients, a group refuses new ones until the hour is over, and then is idle again', async () => {
  cluster = await TestCluster.start({ ...OPTIONS, voters: 1 });
  await call('first');
  for (let round = 0; round < SILENT_CLIENTS_MAX / CLIENTS_MAX; round++)
    await silenceClients(cluster, `${round}`);
  for (let client = 1; client < CLIENTS_MAX; client += 1000) {
    const length = Math.min(1000, CLIENTS_MAX - client);
    const requestOf = (at: number) => ({ requestId: { clientId: `last ${client + at}`, number: 1 } });
    await cluster.complete(
      Promise.all(Array.from({ length }, (_, at) => cluster.node(1).propose(0, NO_BYTES, 0, requestOf(at)))),
    );
  }
  const FULL = 'REQUEST_IDS_FULL, not-executed';
  expect([await call('new'), await call('first'), await call('0 0', 2)]).toEqual([
    FULL,
    'result 1',
    'result 2',
  ]);
  await cluster.complete(cluster.node(1).checkpoint(0));
  await cluster.complete(cluster.restart(1));
  await cluster.advance(58 * MINUTE_MS);
  expect([await call('new'), await call('first')]).toEqual([FULL, 'result 1']);
  await cluster.advance(4 * MINUTE_MS);
  expect(await call('new')).toBe('result 3');
  await cluster.advance(70 * MINUTE_MS);
  const { chosenUpTo } = groupOf(1);
  await cluster.advance(10 * MINUTE_MS);
  expect([groupOf(1).chosenUpTo, await call('new')]).toEqual([chosenUpTo, 'result 3']);
}, 600_000);
