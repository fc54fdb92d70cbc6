/** What wrong wall clocks do to `context.nowMs`. */

import { afterEach, expect, test } from '@jest/globals';
import { StateMachine, type ExecuteContext } from '@gaios/sm-base';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';

const HOUR_MS = 3_600_000;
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

test.each([-HOUR_MS, -5_000, HOUR_MS])(
  'a follower that is off by %d ms does not overrule the leader while the other one is down',
  async (offsetMs) => {
    await start();
    const [wrong = 0, right = 0] = followers();
    offsets.set(wrong, offsetMs);
    await cluster.advance(20_000);
    await cluster.stop(right);
    await cluster.advance(1_500);
    expect(await errorMs(wrong)).toBeLessThan(100);
    expect(warnings).toEqual([]);
    expect(notices(wrong)).toEqual([expect.stringContaining('the clock of this node is')]);
  },
);

test.each([
  ['right', 'right'],
  ['right', 'wrong'],
  ['wrong', 'right'],
  ['wrong', 'wrong'],
] as const)('one voter is down, the %s one restarts, and the %s one leads', async (restarts, leads) => {
  await start();
  const nodes = { wrong: 1, right: 2 };
  offsets.set(nodes.wrong, -5_000);
  await cluster.advance(500);
  cluster.crash(3);
  await cluster.advance(20_000);
  cluster.crash(nodes[restarts]);
  await cluster.complete(boot(nodes[restarts]));
  await cluster.waitForLeaders();
  expect(await errorMs()).toBeLessThan(100);
  if (leader() !== nodes[leads])
    await cluster.complete(cluster.node(leader()).transferMaster(0, nodes[leads]));
  await cluster.advance(5_000);
  expect(await errorMs(nodes[leads])).toBeLessThan(100);
});

test('two voters that start alone with different clocks go on, and say that they cannot tell', async () => {
  await start();
  for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
  offsets.set(1, -HOUR_MS);
  await cluster.advance(60_000);
  await cluster.complete(Promise.all([boot(1), boot(2)]));
  await cluster.waitForLeaders();
  expect(await errorMs()).toBeLessThan(100);
  const line = expect.stringContaining('differ by 60 minutes, and too few voters are up');
  expect([warnings, notices(1), notices(2)]).toEqual([[line], [line], [line]]);
  await cluster.complete(boot(3));
  await cluster.advance(500);
  expect([notices(1), notices(2)]).toEqual([[expect.stringContaining('60 minutes behind')], []]);
});

test("a new leader waits for a majority's clocks, and does not go on from the time of a quiet log", async () => {
  await start({ node: { tuning: { campaignTimeoutMs: 5_000 } } });
  const old = leader();
  const [quick = 0, slow = 0] = followers();
  await cluster.advance(12_000);
  // Its heartbeats pause, so its promise is the first that is heard of it again.
  const untilMs = cluster.clock.monotonicMs() + 3_550;
  cluster.disk(slow).delayMs = () => Math.max(1, untilMs - cluster.clock.monotonicMs());
  cluster.crash(old);
  await cluster.advance(1_500);
  expect(await errorMs(quick)).toBeLessThan(100);
});

test('slow links do not put the time back', async () => {
  await start({ node: { tuning: { maxClockSkewMs: 100 } } });
  for (const from of cluster.nodeIds)
    for (const to of cluster.nodeIds) cluster.network.setLink(from, to, { delayMs: [300, 300] });
  await cluster.advance(20_000);
  const proposedMs = cluster.clock.wallMs();
  expect(Math.abs((await write()) - proposedMs)).toBeLessThan(100);
  expect(warnings).toEqual([]);
});

test('a value that is proposed after the thread was held has the time after that', async () => {
  await start({ voters: 1 });
  const first = write(1);
  const { clock } = cluster.node(1).timing;
  clock.monotonicMs = () => cluster.clock.monotonicMs() + 9_000;
  offsets.set(1, 9_000);
  const second = cluster.node(1).propose(0, new Uint8Array(1), 1);
  await first;
  const { result } = await cluster.complete(second);
  expect(result).toBeGreaterThan(cluster.clock.wallMs() + 8_900);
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
