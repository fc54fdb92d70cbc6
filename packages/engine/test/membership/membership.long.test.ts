/** Changes of the membership, in whole nodes on virtual time (docs/membership.md). */

import { afterEach, describe, expect, test } from '@jest/globals';
import {
  bounded,
  session,
  GaiosError,
  type MembershipOperation,
  type NodeEvents,
} from '../../../node/src/index.ts';
import { decodePayload } from '@gaios/proto';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';
import { helpersOf, votersAt } from '../cluster-helpers.ts';

let cluster: TestCluster;
let machines: Map<number, Counter>;
/** The versions that `onMembershipChange` told each node, in order, with one list per start. */
let told: Map<number, number[][]>;
const { leader, follower, refusedWith } = helpersOf(() => cluster);

const start = async (options: TestClusterOptions = {}): Promise<void> => {
  machines = new Map();
  told = new Map();
  cluster = await TestCluster.start({
    stateMachines: (_, nodeId) => {
      const machine = new Counter();
      machines.set(nodeId, machine);
      told.set(nodeId, [...(told.get(nodeId) ?? []), []]);
      return [machine];
    },
    onMembershipChange: (nodeId, _, _members, version) => void told.get(nodeId)?.at(-1)?.push(version),
    ...options,
  });
};

const at = (nodeId: number): { readonly nodeId: number; readonly address: string } => ({
  nodeId,
  address: cluster.addressOf(nodeId),
});
const voters = (...ids: number[]): { nodeId: number; address: string; role: 'voter' }[] =>
  ids.map((nodeId) => ({ ...at(nodeId), role: 'voter' }));

/** Clients that propose through any running node until they are stopped. Remembers what was acknowledged. */
class Load {
  readonly acknowledged: string[] = [];
  readonly #loops: Promise<void>[];
  #stopped = false;
  #next = 0;

