/** What the console says of whole nodes, on virtual time. The page itself is tested in packages/console. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { clusterHealth, NodeConsole } from '@gaios/operations/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { Assembly } from '../src/assembly.ts';
import { slotOfKey } from '../src/engine.ts';
import { LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';

let cluster;
afterEach(() => cluster.close());

const consoleOf = (node) => {
  const status = jest.spyOn(Assembly.prototype, 'status');
  node.status();
  const [assembly] = status.mock.contexts;
  status.mockRestore();
  return new NodeConsole(assembly.runtime, () => assembly.status(), assembly.moveReports);
};

class Thrower extends LogMachine {
  execute(value) {
    throw new Error(untext(value));
  }
}

test('groups that stay stalled have a finding for each cause, and an event each', async () => {
  cluster = await TestCluster.start({ groupCount: 10, stateMachines: () => [new Thrower(1)] });
  const node = cluster.node(1);
  const watching = consoleOf(node);
  for (let groupIdx = 0; groupIdx < 10; groupIdx++)
    node.propose(groupIdx, text(groupIdx === 4 ? 'one cause' : 'another'), 1).catch(() => {});
  await cluster.advance(60_000);
  const { health, events } = await cluster.complete(watching.overview());
  expect(health.findings.map((finding) => finding.text)).toEqual([
    expect.stringMatching(/^9 of 10 groups are stalled on all voters/),
    expect.stringMatching(/^group 4 is stalled on all voters/),
  ]);
  const stalls = events.filter((event) => event.text.includes('cannot execute'));
  expect(stalls.map(({ groupIdx }) => groupIdx).toSorted((a, b) => a - b)).toEqual([
    0, 1, 2, 3, 4, 5, 6, 7, 8, 9,
  ]);
  expect(Math.min(...stalls.map(({ count }) => count))).toBeGreaterThan(5);
  expect(events.length).toBeLessThan(20);
});

test('a hand-over is no alarm, and a master that has died is one', async () => {
  cluster = await TestCluster.start({ stateMachines: () => [new LogMachine()] });
  await cluster.advance(5_000);
  const master = cluster.leaderOf(0);
  const [successor, third] = cluster.nodes.filter((node) => node !== master);
  const levelWithoutMaster = async (node, leave) => {
    const watching = consoleOf(node);
    leave();
    await cluster.until('no master', () => node.getMaster(0) === 0);
    return (await cluster.complete(watching.overview())).health.level;
  };
  expect(await levelWithoutMaster(master, () => void master.transferMaster(0, successor.nodeId))).toBe(
    'changing',
  );
  await cluster.advance(5_000);
  expect(await levelWithoutMaster(third, () => cluster.crash(successor.nodeId))).toBe('unavailable');
});

/** Asks a node's console again and again, as an open page does. Returns the overviews so far. */
const watch = (node, watching = consoleOf(node)) => {
  const [seen, { clock }] = [[], cluster];
  const poll = async () => {
    seen.push(await watching.overview());
    clock.setTimer(450, () => void poll());
  };
  void poll();
  return seen;
};

/** The levels in their order, without repeats. */
const levelsOf = (seen) =>
  seen.map(({ health }) => health.level).filter((level, at, all) => level !== all[at - 1]);

test('a group that is stalled on all voters says so in the grid, and no removal is advised meanwhile', async () => {
  cluster = await TestCluster.start({ groupCount: 2, stateMachines: () => [new Thrower(1)] });
  const seen = watch(cluster.node(1));
  cluster
    .node(1)
    .propose(1, text('a'), 1)
    .catch(() => {});
  await cluster.advance(5_000);
  expect(seen.at(-1).grid).toMatchObject({ conditions: '+s', lags: [0, 0] });
  cluster.crash(3);
  await cluster.advance(5_000);
  expect(seen.at(-1).health.findings.map((finding) => finding.text)).toContain('node 3 is down');
  expect(JSON.stringify(seen)).not.toContain('member remove');
  expect(clusterHealth(cluster.nodes.map((node) => node.status())).nextSteps).toEqual([
    expect.stringContaining('node 3 is down'),
    'End the stall before you remove or replace a node.',
  ]);
});

/** Node 3 is killed, misses 400 entries, and then takes `stepMs` for each. */
const returnBehind = async (stepMs, options = {}) => {
  let isSlow = false;
  const stateMachines = (_, nodeId) => {
    const machine = new LogMachine(1);
    const slowly = (method, delayMs) => {
      const run = machine[method].bind(machine);
      machine[method] = (...args) =>
        isSlow && nodeId === 3
          ? new Promise((resolve) => cluster.clock.setTimer(delayMs, resolve)).then(() => run(...args))
          : run(...args);
    };
    slowly('execute', stepMs);
    slowly('loadSnapshot', 5_000);
    return [machine];
  };
  cluster = await TestCluster.start({ stateMachines, ...options });
  const watching = consoleOf(cluster.node(1));
  await cluster.complete(cluster.node(3).propose(0, text('a'), 1));
  await cluster.advance(1_000);
  cluster.crash(3);
  await cluster.advance(5_000);
  for (let count = 0; count < 400; count++) await cluster.complete(cluster.node(1).propose(0, text('a'), 1));
  await cluster.advance(2_000);
  isSlow = true;
  return watching;
};

