/** Empty nodes with fixed `nodes` whose destination cannot be read. All on virtual time. */

import { afterEach, expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { ABORT_START } from '../../../node/src/internal.ts';
import { DESTINATION } from '../../src/backups/series.ts';
import { MemoryStore } from '../archive/memory-store.ts';

let cluster: TestCluster;
afterEach(() => cluster.close());

const fail = () => Promise.reject(new GaiosError('STORAGE_IO', 'the bucket is away'));

/** Starts a node on an empty disk, with the checks that a user's node makes. `list` answers for the destination. */
const bootEmpty = (nodeId: number, list: () => Promise<never[]>, more = {}) => {
  const series = { list, sweep: () => Promise.resolve() };
  const start = { outcome: 'pending' as unknown, reasons: [] as string[] };
  const log = (level, _message, facts) => void (level === 'warn' && start.reasons.push(facts.reason));
  cluster.loseDisk(nodeId);
  cluster
    .boot(nodeId, {
      bootstrap: true,
      ports: { trustsBootstrap: undefined },
      backups: { to: '/backups', [DESTINATION]: { store: new MemoryStore(), series, receive: fail } },
      logger: { log },
      ...more,
    })
    .then(
      () => (start.outcome = 'runs'),
      (error) => (start.outcome = error),
    );
  return start;
};

const startAndStop = async (nodeIds: number[], options = {}) => {
  cluster = await TestCluster.start(options);
  for (const nodeId of nodeIds) await cluster.stop(nodeId);
};

const gidOf = (nodeId: number) => cluster.node(nodeId).status().groups[0].gid;

test.each([
  ['fails', fail],
  ['is silent for long', () => new Promise((resolve) => cluster.clock.setTimer(30_000, resolve)).then(fail)],
])('a node with a new disk joins its peers at once if the destination %s', async (_, list) => {
  await startAndStop([3]);
  const start = bootEmpty(3, list);
  await cluster.advance(2_000);
  expect([start.outcome, gidOf(3)]).toEqual(['runs', gidOf(1)]);
});

test('a node with a new disk joins peers that return after minutes, while the destination is still away', async () => {
  await startAndStop([1, 2, 3]);
  const start = bootEmpty(3, fail);
  await cluster.advance(120_000);
  expect(start.outcome).toBe('pending');
  await cluster.complete(Promise.all([cluster.boot(1), cluster.boot(2)]));
  await cluster.advance(5_000);
  expect([start.outcome, gidOf(3)]).toEqual(['runs', gidOf(1)]);
});

test.each([[[1]], [[1, 2, 3]]])(
  'the empty nodes %j wait out a long outage, say why, and then bootstrap',
  async (nodeIds) => {
    await startAndStop(nodeIds, { voters: nodeIds.length });
    let isAway = true;
    const starts = nodeIds.map((nodeId) => bootEmpty(nodeId, () => (isAway ? fail() : Promise.resolve([]))));
    await cluster.advance(240_000);
    for (const start of starts)
      expect(start).toEqual({
        outcome: 'pending',
        reasons: [expect.stringMatching(/\/backups.*the bucket is away/)],
      });
    isAway = false;
    await cluster.advance(10_000);
    expect(starts.map(({ outcome }) => outcome)).toEqual(nodeIds.map(() => 'runs'));
    expect(gidOf(1)).not.toBe(0);
  },
);

test('a request to stop ends the wait', async () => {
  await startAndStop([1, 2, 3]);
  const stop = new AbortController();
  const start = bootEmpty(3, fail, { [ABORT_START]: stop.signal });
  await cluster.advance(10_000);
  stop.abort();
  await cluster.advance(2_000);
  expect(start.outcome).toBe(stop.signal.reason);
});