  constructor(clients: number) {
    this.#loops = Array.from({ length: clients }, () => this.#loop());
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await cluster.complete(Promise.all(this.#loops));
  }

  async #loop(): Promise<void> {
    while (!this.#stopped) {
      const value = `v${this.#next++}`;
      const able = cluster.nodes.filter((node) => node.status().groups[0]?.state === 'running');
      const node = able[this.#next % able.length];
      try {
        if (node !== undefined) {
          const proposed = node.propose(0, text(value), COUNTER, { timeoutMs: 2_000 });
          const isDone = proposed.then(() => true);
          // A call to a process that was killed never ends.
          const gone = new Promise<false>((resolve) => {
            cluster.clock.setTimer(4_000, () => resolve(false));
          });
          if (await Promise.race([isDone, gone])) this.acknowledged.push(value);
        }
      } catch (error) {
        if (!(error instanceof GaiosError)) throw error;
      }
      await new Promise<void>((resolve) => void cluster.clock.setTimer(5, resolve));
    }
  }
}

/** Checks that nothing acknowledged is lost, nothing was executed twice, and all nodes have executed the same. */
const expectIntact = async (load: Load): Promise<void> => {
  await load.stop();
  await cluster.waitForConvergence();
  const logs = cluster.nodes.map(({ nodeId }) => machines.get(nodeId)?.log ?? []);
  const [first = []] = logs;
  for (const log of logs) expect(log).toEqual(first);
  expect(new Set(first).size).toBe(first.length);
  expect(first).toEqual(expect.arrayContaining(load.acknowledged));
  expect(load.acknowledged.length).toBeGreaterThan(20);
};

afterEach(async () => {
  cluster.heal();
  await cluster.close();
});

describe('membership', () => {
  test('new voters that cannot execute yet are not given the lead', async () => {
    await start({ stateMachines: (_, nodeId) => (nodeId > 3 ? [] : [new Counter()]) });
    await cluster.complete(leader().propose(0, text('a'), COUNTER));
    for (const nodeId of [4, 5, 6]) await cluster.addNode(nodeId);
    const leaders: number[] = [];
    const node = leader();
    node.on('leaderChange', ({ leader: next }) => leaders.push(next));
    const change = node.changeMembership(0, voters(4, 5, 6), { timeoutMs: 60_000 });
    await cluster.advance(20_000);
    expect(leaders).toEqual([]);
    for (const nodeId of [4, 5, 6]) cluster.node(nodeId).addStateMachine(0, new Counter());
    await cluster.complete(change);
    expect(votersAt(cluster.node(4))).toEqual([4, 5, 6]);
  });

  test('a group grows from one voter to three and five, and shrinks to three and one, under load', async () => {
    await start({ voters: 1 });
    const load = new Load(3);
    for (const nodeId of [2, 3]) await cluster.addNode(nodeId);
    await cluster.complete(cluster.node(1).changeMembership(0, voters(1, 2, 3)));
    expect(votersAt(cluster.node(1))).toEqual([1, 2, 3]);
    for (const nodeId of [4, 5]) {
      await cluster.addNode(nodeId);
      const { address } = at(nodeId);
      await cluster.complete(cluster.node(2).addMember(0, nodeId, address));
    }
    expect(votersAt(cluster.node(2))).toEqual([1, 2, 3, 4, 5]);
    await cluster.complete(cluster.node(3).changeMembership(0, voters(3, 4, 5)));
    for (const nodeId of [1, 2]) await cluster.retire(nodeId);
    await cluster.complete(cluster.node(4).changeMembership(0, voters(4)));
    for (const nodeId of [3, 5]) await cluster.retire(nodeId);
    await cluster.advance(1_000);
    await expectIntact(load);
    expect(votersAt(cluster.node(4))).toEqual([4]);
  });

  test('a group grows from three voters to seven at once, and removes one that is lost, under load', async () => {
    await start();
    const load = new Load(3);
    for (const nodeId of [4, 5, 6, 7]) await cluster.addNode(nodeId);
    const all = [1, 2, 3, 4, 5, 6, 7];
    await cluster.complete(cluster.node(2).changeMembership(0, voters(...all)));
    expect(votersAt(cluster.node(2))).toEqual(all);
    cluster.crash(7);
    await cluster.complete(cluster.node(5).removeMember(0, 7));
    expect(votersAt(cluster.node(5))).toEqual(all.slice(0, 6));
    await expectIntact(load);
  });

  test('one of three voters is replaced by another', async () => {
    await start();
    const load = new Load(2);
    const gone = follower().nodeId;
    await cluster.addNode(4);
    const steps: string[] = [];
    leader().on('membershipProgress', (event) => {
      if (event.kind === 'executed') steps.push(event.step);
    });
    const { steps: done } = await cluster.complete(leader().changeMember(0, gone, at(4)));
    expect(done).toEqual(['prepare', 'enterJoint', 'leaveJoint']);
    expect(steps).toEqual(done);
    await cluster.retire(gone);
    await expectIntact(load);
    expect(votersAt(leader())).toEqual([1, 2, 3, 4].filter((id) => id !== gone));
  });

  test('a leader that removes itself hands over first', async () => {
    await start();
    const load = new Load(2);
    const gone = leader();
    const duties: string[] = [];
    gone.on('membershipDuty', ({ kind }) => duties.push(kind));
    await cluster.complete(gone.leave(0));
    expect(duties).toContain('handingOver');
    await cluster.retire(gone.nodeId);
    await cluster.waitForLeaders();
    await expectIntact(load);
    expect(votersAt(leader())).toEqual(cluster.nodeIds);
  });

  test('a learner executes, proposes once it is bound, and serves all reads but those that need a lease', async () => {
    await start();
    await cluster.addNode(4);
    await cluster.complete(leader().addLearner(0, 4, cluster.addressOf(4)));
    const learner = cluster.node(4);
    await cluster.until('the learner is bound', () => learner.status().groups[0]?.state === 'running');
    const { instanceId } = await cluster.complete(learner.propose(0, text('a'), COUNTER));
    const { gid } = learner.showMembership(0);
    for (const consistency of ['local', bounded(100), session(gid, 0, instanceId), 'linearizable'] as const) {
      const { result } = await cluster.complete(learner.read(0, COUNTER, 'log', { consistency }));
      expect(result).toEqual(['a']);
    }
    expect(votersAt(learner)).toEqual([1, 2, 3]);
    await cluster.complete(leader().promote(0, 4));
    expect(votersAt(leader())).toEqual([1, 2, 3, 4]);
    await cluster.complete(leader().demote(0, 4));
    expect(votersAt(leader())).toEqual([1, 2, 3]);
  });

  test('a learner that is not ready is not promoted', async () => {
    await start();
    await cluster.complete(leader().addLearner(0, 4, cluster.addressOf(4)));
    await refusedWith(leader().promote(0, 4), 'LEARNER_BEHIND');
    const stranger = await cluster.addNode(5);
    await refusedWith(stranger.addMember(0, 5, cluster.addressOf(5)), 'NOT_A_MEMBER');
    expect(votersAt(leader())).toEqual([1, 2, 3]);
  });

  test('a node whose disk is lost rebuilds, is bound again and votes, and reports each step', async () => {
    await start();
    const load = new Load(2);
    await cluster.advance(200);
    const { nodeId } = follower();
    const before = cluster.disk(nodeId);
    const duties: string[] = [];
    leader().on('membershipDuty', ({ kind, line }) => duties.push(`${kind}: ${line}`));
    cluster.loseDisk(nodeId);
    const node = await cluster.complete(cluster.boot(nodeId));
    await cluster.until('the node runs again', () => node.status().groups[0]?.state === 'running');
    expect(duties.map((duty) => duty.split(':')[0])).toEqual(['diskUnbound', 'binding']);
    expect(leader().status().groups[0]?.membershipSteps).toEqual([]);
    // Its vote counts: there is a quorum without the other follower.
    const other = cluster.nodeIds.find((id) => id !== nodeId && id !== leader().nodeId) ?? 0;
    cluster.crash(other);
    await cluster.complete(leader().propose(0, text('with its vote'), COUNTER));
    await cluster.complete(cluster.boot(other));
    await expectIntact(load);
    // The old disk comes back. It is never bound again, and does not affect the new one.
    cluster.crash(nodeId);
    const copy = await cluster.complete(cluster.bootOn(nodeId, before));
    await cluster.until('the old disk is refused', () =>
      duties.some((duty) => duty.startsWith('diskRefused')),
    );
    await cluster.until(
      'the node knows it',
      () => copy.status().groups[0]?.reason?.includes('empty folder') === true,
    );
    await refusedWith(copy.propose(0, text('x'), COUNTER), 'NOT_A_MEMBER');
  });

  test.each([1, 2, 3, 4])(
    'a new disk is bound even if the lease expires before each heartbeat is answered (%d)',
    async (seed) => {
      await start({ seed, node: { tuning: { heartbeatIntervalMs: 20, electionTimeoutMs: 110 } } });
      cluster.network.setBehaviour({ delayMs: [43, 43.2] });
      await cluster.advance(1_000 + seed * 5);
      const { nodeId } = follower();
      const duties: string[] = [];
      for (const node of cluster.nodes) node.on('membershipDuty', ({ kind }) => void duties.push(kind));
      cluster.loseDisk(nodeId);
      const node = await cluster.complete(cluster.boot(nodeId));
      await cluster.until('the node runs again', () => node.status().groups[0]?.state === 'running', 2_000);
      expect(duties.filter((kind) => kind === 'binding').length).toBeLessThan(10);
    },
  );

  test('invalid changes are refused, and change nothing', async () => {
    await start();
    const node = leader();
    const { version } = node.showMembership(0);
    const four = cluster.addressOf(4);
    await refusedWith(node.addMember(0, 0, four), 'INVALID_NODE_ID');
    await refusedWith(node.addMember(0, 65_536, four), 'INVALID_NODE_ID');
    await refusedWith(node.addMember(0, 2, four), 'DUPLICATE_MEMBER');
    await refusedWith(node.addMember(0, 4, 'nowhere'), 'INVALID_ADDRESS');
    await refusedWith(node.addMember(0, 4, cluster.addressOf(2)), 'ADDRESS_IN_USE');
    await refusedWith(node.removeMember(0, 4), 'UNKNOWN_MEMBER');
    await refusedWith(node.promote(0, 4), 'UNKNOWN_MEMBER');
    await refusedWith(node.changeMembership(0, []), 'NO_VOTERS');
    await refusedWith(node.changeMembership(0, [{ ...at(1), role: 'learner' }]), 'NO_VOTERS');
    await refusedWith(node.takeBack(0), 'NOTHING_UNDER_WAY');
    await refusedWith(node.removeMember(1, 2), 'UNKNOWN_GROUP');
    await refusedWith(node.removeMember(0, 2, { version: version + 1 }), 'VERSION_CONFLICT');
    await refusedWith(node.removeMember(0, 2, { timeoutMs: -1 }), 'INVALID_ARGUMENT');
    await refusedWith(node.removeMember(0, 2, { signal: AbortSignal.abort() }), 'ABORTED');
    expect(node.showMembership(0).version).toBe(version);
  });

  test.each([
    ['no operation', undefined],
    ['a misspelt kind', { kind: 'removemember', nodeId: 3 }],
    ['a target that is not a list', { kind: 'changeMembership', target: 'all' }],
  ])('%s is refused, and the node continues', async (_, mistake) => {
    await start();
    const node = leader();
    const operation = mistake as unknown as MembershipOperation;
    await refusedWith(node.planMembership(0, operation), 'INVALID_ARGUMENT');
    await refusedWith(node.changeAllGroups(operation), 'INVALID_ARGUMENT');
    await cluster.advance(1_000);
    const { members } = await cluster.complete(node.removeMember(0, follower().nodeId));
    expect(members).toHaveLength(2);
  });

  test('the last voter cannot be removed', async () => {
    await start({ voters: 1 });
    await refusedWith(cluster.node(1).leave(0), 'LAST_VOTER');
    await refusedWith(cluster.node(1).demote(0, 1), 'LAST_VOTER');
    expect(votersAt(cluster.node(1))).toEqual([1]);
  });

  test('a change that would leave the group without a quorum is refused, as the plan shows; one that repairs it is made', async () => {
    await start();
    const down = follower().nodeId;
    cluster.crash(down);
    await cluster.advance(2_000);
    const rest = cluster.nodes.map(({ nodeId }) => nodeId);
    const plan = await cluster.complete(leader().planMembership(0, { kind: 'addMember', ...at(4) }));
    expect(plan.stages[0]?.critical).toEqual(rest);
    const gone = rest.find((id) => id !== leader().nodeId) ?? 0;
    await refusedWith(leader().removeMember(0, gone), 'QUORUM_AT_RISK');
    await cluster.complete(leader().removeMember(0, down));
    expect(votersAt(leader())).toEqual(rest);
  });

  test('a change waits until a quorum of the new voters has fortified the leader, unless it is forced', async () => {
    await start({ voters: 1 });
    await cluster.addNode(2);
    cluster.network.filter = ({ from, payload }) => {
      const decoded = decodePayload(payload);
      const isFortified =
        decoded.kind === 'messages' && decoded.messages.some(({ message }) => message.kind === 'Fortified');
      return from !== 2 || !isFortified;
    };
    await cluster.complete(leader().addLearner(0, 2, cluster.addressOf(2)));
    await cluster.until('node 2 is bound', () => cluster.node(2).status().groups[0]?.state === 'running');
    for (const node of [leader(), cluster.node(2)])
      await refusedWith(node.promote(0, 2, { timeoutMs: 1_000 }), 'TIMEOUT');
    expect(votersAt(leader())).toEqual([1]);
    await cluster.complete(leader().promote(0, 2, { force: true }));
    expect(votersAt(leader())).toEqual([1, 2]);
  });

  test('there is one change at a time, whether at one node or at two', async () => {
    await start();
    const first = leader().addMember(0, 4, cluster.addressOf(4), { timeoutMs: 3_000 });
    await refusedWith(leader().removeMember(0, 3), 'CHANGE_UNDER_WAY');
    await cluster.advance(500);
    const { address } = at(5);
    // The first change waits for node 4, which was not started. Meanwhile another node makes another change.
    const other = cluster.complete(follower().addLearner(0, 5, address));
    await refusedWith(first, 'VERSION_CONFLICT');
    await other;
    expect(
      leader()
        .showMembership(0)
        .members.map(({ nodeId }) => nodeId),
    ).toEqual([1, 2, 3, 4, 5]);
    await refusedWith(leader().promote(0, 4, { timeoutMs: 500 }), 'LEARNER_BEHIND');
    const late = leader().addMember(0, 6, cluster.addressOf(6), { timeoutMs: 500 });
    await refusedWith(late, 'TIMEOUT');
    expect(votersAt(leader())).toEqual([1, 2, 3]);
  });

  test('the address of a node that is down can be changed, and the node is told of it when it returns', async () => {
    await start();
    const down = follower().nodeId;
    cluster.crash(down);
    await cluster.complete(leader().changeAddress(0, down, 'elsewhere:7'));
    const version = leader().showMembership(0).version;
    await cluster.complete(cluster.boot(down));
    await cluster.waitForConvergence();
    const { members } = cluster.node(down).showMembership(0);
    expect(members.find(({ nodeId }) => nodeId === down)?.address).toBe('elsewhere:7');
    // First the version that is stored at the start, then the one that is executed.
    expect(told.get(down)?.at(-1)).toEqual([1, version]);
    expect(told.get(leader().nodeId)?.at(-1)).toEqual([1, version]);
    await cluster.restart(down);
    expect(told.get(down)?.at(-1)).toEqual([version]);
  });

  test('a removed node that starts again does not change the master', async () => {
    await start();
    const { nodeId } = follower();
    await cluster.complete(leader().removeMember(0, nodeId));
    const master = leader().getMasterWithVersion(0);
    const changes: NodeEvents['masterChange'][0][] = [];
    for (const node of cluster.nodes)
      if (node.nodeId !== nodeId) node.on('masterChange', (change) => changes.push(change));
    await cluster.restart(nodeId);
    await cluster.advance(60_000);
    expect(changes).toEqual([]);
    expect(leader().getMasterWithVersion(0)).toEqual(master);
  }, 30_000);

  test('changeAllGroups changes all groups', async () => {
    await start({ groupCount: 3 });
    await cluster.addNode(4);
    const outcomes = await cluster.complete(
      cluster.node(1).changeAllGroups({ kind: 'addMember', nodeId: 4, address: cluster.addressOf(4) }),
    );
    expect(outcomes.map((each) => 'changed' in each && each.changed.members.length)).toEqual([4, 4, 4]);
    for (const groupIdx of [0, 1, 2]) {
      await cluster.complete(cluster.node(4).propose(groupIdx, text('a'), COUNTER));
    }
  });

  test('a node joins group 0 before all other groups, and leaves it last', async () => {
    await start({ groupCount: 3 });
    await cluster.addNode(4);
    const node = cluster.node(1);
    const steps: string[] = [];
    node.on('membershipProgress', ({ kind, groupIdx }) => {
      if (kind === 'planned' || kind === 'executed') steps.push(`${kind} ${groupIdx}`);
    });
    await cluster.complete(
      node.changeAllGroups({ kind: 'addLearner', nodeId: 4, address: cluster.addressOf(4) }),
    );
    expect(steps.indexOf('executed 0')).toBeLessThan(steps.indexOf('planned 1'));
    expect(steps.indexOf('executed 0')).toBeLessThan(steps.indexOf('planned 2'));
    steps.length = 0;
    const outcomes = await cluster.complete(node.changeAllGroups({ kind: 'removeMember', nodeId: 4 }));
    expect(outcomes).toMatchObject([{ groupIdx: 0 }, { groupIdx: 1 }, { groupIdx: 2 }]);
    expect(outcomes.every((each) => 'changed' in each)).toBe(true);
    expect(steps.indexOf('planned 0')).toBeGreaterThan(steps.indexOf('executed 1'));
    expect(steps.indexOf('planned 0')).toBeGreaterThan(steps.indexOf('executed 2'));
  });

  test('nodes ask each other for facts only when there is something to do', async () => {
    await start();
    await cluster.advance(2_000);
    let asked = 0;
    cluster.network.filter = ({ payload }) => {
      if (decodePayload(payload).kind === 'facts') asked++;
      return true;
    };
    await cluster.advance(5_000);
    expect(asked).toBe(0);
    await cluster.complete(leader().planMembership(0, { kind: 'removeMember', nodeId: 1 }));
    expect(asked).toBe(4);
    await cluster.advance(5_000);
    expect(asked).toBe(4);
  });
});
