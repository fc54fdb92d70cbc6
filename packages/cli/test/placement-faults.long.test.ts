/** `gaios rebalance` and `gaios drain` on virtual time, while commands are interrupted and nodes crash. */

import { afterEach, expect, test } from '@jest/globals';
import { Queue } from '../../node/test/machines/queue.ts';
import { tuning } from '../../node/test/checkpoint-cluster.ts';
import { PlacementCluster, upTo } from './placement-cluster.ts';

const GROUPS = 4;

let world: PlacementCluster;

afterEach(() => world.close());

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
    await expect(interrupted).rejects.toThrow('interrupted; completed moves stay done');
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
    /group \d: waiting to .*node 4 does not answer; completed moves stay done/,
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
