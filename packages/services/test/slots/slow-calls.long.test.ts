/** A slow call of a handle leaves a log line with its key, and with what it has waited for. */

import { Writable } from 'node:stream';
import { afterEach, expect, jest, test } from '@jest/globals';
import { CheckpointCluster, LOG } from '@gaios/test-harness/checkpoint-cluster';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import type { TestCluster } from '@gaios/testkit/cluster';
import { GroupMoments } from '../../../engine/src/checkpoints/moments.ts';
import { KEY, ShardsCluster } from './shards-cluster.ts';

let cluster: TestCluster;
let lines: Record<string, unknown>[];
afterEach(() => (jest.restoreAllMocks(), cluster.close()));

const log = (_level, message, facts) =>
  void (message.endsWith('was slow') && lines.push({ message, ...facts }));
const node = { logger: { log }, timeoutMs: 60_000, tuning: { electionTimeoutMs: 8_000 } };
const sleep = (ms: number) => new Promise<void>((resolve) => void cluster.clock.setTimer(ms, resolve));

const start = async (delays: { pageMs?: number; queryMs?: number } = {}) => {
  class Slow extends Shards {
    override exportSlot(slot, after) {
      return sleep(delays.pageMs ?? 0).then(() => super.exportSlot(slot, after)) as never;
    }
    override query(key) {
      return delays.queryMs ? sleep(delays.queryMs) : super.query(key);
    }
  }
  lines = [];
  const shards = await ShardsCluster.start(() => new Slow(), { node });
  ({ cluster } = shards);
  lines = [];
  return shards;
};

test("a client's write that waits for a move is logged, and one that only has an old route is not", async () => {
  const shards = await start({ pageMs: 100 });
  const [client, late] = [await cluster.connect({ timeoutMs: 60_000 }), await cluster.connect()];
  const moved = shards.move(2, { pauseMs: 50_000 });
  await shards.untilFrozen(2);
  const startMs = cluster.clock.monotonicMs();
  await shards.complete(client.stateMachine(SHARDS, { key: KEY }).propose(valueOf(KEY, 2)));
  const tookMs = cluster.clock.monotonicMs() - startMs;
  await shards.complete(moved);
  await cluster.advance(11_000);
  await shards.complete(late.stateMachine(SHARDS, { key: KEY }).propose(valueOf(KEY, 3)));
  await cluster.advance(3_000);
  expect(lines).toMatchObject([
    { message: 'a proposal was slow', stage: 'move', key: KEY, slot: 0, smId: SHARDS, groupIdx: 0 },
  ]);
  expect(tookMs).toBeGreaterThan(2_000);
  expect(Math.abs((lines[0].durationMs as number) - tookMs)).toBeLessThan(500);
});

test('each slow key gets one line, up to ten keys in ten seconds', async () => {
  const shards = await start();
  const keys = keysIn(0, 12);
  cluster.network.setBehaviour({ delayMs: [700, 700] });
  const write = (key: string) => shards.handle(key).propose(valueOf(key, 2));
  await shards.complete(Promise.all([keys[0], ...keys].map(write)));
  const keyed = lines.filter(({ key }) => key !== undefined);
  expect(keyed).toMatchObject(keys.slice(0, 10).map((key) => ({ key, smId: SHARDS, stage: 'quorum' })));
  expect(keyed[1].unlogged).toBe(1);
});

test.each([
  ['quorum', {}, 700],
  ['execution', { queryMs: 1_500 }, 1],
])('a read that waits for the %s is logged', async (stage, delays, delayMs) => {
  const shards = await start(delays);
  cluster.network.setBehaviour({ delayMs: [delayMs, delayMs] });
  await shards.complete(shards.handle(KEY).read(KEY));
  expect(lines).toMatchObject([{ message: 'a read was slow', stage, key: KEY, end: 'ok' }]);
  expect(lines[0][`${stage}Ms`]).toBeGreaterThan(1_300);
});

test('a write that waits for a backup is logged', async () => {
  lines = [];
  const world = await CheckpointCluster.start({ groupCount: 2, node });
  ({ cluster } = world);
  const handle = cluster.node(1).stateMachine(LOG, { groupIdx: 1 });
  await cluster.complete(handle.propose(Buffer.from('first')));
  const [mark, release] = ['mark', 'release'].map((name) => GroupMoments.prototype[name]);
  jest.spyOn(GroupMoments.prototype, 'mark').mockImplementation(function (moment, options) {
    return mark.call(this, Object.assign(moment, { holdMs: 5_000 }), options);
  });
  const releases = jest.spyOn(GroupMoments.prototype, 'release').mockImplementation(function (...given) {
    return sleep(2_000).then(() => release.apply(this, given));
  });
  const backup = cluster.node(1).backup({ to: new Writable({ write: (_piece, _encoding, done) => done() }) });
  await cluster.until('the hold', () => releases.mock.calls.length > 0);
  await cluster.complete(Promise.all([handle.propose(Buffer.from('late')), backup]));
  const line = lines.find(({ smId }) => smId === LOG);
  expect(line).toMatchObject({ stage: 'backup', groupIdx: 1 });
  expect(line.backupMs).toBeGreaterThan(1_800);
  expect(line.executionMs).toBeLessThan(200);
});
