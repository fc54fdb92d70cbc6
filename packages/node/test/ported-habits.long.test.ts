/** Habits of programs that come from phxpaxos, and groups that leave their nodes. */

import { json } from 'node:stream/consumers';
import { afterEach, expect, jest, test } from '@jest/globals';
import { SMCtx, SnapshotStateMachine, StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

class Countdown extends SnapshotStateMachine {
  smId = 1;
  count = 0;
  execute() {
    return --this.count;
  }
  query() {
    return this.count;
  }
  beginSnapshot() {
    const copy = Buffer.from(`${this.count}`);
    async function* bytes() {
      yield await Promise.resolve(copy);
    }
    return { bytes: bytes(), abort() {} };
  }
  async loadSnapshot(_, bytes) {
    this.count = await json(bytes);
  }
}

let cluster;
afterEach(() => cluster.close());

const start = async (options) => {
  cluster = await TestCluster.start(options);
};
const propose = async (nodeId, groupIdx) =>
  (await cluster.complete(cluster.node(nodeId).propose(groupIdx, Uint8Array.of(1), 1))).result;
const create = (groupIdx, members) =>
  cluster.complete(cluster.node(1).createGroup({ groupIdx, members, kind: '' }));

const SHARED = 'groups 0 and 1 have the same object of Countdown (state machine 1)';

test('one object for several groups is refused before any machine is opened', async () => {
  const [one, open] = [new Countdown(), jest.fn()];
  const onDisk = () => Object.assign(new Countdown(), { smId: 2, getCheckpointInstanceId: open });
  cluster = new TestCluster({ voters: 1, groupCount: 2, stateMachines: () => [one, onDisk()] });
  const error = await cluster.startAll().catch((thrown) => thrown);
  expect(error.message).toContain(SHARED);
  expect(error.message).toContain('`static statePerGroup = true`');
  expect(open).not.toHaveBeenCalled();
});

test('a later group does not get the object of another one either', async () => {
  const one = new Countdown();
  await start({ voters: 1, stateMachines: (groupIdx) => (groupIdx === 2 ? [] : [one]) });
  await expect(create(1, [1])).rejects.toThrow('although its voters are up');
  await expect(propose(1, 1)).rejects.toThrow(SHARED);
  // A group that has never run here keeps no other group from starting.
  await cluster.restart(1);
  await create(2, [1]);
  expect(() => cluster.node(1).addStateMachine(2, one)).toThrow('groups 0 and 2 have the same object');
  await expect(propose(1, 2)).rejects.toMatchObject({ code: 'UNKNOWN_STATE_MACHINE' });
  expect(await propose(1, 0)).toBe(-1);
});

test('a node does not start with one object for the created groups that it has run', async () => {
  let one;
  await start({ stateMachines: () => [one ?? new Countdown()] });
  await create(1, [1, 2, 3]);
  await propose(1, 1);
  await cluster.stop(1);
  one = new Countdown();
  await expect(cluster.complete(cluster.boot(1))).rejects.toThrow(SHARED);
  one = undefined;
  await cluster.restart(1);
  expect(await propose(1, 1)).toBe(-2);
});

test('a class with `static statePerGroup` may serve all groups with one object', async () => {
  class Ported extends StateMachine {
    static statePerGroup = true;
    smId = 1;
    counts = [0, 0];
    execute(_, { groupIdx }) {
      return ++this.counts[groupIdx];
    }
  }
  const one = new Ported();
  await start({ voters: 1, groupCount: 2, stateMachines: () => [one] });
  expect([await propose(1, 0), await propose(1, 1), await propose(1, 1)]).toEqual([1, 1, 2]);
});

test.each([
  [false, 'before'],
  [false, 'after'],
  [-1, 'after'],
  [1, 'before'],
])('a load that returns %s %s reading stalls until it succeeds', async (result, when) => {
  let fails = false;
  class Ported extends Countdown {
    async loadSnapshot(_, bytes) {
      if (fails && when === 'after') await json(bytes);
      if (fails) return result;
      // A positive number after the last byte is only a count.
      return -(this.count = Number(await json(bytes)));
    }
  }
  await start({ voters: 1, stateMachines: () => [new Ported()] });
  await propose(1, 0);
  await cluster.complete(cluster.node(1).checkpoint(0));
  fails = true;
  await cluster.restart(1);
  await cluster.advance(5_000);
  await expect(propose(1, 0)).rejects.toThrow(`returned ${result}, which reports a failure`);
  fails = false;
  await cluster.advance(60_000);
  expect(await propose(1, 0)).toBe(-2);
});

test('a handle refuses an SMCtx', async () => {
  await start({ voters: 1 });
  expect(() => cluster.node(1).stateMachine(new SMCtx(1, {}))).toThrow('not an SMCtx');
});

test('a node is not the master of a group that runs elsewhere', async () => {
  await start({});
  await create(1, [2]);
  const node = cluster.node(1);
  node.dropMaster(1);
  expect([node.isMaster(1), node.holdsLease(1)]).toEqual([false, false]);
  for (const groupIdx of [2, 0.5]) expect(() => node.isMaster(groupIdx)).toThrow('there is no group');
});

test.each(['getMaster', 'getMasterWithVersion'])(
  '%s names the nodes that know the master',
  async (method) => {
    await start({});
    await create(1, [2]);
    await cluster.advance(5_000);
    const facts = expect.objectContaining({ members: [expect.objectContaining({ nodeId: 2 })] });
    expect(() => cluster.node(1)[method](1)).toThrow(
      expect.objectContaining({ code: 'NOT_A_MEMBER', facts }),
    );
    expect(cluster.node(2).getMaster(1)).toBe(2);
  },
);

test('a node whose replica lags is told that it has left the group', async () => {
  const told = [];
  await start({
    onMembershipChange: (nodeId, groupIdx, members) =>
      nodeId === 3 && groupIdx === 1 && told.push(members.map((member) => member.nodeId)),
    stateMachines: (_, nodeId) => [
      Object.assign(new Countdown(), {
        execute: () => nodeId === 3 && new Promise((done) => void cluster.clock.setTimer(900, done)),
      }),
    ],
  });
  await create(1, [1, 2, { nodeId: 3, role: 'learner' }]);
  await propose(1, 1);
  await cluster.complete(cluster.node(1).removeMember(1, 3));
  await cluster.advance(5_000);
  expect(told).toEqual([
    [1, 2, 3],
    [1, 2],
  ]);
});

test('a machine without removeGroup goes on with its files when its group returns, but not in another group', async () => {
  const files = new Map();
  class OnDisk extends StateMachine {
    smId = 1;
    constructor(name) {
      super();
      this.file = files.get(name) ?? files.set(name, { instanceId: 0, count: 0 }).get(name);
    }
    execute(_, { instanceId }) {
      this.file.instanceId = instanceId;
      return ++this.file.count;
    }
    getCheckpointInstanceId() {
      return this.file.instanceId;
    }
  }
  await start({
    stateMachines: (groupIdx, nodeId, _, life) => [new OnDisk(`${nodeId}/${groupIdx}/${nodeId < 3 && life}`)],
  });
  await create(1, [1, 2, 3]);
  await propose(3, 1);
  await cluster.complete(cluster.node(1).removeMember(1, 3));
  await cluster.advance(3_000);
  await propose(1, 1);
  await cluster.restart(3);
  await cluster.complete(cluster.node(1).addMember(1, 3, cluster.addressOf(3)));
  expect(await propose(3, 1)).toBe(3);

  await cluster.complete(cluster.node(1).destroyGroup(1));
  await create(1, [1, 2, 3]);
  await expect(propose(3, 1)).rejects.toMatchObject({ cause: { code: 'MACHINE_AHEAD_OF_LOG' } });
});

test('the event `executed` fires when a checkpoint has replaced the state', async () => {
  const machines = new Map();
  await start({
    node: { tuning: { holdLogCount: 0, cleanSettleMs: 0 } },
    stateMachines: (_, nodeId) => [machines.set(nodeId, new Countdown()).get(nodeId)],
  });
  const pushed = new Set();
  cluster
    .node(3)
    .on('executed', () => pushed.add(machines.get(3).count))
    .on('checkpointInstalled', () => pushed.add('installed'));
  cluster.partition([[1, 2]]);
  for (const count of [-1, -2, -3]) expect(await propose(1, 0)).toBe(count);
  await cluster.complete(cluster.node(1).checkpoint(0));
  await cluster.advance(15_000);
  cluster.heal();
  await cluster.waitForConvergence();
  expect([...pushed]).toEqual(expect.arrayContaining(['installed', -3]));
});