const SHORT_LOG = { node: { tuning: { ...tuning, holdLogCount: 15 } } };

test.each([
  ['the log, for more than a minute', 200, {}],
  ['a checkpoint', 10, SHORT_LOG],
])('a killed node that catches up by %s is a change until it has', async (_, stepMs, options) => {
  const watching = await returnBehind(stepMs, options);
  const seen = watch(cluster.node(1), watching);
  await cluster.advance(1_000);
  await cluster.complete(cluster.boot(3));
  const own = consoleOf(cluster.node(3));
  await cluster.until('a master', () => cluster.node(3).getMaster(0) !== 0);
  const seenThere = watch(cluster.node(3), own);
  await cluster.advance(400 * stepMs + 10_000);
  expect(levelsOf(seen)).toEqual(['degraded', 'changing', 'healthy']);
  expect(levelsOf(seenThere)).toEqual(['changing', 'healthy']);
});

test('a page that is opened late knows of the return, and a node that comes no closer is a fault', async () => {
  const watching = await returnBehind(1_000);
  await cluster.complete(cluster.boot(3));
  await cluster.advance(65_000);
  const seen = watch(cluster.node(1), watching);
  for (let count = 0; count < 140; count++) {
    await cluster.complete(cluster.node(1).propose(0, text('a'), 1));
    await cluster.advance(500);
  }
  expect(levelsOf(seen)).toEqual(['changing', 'degraded']);
});

test('a page that is opened after a node has caught up says healthy at once', async () => {
  const watching = await returnBehind(1);
  await cluster.complete(cluster.boot(3));
  await cluster.advance(10_000);
  expect((await cluster.complete(watching.overview())).health.level).toBe('healthy');
});

const startShards = async (make, keys) => {
  cluster = await TestCluster.start({ groupCount: 2, stateMachines: () => [make()] });
  const write = (key) => cluster.node(1).stateMachine(SHARDS, { key }).propose(valueOf(key, 1));
  await cluster.complete(Promise.all(keys.map(write)));
  await cluster.advance(2_000);
};

test("every node's page shows a spread and its progress, and no fault while it creates groups", async () => {
  const keys = Array.from({ length: 400 }, (_, at) => `key-${at}`);
  await startShards(() => new Shards(), keys);
  const pages = cluster.nodes.map((node) => watch(node));
  cluster.network.setBehaviour({ delayMs: [40, 120] });
  const stop = new AbortController();
  // The empty slots move all at once, so only the others take time.
  const filled = new Set(keys.map((key) => slotOfKey(key, Shards.groups)));
  let left = 12;
  const onProgress = ({ slot }) => filled.has(slot) && --left === 0 && stop.abort();
  const spread = cluster.node(2).spreadSlots(SHARDS, 6, { onProgress, concurrency: 1, signal: stop.signal });
  await cluster.complete(
    spread.catch(() => {}),
    600_000,
  );
  await cluster.advance(10_000);
  for (const seen of pages) {
    expect(levelsOf(seen).join()).toMatch(/^(healthy,)?changing,healthy$/);
    const sentences = seen.map(({ health }) => health.sentence);
    expect(sentences).toContain('The cluster is changing: machine 1 is being spread over 6 groups.');
    expect(sentences).toContainEqual(expect.stringMatching(/groups? [-\d, ]+ (is|are) being created/));
    expect(seen.filter(({ grid }) => grid.conditions.includes('x'))).toEqual([]);
    expect(
      seen.flatMap(({ moves }) => moves.spreads).some(({ moved, total }) => moved > 0 && moved < total),
    ).toBe(true);
    expect(seen.flatMap(({ moves }) => moves.slots)).toContainEqual(
      expect.stringMatching(/is moving to group \d/),
    );
  }
});

test("every node's page says that a drop deletes nothing, and what to do", async () => {
  let deletes = false;
  class Keeping extends Shards {
    execute(value, context) {
      return context.move === 'drop' && !deletes ? 0 : super.execute(value, context);
    }
  }
  await startShards(() => new Keeping(), keysIn(0, 3));
  await cluster.complete(cluster.node(1).moveSlot(SHARDS, 0, 1));
  await cluster.advance(15_000);
  const pages = cluster.nodes.map((node) => watch(node));
  await cluster.advance(1_000);
  for (const [first] of pages)
    expect(first.health).toMatchObject({
      level: 'degraded',
      findings: [
        {
          text: expect.stringContaining('drop seems to delete nothing'),
          note: expect.stringContaining('correct the class'),
          steps: expect.stringContaining('A move does not end'),
        },
      ],
    });
  expect(clusterHealth(cluster.nodes.map((node) => node.status())).remarks).toContainEqual(
    expect.stringMatching(/delete nothing.*correct the class/),
  );
  deletes = true;
  await cluster.advance(5_000);
  for (const seen of pages) expect(seen.at(-1).health.level).toBe('healthy');
});
