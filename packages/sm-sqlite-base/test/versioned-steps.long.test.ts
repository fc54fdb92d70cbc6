/** The steps of a `SqliteStateMachine` in a cluster: those that change rows run at one place of the log, or not at all. */

import { readdirSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import { CLUSTER_VERSION } from '@gaios/sm-base/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { Bench } from './support/numbers.ts';
import { DOUBLE, pricesWith } from '@gaios/test-harness/prices';

const First = pricesWith(1);
const Doubling = pricesWith(2, { version: 2, step: DOUBLE });

const bench = new Bench();
const folders = new Map<number, string>();
const machines = new Map<number, InstanceType<typeof First>>();
const classes = new Map<number, typeof First>();
let cluster: TestCluster;
let errors: string[];

afterEach(async () => {
  await cluster.close();
  bench.end();
  for (const each of [folders, machines, classes]) each.clear();
});

const start = async (voters = 3, Class = First) => {
  errors = [];
  const stateMachines = (_, nodeId) => {
    machines.get(nodeId)?.close();
    if (!folders.has(nodeId)) folders.set(nodeId, bench.folder());
    machines.set(nodeId, bench.keep(new (classes.get(nodeId) ?? Class)({ directory: folders.get(nodeId) })));
    return [machines.get(nodeId)];
  };
  const log = (level, message, facts) =>
    void (level === 'error' && errors.push(`${message} ${facts?.error}`));
  const tuning = { holdLogCount: 0, cleanSettleMs: 0, checkpointKeep: 1 };
  cluster = await TestCluster.start({ voters, stateMachines, node: { logger: { log }, tuning } });
};

const add = (amount: number, options = {}) =>
  cluster.complete(cluster.nodes[0].propose(0, Uint8Array.of(amount), 1, options));
const read = async (nodeId: number, sql?: string) =>
  (await cluster.complete(cluster.node(nodeId).read(0, 1, sql))).result;
const sums = async () => {
  const found = [];
  for (const { nodeId } of cluster.nodes) found.push(await read(nodeId));
  return found;
};
const inForce = () => cluster.nodes[0].status().groups[0].versions?.[0]?.inForce ?? 1;
const heldBack = () => cluster.nodes.flatMap((node) => node.status().groups[0].versions[0].heldBack ?? []);
const untilVersion = (version: number) => cluster.until(`version ${version}`, () => inForce() === version);

const deploy = async (nodeId: number, Class: typeof First, { isEmpty = false } = {}) => {
  if (cluster.isRunning(nodeId)) await cluster.stop(nodeId);
  if (isEmpty) folders.delete(nodeId);
  classes.set(nodeId, Class);
  await cluster.complete(cluster.boot(nodeId));
  await cluster.advance(1000);
};
const addLearner = async (Class: typeof First) => {
  classes.set(4, Class);
  await cluster.addNode(4);
  await cluster.complete(cluster.node(1).addLearner(0, 4, cluster.addressOf(4)));
};
const checkpointAll = async () => {
  for (const node of cluster.nodes) await cluster.complete(node.checkpoint(0));
  await cluster.until('the log is cut', () =>
    cluster.nodes.every((node) => node.status().groups[0].minChosen > 1),
  );
};

test.each([1, 3])('%d nodes that restart under writes run a step at one place', async (voters) => {
  await start(voters);
  for (const nodeId of cluster.nodeIds) {
    await add(10);
    expect(await sums()).toEqual(cluster.nodeIds.map(() => 10 * nodeId));
    await deploy(nodeId, Doubling);
  }
  await untilVersion(2);
  expect(await sums()).toEqual(cluster.nodeIds.map(() => 20 * voters));
  await add(1);
  // With its database, and then from the log alone.
  for (const isEmpty of [false, true]) {
    await deploy(1, Doubling, { isEmpty });
    expect(await sums()).toEqual(cluster.nodeIds.map(() => 20 * voters + 1));
  }
  expect(errors).toEqual([]);
});

test('a new node that gets a checkpoint from before two versions runs each step at its place', async () => {
  await start();
  await add(10);
  await checkpointAll();
  const index = 'CREATE INDEX by_amount ON prices (amount)';
  const third = [
    { version: 2, step: DOUBLE },
    index,
    { version: 3, step: 'UPDATE prices SET amount = amount + 100' },
  ];
  for (const [version, count] of [
    [2, 1],
    [2, 2],
    [3, 3],
  ]) {
    for (const nodeId of [1, 2, 3]) await deploy(nodeId, pricesWith(version, ...third.slice(0, count)));
    await add(1, { minVersion: version });
  }
  await addLearner(pricesWith(3, ...third));
  expect(await sums()).toEqual([323, 323, 323, 323]);
  expect(await read(4, "SELECT count(*) FROM sqlite_schema WHERE name = 'by_amount'")).toBe(1);
});

test('a new group runs all steps before its first operation', async () => {
  await start(3, pricesWith(2, { version: 2, step: 'INSERT INTO prices VALUES (5)' }));
  await add(1);
  expect(await sums()).toEqual([6, 6, 6]);
});

test('a step with a version may turn foreign keys off, and they are on again afterwards', async () => {
  const child = 'CREATE TABLE notes (price REFERENCES kinds ON DELETE CASCADE)';
  const first = `CREATE TABLE kinds (id INTEGER PRIMARY KEY); ${child}; INSERT INTO kinds VALUES (1); INSERT INTO notes VALUES (1)`;
  const step = `PRAGMA foreign_keys = OFF; CREATE TABLE next (id INTEGER PRIMARY KEY, name); INSERT INTO next (id) SELECT id FROM kinds;
    DROP TABLE kinds; ALTER TABLE next RENAME TO kinds`;
  await start(1, pricesWith(1, first));
  await add(1);
  await deploy(1, pricesWith(2, first, { version: 2, step }));
  await untilVersion(2);
  expect(await read(1, 'SELECT count(*) FROM notes, kinds WHERE name IS NULL')).toBe(1);
  expect(await read(1, 'SELECT * FROM pragma_foreign_keys')).toBe(1);
});

test('a version whose step fails is held back, and the group goes on', async () => {
  await start();
  await add(10);
  await add(10);
  const step = `${DOUBLE}; CREATE UNIQUE INDEX one ON prices (amount)`;
  for (const nodeId of [1, 2, 3]) await deploy(nodeId, pricesWith(2, { version: 2, step }));
  await cluster.advance(10_000);
  await add(1);
  expect([inForce(), await sums()]).toEqual([1, [21, 21, 21]]);
  expect(errors).toEqual([expect.stringMatching(/version 2 of state machine 1 is held back.*UNIQUE/)]);
  expect(heldBack()).toEqual([2]);
  await expect(add(1, { minVersion: 2 })).rejects.toMatchObject({
    code: 'NOT_DEPLOYED',
    outcome: 'not-executed',
    message: expect.stringContaining('its migrations have failed'),
  });
  for (const nodeId of [1, 2, 3]) await deploy(nodeId, Doubling);
  await untilVersion(2);
  expect([await sums(), heldBack()]).toEqual([[42, 42, 42], []]);
});

test.each([
  ['corrected', Doubling, 21],
  ['removed', pricesWith(2), 11],
])('a failing step that is %s node by node stalls no node that still has it', async (_, Mended, sum) => {
  await start();
  await add(10);
  const Failing = pricesWith(2, { version: 2, step: 'UPDATE prices SET amount = NULL' });
  for (const nodeId of [1, 2, 3]) await deploy(nodeId, Failing);
  for (const nodeId of [1, 2]) {
    await deploy(nodeId, Mended);
    const leader = cluster.leaderOf(0);
    if (leader.nodeId !== nodeId) await cluster.complete(leader.transferMaster(0, nodeId));
    await cluster.advance(10_000);
    expect([inForce(), await sums()]).toEqual([1, [10, 10, 10]]);
  }
  await deploy(3, Mended);
  await untilVersion(2);
  await add(1);
  expect(await sums()).toEqual([sum, sum, sum]);
});

test('a step without a version is refused at the start, and the old code runs again', async () => {
  await start();
  await add(10);
  await expect(deploy(3, pricesWith(2, DOUBLE))).rejects.toMatchObject({ code: 'MACHINE_SCHEMA_FAILED' });
  await deploy(3, First);
  expect(await sums()).toEqual([10, 10, 10]);
});

const stalled = (text: string) => ({ code: 'GROUP_STALLED', message: expect.stringContaining(text) });

test.each([
  ['replays the log', async () => {}],
  ['loads a checkpoint', checkpointAll],
])(
  'a node without a database that %s serves nothing with a step that the others would refuse',
  async (_, prepare) => {
    const seed = 'INSERT INTO prices VALUES (5)';
    await start();
    await add(10);
    await add(10);
    await prepare();
    await deploy(3, pricesWith(1, seed), { isEmpty: true });
    await expect(read(3)).rejects.toMatchObject(stalled('step 2 of migrations is refused'));
    await expect(deploy(3, pricesWith(1, seed))).rejects.toMatchObject({ code: 'MACHINE_SCHEMA_FAILED' });
    expect(readdirSync(folders.get(3))).toEqual(['group-0-sm-1', 'group-0-sm-1-set-aside-1']);

    for (const nodeId of [3, 2, 1]) await deploy(nodeId, pricesWith(2, { version: 2, step: seed }));
    await untilVersion(2);
    expect(await sums()).toEqual([25, 25, 25]);
  },
);

test('a node without a database accepts the seeds that came with their table, and no later ones', async () => {
  const steps = ['CREATE TABLE kinds (name)', "INSERT INTO kinds VALUES ('a')"];
  await start();
  await add(10);
  for (const nodeId of [1, 2]) await deploy(nodeId, pricesWith(1, ...steps));
  await add(10);
  await deploy(3, pricesWith(1, ...steps), { isEmpty: true });
  expect([await sums(), await read(3, 'SELECT name FROM kinds')]).toEqual([[20, 20, 20], 'a']);
  await deploy(3, pricesWith(1, ...steps, "INSERT INTO kinds VALUES ('b')"), { isEmpty: true });
  await expect(read(3)).rejects.toMatchObject(stalled('step 4 of migrations is refused'));
});

test.each([false, true])(
  'a step cannot join a version that is in force (empty node: %s)',
  async (isEmpty) => {
    await start(3, pricesWith(2));
    await add(10);
    await deploy(3, Doubling, { isEmpty });
    await expect(read(3)).rejects.toMatchObject(stalled('version 2 is in force already'));
    await deploy(3, pricesWith(2));
    expect(await sums()).toEqual([10, 10, 10]);
  },
);

test('a node that has the version, but not its step, executes nothing under it', async () => {
  await start(3, Doubling);
  await add(10);
  await deploy(3, pricesWith(2), { isEmpty: true });
  await expect(read(3)).rejects.toMatchObject(stalled('this code does not have that step'));
});

const UNIQUE = 'CREATE UNIQUE INDEX one ON prices (amount)';

test.each([
  ['replays the log', async () => {}],
  ['loads a checkpoint', checkpointAll],
])('a new unique index is refused at a start, and on a node that %s', async (_, prepare) => {
  await start();
  await add(10);
  await add(11);
  await prepare();
  await expect(deploy(3, pricesWith(1, UNIQUE))).rejects.toMatchObject({ code: 'MACHINE_SCHEMA_FAILED' });
  await deploy(3, pricesWith(1, UNIQUE), { isEmpty: true });
  await expect(read(3)).rejects.toMatchObject(stalled('it adds a unique index to prices'));
  for (const nodeId of [3, 2, 1]) await deploy(nodeId, pricesWith(2, { version: 2, step: UNIQUE }));
  await untilVersion(2);
  expect(await sums()).toEqual([21, 21, 21]);
});

test('a plain unique index behind a version runs at its entry, once all members have it', async () => {
  const Unique = pricesWith(2, { version: 2, step: DOUBLE }, UNIQUE);
  await start();
  await add(10);
  for (const nodeId of [1, 2, 3]) await deploy(nodeId, nodeId === 3 ? Doubling : Unique);
  await cluster.advance(10_000);
  expect(inForce()).toBe(1);
  await deploy(3, Unique);
  await untilVersion(2);
  await add(1);
  await deploy(3, Unique, { isEmpty: true });
  expect([await sums(), errors]).toEqual([[21, 21, 21], []]);
});

test('a node tells the machine the cluster version of a checkpoint, which decides how its steps read integers', async () => {
  const versions = new Set();
  class Loading extends First {
    loadCheckpointState(...given: Parameters<InstanceType<typeof First>['loadCheckpointState']>) {
      versions.add(given[5]);
      return super.loadCheckpointState(...given);
    }
  }
  await start();
  await add(10);
  await checkpointAll();
  await deploy(3, Loading, { isEmpty: true });
  expect([await read(3), ...versions]).toEqual([10, CLUSTER_VERSION]);
});
