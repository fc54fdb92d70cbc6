/** What wrong wall clocks do to `context.nowMs`. */

import { afterEach, expect, test } from '@jest/globals';
import { StateMachine, type ExecuteContext } from '@gaios/sm-base';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';

const YEAR_MS = 365 * 86_400_000;

class Time extends StateMachine<number> {
  readonly smId = 1;

  execute(_value: Uint8Array, { nowMs }: ExecuteContext): number {
    return nowMs;
  }
}

let cluster: TestCluster;
let offsets: Map<number, number>;
let warnings: string[];
afterEach(() => cluster.close());

const boot = (nodeId: number) => {
  const viewOf = cluster.clock.view.bind(cluster.clock);
  const view = Object.assign(viewOf(), { wallMs: () => cluster.clock.wallMs() + (offsets.get(nodeId) ?? 0) });
  cluster.clock.view = () => view;
  const booted = cluster.boot(nodeId);
  cluster.clock.view = viewOf;
  return booted;
};

const bootAll = async (): Promise<void> => {
  await cluster.complete(Promise.all(cluster.nodeIds.map(boot)));
  await cluster.waitForLeaders();
  await cluster.advance(500);
};

const start = async ({ node, ...options }: TestClusterOptions = {}): Promise<void> => {
  offsets = new Map();
  warnings = [];
  const log = (level: string, message: string): void => {
    if (level === 'warn' && /clock/.test(message)) warnings.push(message);
  };
  cluster = new TestCluster({
    ...options,
    stateMachines: () => [new Time()],
    node: { ...node, logger: { log } },
  });
  await bootAll();
};

const leader = (): number => cluster.nodes[0]?.status().groups[0]?.leader ?? 0;
const followers = (): number[] => cluster.nodeIds.filter((nodeId) => nodeId !== leader());
const notices = (nodeId: number) => cluster.node(nodeId).status().notices;

const write = async (nodeId = leader()): Promise<number> =>
  (await cluster.complete(cluster.node(nodeId).propose(0, new Uint8Array(1), 1))).result as number;
const errorMs = async (nodeId?: number): Promise<number> =>
  Math.abs((await write(nodeId)) - cluster.clock.wallMs());

test.each([
  [YEAR_MS, '365 days ahead of'],
  [-YEAR_MS, '365 days behind'],
  [-100 * YEAR_MS, '36500 days behind'],
  [3_000, '3 s ahead of'],
])('a leader whose clock is off by %d ms stamps the median, and warns once', async (offsetMs, by) => {
  await start();
  const wrong = leader();
  offsets.set(wrong, offsetMs);
  for (const nodeId of [wrong, ...followers(), wrong]) {
    expect(await errorMs(nodeId)).toBeLessThan(100);
    await cluster.advance(2_000);
  }
  const line = expect.stringContaining(`the clock of this node is ${by} the median`);
  expect(warnings).toEqual([line]);
  expect(notices(wrong)).toEqual([line]);
  expect(followers().flatMap(notices)).toEqual([]);
  offsets.clear();
  expect(notices(wrong)).toEqual([]);
});

test('within maxClockSkewMs, the time is that of the leader', async () => {
  await start({ node: { tuning: { maxClockSkewMs: 5_000 } } });
  offsets.set(leader(), 3_000);
  expect(Math.abs((await errorMs()) - 3_000)).toBeLessThan(100);
  expect(warnings).toEqual([]);
});

test('the record of a new master with a wrong clock does no harm', async () => {
  await start();
  const [wrong = 0] = followers();
  offsets.set(wrong, YEAR_MS);
  await cluster.advance(500);
  expect(notices(wrong)).toHaveLength(1);
  await cluster.complete(cluster.node(leader()).transferMaster(0, wrong));
  expect(await errorMs(wrong)).toBeLessThan(100);
});

test('a leader with a wrong clock does no harm while another voter is down', async () => {
  await start();
  cluster.crash(followers()[0] ?? 0);
  await cluster.advance(3_000);
  offsets.set(leader(), YEAR_MS);
  expect(await errorMs()).toBeLessThan(100);
});

test('learners have no say', async () => {
  await start({ learners: 2 });
  for (const nodeId of [leader(), 4, 5]) offsets.set(nodeId, YEAR_MS);
  await cluster.advance(500);
  expect(await errorMs()).toBeLessThan(100);
});

test.each([
  [3, true],
  [3, false],
  [1, true],
])(
  'a time that is ahead goes on at 9/10, also after a restart (%d voters, master: %s)',
  async (voters, useMaster) => {
    await start({ voters, node: { useMaster } });
    for (const nodeId of cluster.nodeIds) offsets.set(nodeId, YEAR_MS);
    await cluster.advance(500);
    expect(await errorMs()).toBeGreaterThan(YEAR_MS - 100);
    offsets.clear();
    const line = expect.stringContaining('(nowMs) of group 0 is 365 days ahead');
    for (let round = 0; round < 2; round++) {
      await cluster.advance(500);
      const firstMs = await write();
      await cluster.advance(10_000);
      expect(Math.abs((await write()) - firstMs - 9_000)).toBeLessThan(50);
      expect(warnings).toEqual([line]);
      for (const nodeId of cluster.nodeIds) expect(notices(nodeId)).toEqual([line]);
      for (const nodeId of cluster.nodeIds) await cluster.stop(nodeId);
      warnings.length = 0;
      await bootAll();
    }
  },
);

test('the clocks catch up with a time that is ahead', async () => {
  await start({ voters: 1 });
  offsets.set(1, 3_000);
  await write();
  offsets.clear();
  for (let second = 0; second < 31; second++) {
    await cluster.advance(1_000);
    await write();
  }
  expect(await errorMs()).toBeLessThan(10);
  expect(notices(1)).toEqual([]);
});
