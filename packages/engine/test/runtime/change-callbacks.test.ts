/** What the callbacks promise at a start, in a joint change, and when a group returns or is made anew. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StateMachine, type Node } from '../../../node/src/index.ts';
import { closeAll, closesLater } from '@gaios/test-harness/alone';

afterEach(closeAll);

const start = async (options): Promise<TestCluster> => {
  const cluster = await TestCluster.start(options);
  closesLater(() => cluster.close());
  await cluster.advance(1_000);
  return cluster;
};

/** A single node whose group 0 has a master long before group 1 is replayed. Returns a function that starts it again. */
const slowToRestart = async () => {
  let delayMs = 0;
  class Slow extends StateMachine {
    readonly smId = 1;
    execute = () => new Promise((resolve) => cluster.clock.view().setTimer(delayMs, () => resolve(0)));
  }
  const cluster = await start({ voters: 1, stateMachines: () => [new Slow()] });
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, members: [1], kind: '' }));
  await cluster.complete(cluster.node(1).propose(1, Uint8Array.of(1), 1));
  await cluster.stop(1);
  delayMs = 3_000;
  return async (program: (boot: (options) => Promise<Node>) => Promise<void>) => {
    await cluster.complete(program((options) => cluster.boot(1, options)));
    await cluster.advance(3_000);
  };
};

test('onMasterChange can use the node after a slow restart', async () => {
  const restart = await slowToRestart();
  const mastered = new Set();
  await restart(async (boot) => {
    const node = await boot({
      onMasterChange: (groupIdx) => node.isMaster(groupIdx) && mastered.add(groupIdx),
    });
  });
  expect(mastered).toEqual(new Set([0, 1]));
});

test.each<[string, (node: Node) => unknown]>([
  ['isMaster is true', (node) => expect(node.isMaster(0)).toBe(true)],
  ['waitFor resolves', (node) => node.waitFor({ groupIdx: 0, master: 1 })],
  ['the node closes', (node) => void node.close()],
])('onMasterChange has been called when %s right after the start', async (_when, call) => {
  const restart = await slowToRestart();
  const told = [];
  await restart(async (boot) => {
    await call(await boot({ onMasterChange: (groupIdx) => told.push(groupIdx) }));
    expect(told.filter((groupIdx) => groupIdx === 0)).toHaveLength(1);
  });
});

test('the stored members and groups are reported once, before Node.run resolves', async () => {
  const restart = await slowToRestart();
  const told: string[] = [];
  await restart(async (boot) => {
    await boot({
      onMembershipChange: (groupIdx) => told.push(`members of ${groupIdx}`),
      onGroupChange: ({ groupIdx }) => told.push(`group ${groupIdx}`),
    });
    told.push('runs');
  });
  expect(told.slice(0, 4).toSorted()).toEqual(['group 0', 'group 1', 'members of 0', 'members of 1']);
  expect(told.slice(4)).toEqual(['runs']);
});

test('a callback that fails for lack of the node is called again, and no error is logged', async () => {
  const restart = await slowToRestart();
  const told: string[] = [];
  const errors = [];
  await restart(async (boot) => {
    const node = await boot({
      logger: { log: (level, message) => level === 'error' && errors.push(message) },
      onMembershipChange: (groupIdx) => told.push(`members of ${node.showMembership(groupIdx).groupIdx}`),
      onGroupChange: async ({ groupIdx }) => {
        const { nodeId } = node;
        told.push(await Promise.resolve(`group ${groupIdx} of ${nodeId}`));
      },
    });
  });
  expect(told.toSorted()).toEqual(['group 0 of 1', 'group 1 of 1', 'members of 0', 'members of 1']);
  expect(errors).toEqual([]);
});

test('a voter is listed as a voter for as long as a joint configuration needs it', async () => {
  const told = [];
  const cluster = await start({
    learners: 1,
    onMembershipChange: (self, _groupIdx, members) =>
      self === 1 && told.push(members.map(({ nodeId, role }) => nodeId + role[0]).join()),
  });
  const target = [1, 2, 4].map((nodeId) => ({ nodeId, address: cluster.addressOf(nodeId), role: 'voter' }));
  const learner = { nodeId: 3, address: cluster.addressOf(3), role: 'learner' };
  await cluster.complete(cluster.node(1).changeMembership(0, [...target, learner]));
  expect(told.slice(-2)).toEqual(['1v,2v,3v,4v', '1v,2v,3l,4v']);
});

test('a group that returns repeats no version, and one that is made anew begins again', async () => {
  const told = { masters: [], members: [] };
  const note = (versions) => (self, groupIdx, _what, version) =>
    self === 3 && groupIdx === 1 && versions.push(version);
  const cluster = await start({ onMasterChange: note(told.masters), onMembershipChange: note(told.members) });
  const node = cluster.node(1);
  const settle = async (call) => {
    await cluster.complete(call);
    await cluster.advance(3_000);
  };
  const create = () => settle(node.createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  await create();
  await settle(node.removeMember(1, 3));
  await settle(node.addLearner(1, 3, cluster.addressOf(3)));
  expect(told.members.at(-1)).toBe(node.showMembership(1).version);
  for (const versions of Object.values(told)) expect(versions).toEqual([...new Set(versions)]);
  await settle(node.destroyGroup(1));
  for (const versions of Object.values(told)) versions.length = 0;
  await create();
  expect(told.masters).toEqual([node.getMasterWithVersion(1).version]);
  expect(told.members.at(-1)).toBe(node.showMembership(1).version);
});
