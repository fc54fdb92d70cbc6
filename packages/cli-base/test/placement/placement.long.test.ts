/** `gaios rebalance` and `gaios drain` on virtual time, also while commands are interrupted and nodes crash. */

import { afterEach, expect, test } from '@jest/globals';
import { Queue } from '@gaios/test-harness/queue';
import { tuning } from '@gaios/test-harness/checkpoint-cluster';
import { PlacementCluster, upTo } from './placement-cluster.ts';

const GROUPS = 4;

let world: PlacementCluster;

afterEach(() => world.close());

const counts = (shares: readonly { replicas: number; masters: number }[]): string[] =>
  shares.map(({ replicas, masters }) => `${replicas}/${masters}`);

test('replicas return to nodes that have left their group, and stay where they are over a restart', async () => {
  world = await PlacementCluster.start({ voters: 4, groupCount: 4 });
  const { cluster } = world;
  for (const groupIdx of upTo(4, 0)) await world.append(groupIdx, `first of ${groupIdx}`);
  expect(counts(await world.complete(world.rebalance(3)))).toEqual(['3/1', '3/1', '3/1', '3/1']);
  expect(cluster.nodeIds.flatMap((nodeId) => world.groupsAt(nodeId))).toHaveLength(4 + 3 * 3);
  const drained = await world.complete(world.drain([4]));
  expect(drained.map(({ replicas }) => replicas)).toEqual([4, 4, 4, 0]);
  for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
  await cluster.startAll();
  await cluster.waitForLeaders();
  expect(world.groupsAt(4)).toEqual([0]);
  expect(cluster.disk(4).peek(1).meta).toBeUndefined();
  for (const nodeId of [1, 2, 3]) {
    for (const groupIdx of upTo(4, 0))
      expect(await world.logAt(nodeId, groupIdx)).toEqual([`first of ${groupIdx}`]);
    expect(cluster.node(nodeId).readiness()).toEqual({ ready: true, reasons: [] });
  }
});

test('a new node runs only what it gets, also if the directory is older than the node', async () => {
  world = await PlacementCluster.start({ groupCount: 4 });
  await world.complete(world.cluster.node(1).createGroup({ groupIdx: 9, members: [1, 2, 3], kind: 'rare' }));
  await world.add([4], { groupKinds: [], zone: 'b\n' });
  await world.complete(world.rebalance(3));
  const { groups, nodes } = await world.layout();
  const own = groups.filter(({ groupIdx, voters }) => groupIdx === 0 || voters.includes(4));
  expect(world.groupsAt(4)).toEqual(own.map(({ groupIdx }) => groupIdx));
  expect(world.groupsAt(4)).not.toContain(9);
  expect(nodes[3]).toEqual({ nodeId: 4, zone: 'b', kinds: [], priorities: expect.any(Map) });
  expect(world.cluster.node(4).readiness().ready).toBe(true);
});

test('with three nodes on each computer, the loss of any computer costs no group its quorum', async () => {
  const computers = { a: [1, 4, 7], b: [2, 5, 8], c: [3, 6, 9] };
  const groups = upTo(9, 0);
  world = await PlacementCluster.start({ voters: 3, groupCount: groups.length });
  const { cluster } = world;
  for (const [zone, [first, ...added]] of Object.entries(computers)) {
    await cluster.stop(first);
    await world.complete(cluster.boot(first, { zone }));
    await world.add(added, { zone });
  }
  expect(counts(await world.complete(world.rebalance(3)))).toEqual(upTo(9).map(() => '3/1'));

  for (const [zone, nodeIds] of Object.entries(computers)) {
    for (const nodeId of nodeIds) world.crash(nodeId);
    await cluster.advance(5_000);
    for (const groupIdx of groups) await world.append(groupIdx, zone);
    for (const nodeId of nodeIds) await world.complete(cluster.boot(nodeId, { zone }));
    await cluster.advance(5_000);
  }
  for (const groupIdx of groups)
    expect(await world.logAt(cluster.leaderOf(groupIdx).nodeId, groupIdx)).toEqual(['a', 'b', 'c']);
});

test('a master that moves away during the command is put back', async () => {
  world = await PlacementCluster.start({ voters: 3, groupCount: 3 });
  await world.complete(world.rebalance(3));
  const adminOf = world.admin.bind(world);
  let placed = 0;
  world.admin = (nodeId) => ({
    ...adminOf(nodeId),
    post: async (path, ...rest) => {
      const answer = await adminOf(nodeId).post(path, ...rest);
      const leader = world.cluster.leaderOf(1);
      if (path === '/placement/master' && ++placed === 3)
        await leader.transferMaster(1, (leader.nodeId % 3) + 1);
      return answer;
    },
  });
  expect(counts(await world.complete(world.rebalance(3, { concurrency: 1 })))).toEqual(['3/1', '3/1', '3/1']);
});

test('balanceMasters leaves the masters where they were put', async () => {
  const node = { balanceMasters: true, tuning: { balanceAfterMs: 500 } };
  world = await PlacementCluster.start({ voters: 4, groupCount: 8, node });
  await world.cluster.advance(2_000);
  expect(counts(await world.complete(world.rebalance(2)))).toEqual(['4/2', '4/2', '4/2', '4/2']);
  const placed = await world.layout();
  await world.cluster.advance(10_000);
  expect(await world.layout()).toEqual(placed);
});

test('a node that is down can be drained, and any other must answer', async () => {
  world = await PlacementCluster.start({ voters: 4, groupCount: 4 });
  await world.complete(world.rebalance(3));
  world.crash(4);
  await expect(world.rebalance(3)).rejects.toThrow('no answer from node 4');
  await expect(world.drain([3, 4])).rejects.toThrow('needs 3 nodes, and only 2 can run it');
  const drained = await world.complete(world.drain([4]));
  expect(drained.map(({ replicas }) => replicas)).toEqual([4, 4, 4, 0]);
  await world.complete(world.cluster.boot(4));
  await world.cluster.until('node 4 has noticed', () => world.groupsAt(4).length === 1);
});

test.each(['prepare', 'enterJoint'])(
  'a command that is interrupted after %s is completed by the next',
  async (step) => {
    world = await PlacementCluster.start({ groupCount: GROUPS });
    await world.add([4]);
    const stop = new AbortController();
    for (const node of world.cluster.nodes)
      node.on(
        'membershipProgress',
        (event) => event.kind === 'executed' && event.step === step && stop.abort(),
      );
    const interrupted = world.complete(world.rebalance(3, { signal: stop.signal }));
    await expect(interrupted).rejects.toThrow('interrupted; completed moves were not undone');
    const { groups } = await world.layout();
    const isMidway =
      step === 'prepare'
        ? ({ groupIdx, learners }) => groupIdx > 0 && learners.length > 0
        : ({ isJoint }) => isJoint;
    expect(groups.some(isMidway)).toBe(true);
    const shares = await world.complete(world.rebalance(3));
    expect(shares).toMatchObject(upTo(4).map(() => ({ replicas: 3, masters: 1 })));
    expect(upTo(4).flatMap((nodeId) => world.groupsAt(nodeId))).toHaveLength(4 + 3 * 3);
  },
);

test('a group that cannot move ends the command with what it waits for, and no further group is begun', async () => {
  world = await PlacementCluster.start({ groupCount: 8 });
  await world.add([4]);
  for (const node of world.cluster.nodes) node.on('membershipProgress', () => world.crash(4));
  const failed = world.complete(world.rebalance(3, { concurrency: 1, timeoutMs: 2_000 }));
  await expect(failed).rejects.toThrow(
    /group \d: waiting to .*node 4 does not answer; completed moves were not undone/,
  );
  const { groups } = await world.layout();
  expect(groups.filter(({ groupIdx, learners }) => groupIdx > 0 && learners.length > 0).length).toBeLessThan(
    2,
  );
});

test('a node that loses its disk gets its own groups back, and no others', async () => {
  world = await PlacementCluster.start({ voters: 4, groupCount: GROUPS });
  const { cluster } = world;
  await world.complete(world.rebalance(2));
  await world.complete(world.drain([4]));
  await world.complete(world.rebalance(3));
  const own = world.groupsAt(4);
  for (const groupIdx of own) await world.append(groupIdx, 'kept');
  cluster.loseDisk(4);
  await world.complete(cluster.boot(4));
  await cluster.until(
    'node 4 is ready',
    () => cluster.node(4).readiness().ready && world.groupsAt(4).length === own.length,
  );
  expect(world.groupsAt(4)).toEqual(own);
  for (const groupIdx of own) expect(await world.logAt(4, groupIdx)).toEqual(['kept']);
});

test.each([1, 2])(
  'replicas go and return under load while nodes crash (seed %d)',
  async (seed) => {
    // Even seeds make replicas return by a checkpoint, odd ones by the log.
    const node = { timeoutMs: 60_000, tuning: seed % 2 === 0 ? tuning : {} };
    world = await PlacementCluster.start({
      seed,
      voters: 5,
      groupCount: GROUPS,
      stateMachines: () => [new Queue()],
      node,
    });
    const { cluster } = world;
    const stop = new AbortController();
    // Node 1 never crashes, since its promises would not settle.
    const writers = upTo(GROUPS, 0).map(async (groupIdx) => {
      let last = 0;
      for (; !stop.signal.aborted; await world.sleep(150))
        expect(await cluster.node(1).machine(Queue, { groupIdx }).add('job')).toBe(++last);
      return last;
    });
    const crashes = (async () => {
      while (!stop.signal.aborted) {
        await world.sleep(cluster.random.between(100, 1_500));
        const nodeId = 2 + Math.floor(cluster.random.between(0, 4));
        world.crash(nodeId);
        await world.sleep(cluster.random.between(0, 300));
        await cluster.boot(nodeId);
      }
    })();
    const whenAllAnswer = async (command: () => Promise<unknown>): Promise<void> => {
      while (cluster.nodes.length < 5) await world.sleep(10);
      await command();
    };
    const commands = [
      () => world.rebalance(3),
      () => world.drain([1, 2]),
      () => world.rebalance(3),
      () => world.drain([3, 4]),
    ];
    for (const command of commands) await world.complete(whenAllAnswer(command));
    stop.abort();
    await world.complete(crashes);
    const added = await world.complete(Promise.all(writers));
    await cluster.waitForConvergence();
    expect(upTo(5).map((nodeId) => world.groupsAt(nodeId).length)).toEqual([4, 4, 1, 1, 4]);
    for (const each of cluster.nodes) {
      const sizes = added.map((_, groupIdx) => each.machine(Queue, { groupIdx }).size());
      expect(await world.complete(Promise.all(sizes))).toEqual(added);
    }
  },
  120_000,
);
