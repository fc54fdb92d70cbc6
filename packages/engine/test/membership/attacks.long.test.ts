/**
 * Changes of the membership with faults at the worst moments. Each test is a schedule that could break something
 * (docs/membership.md).
 */

import { afterEach, describe, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { GaiosError, type Node } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { COUNTER, countersIn, text, type Counter } from '@gaios/test-harness/machines';
import { helpersOf, votersAt } from '../cluster-helpers.ts';

let cluster: TestCluster;
let machines: Map<number, Counter>;
let last = 0;
const { leader, followers } = helpersOf(() => cluster);

const start = async (voters = 3, learners = 0): Promise<void> => {
  machines = new Map();
  cluster = await TestCluster.start({
    voters,
    learners,
    stateMachines: countersIn(machines),
  });
};

afterEach(() => cluster.close());

const target = (...ids: number[]): { nodeId: number; address: string; role: 'voter' }[] =>
  ids.map((nodeId) => ({ nodeId, address: cluster.addressOf(nodeId), role: 'voter' }));
const runs = (nodeId: number): boolean => cluster.node(nodeId).status().groups[0]?.state === 'running';
const isJoint = (node: Node): boolean => node.showMembership(0).outgoing !== undefined;
/** How a call ends. Does not advance the time. */
const endOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'ok',
    (error: unknown) => (error instanceof GaiosError ? error.code : String(error)),
  );
const codeOf = (promise: Promise<unknown>): Promise<string> => cluster.complete(endOf(promise));
const propose = (nodeId: number, value: string): Promise<unknown> =>
  cluster.complete(cluster.node(nodeId).propose(0, text(value), COUNTER, { timeoutMs: 10_000 }));

/** Waits until the node has executed the change that binds its disk. */
const untilBound = (nodeId: number): Promise<void> =>
  cluster.until('the disk is bound', () => {
    const { formerDisks } = cluster.node(nodeId).showMembership(0);
    return runs(nodeId) && formerDisks.length > 0;
  });

/**
 * Checks that all these nodes run, have the same history with each of these values once, and execute new operations.
 */
const expectCalm = async (ids: readonly number[], values: readonly string[]): Promise<void> => {
  await cluster.until('all run', () => ids.every(runs));
  await cluster.until('no change is under way', () => ids.every((id) => !isJoint(cluster.node(id))));
  for (const id of ids) await propose(id, `last ${last++} of ${id}`);
  const upTo = Math.max(...ids.map((id) => cluster.node(id).status().groups[0]?.chosenUpTo ?? 0));
  for (const id of ids) await cluster.complete(cluster.node(id).waitFor({ groupIdx: 0, executedUpTo: upTo }));
  const logs = ids.map((id) => machines.get(id)?.log ?? []);
  for (const log of logs) expect(log).toEqual(logs[0]);
  expect(new Set(logs[0]).size).toBe(logs[0]?.length);
  expect(logs[0]).toEqual(expect.arrayContaining([...values]));
};

/** Lets time pass until the group has a joint configuration. */
const untilJoint = (ids: readonly number[]): Promise<void> =>
  cluster.until('the group is joint', () =>
    ids.some((id) => cluster.isRunning(id) && isJoint(cluster.node(id))),
  );

/**
 * Drops all facts until the returned function is called. The leader needs them to bind a disk and to leave a joint
 * configuration.
 */
const withoutFacts = (): (() => void) => {
  cluster.network.filter = ({ payload }) => decodePayload(payload).kind !== 'facts';
  return () => {
    cluster.network.filter = undefined;
  };
};

describe('lost disks', () => {
  test('of the first node of a cluster that has grown, whose options name the others by now', async () => {
    await start(1);
    await propose(1, 'a');
    for (const id of [2, 3]) {
      await cluster.addNode(id);
      await cluster.complete(leader().addMember(0, id, cluster.addressOf(id)));
    }
    cluster.loseDisk(1);
    await cluster.waitForLeaders();
    // With the options of its first start it would be the only initial voter, and would bootstrap another cluster.
    await cluster.complete(cluster.boot(1, { nodes: target(1, 2, 3) }));
    await untilBound(1);
    await expectCalm([1, 2, 3], ['a']);
  });

  test('of the first node of a cluster that has grown, which must not bootstrap anything again', async () => {
    await start(1);
    await propose(1, 'a');
    for (const id of [2, 3]) {
      await cluster.addNode(id);
      await cluster.complete(leader().addMember(0, id, cluster.addressOf(id)));
    }
    cluster.loseDisk(1);
    // The options of its first start name no other node.
    await cluster.complete(cluster.boot(1, { bootstrap: false, nodes: target(1) }));
    await cluster.advance(30_000);
    expect(cluster.node(1).status().groups[0]).toMatchObject({ state: 'joining', executedUpTo: 0 });
    await cluster.stop(1);
    await cluster.complete(cluster.boot(1, { bootstrap: false, nodes: target(1, 2, 3) }));
    await untilBound(1);
    await expectCalm([1, 2, 3], ['a']);
  });

  test('of the leader of three', async () => {
    await start();
    await propose(1, 'a');
    const gone = leader().nodeId;
    cluster.loseDisk(gone);
    await cluster.complete(cluster.boot(gone));
    await untilBound(gone);
    await expectCalm([1, 2, 3], ['a']);
  });

  test('of all nodes, one after the other', async () => {
    await start();
    for (const id of [1, 2, 3]) {
      await propose(id, `v${id}`);
      cluster.loseDisk(id);
      await cluster.complete(cluster.boot(id));
      await cluster.until('bound', () => runs(id));
    }
    await expectCalm([1, 2, 3], ['v1', 'v2', 'v3']);
  });

  test('of a new node while it is added', async () => {
    await start();
    await cluster.addNode(4);
    const added = endOf(leader().addMember(0, 4, cluster.addressOf(4), { timeoutMs: 20_000 }));
    for (let i = 0; i < 3; i++) {
      await cluster.advance(40);
      cluster.loseDisk(4);
      await cluster.complete(cluster.boot(4));
    }
    expect(await cluster.complete(added)).toBe('ok');
    await expectCalm([1, 2, 3, 4], []);
  });

  test.each([
    ['a voter of the old side', 2],
    ['a voter of the new side', 5],
    ['a voter of both sides', 3],
  ])('of %s in the middle of a joint change', async (_what, nodeId) => {
    await start();
    await propose(1, 'a');
    await cluster.addNode(4);
    await cluster.addNode(5);
    const change = endOf(leader().changeMembership(0, target(3, 4, 5), { timeoutMs: 40_000 }));
    await untilJoint([1, 2, 3]);
    const go = withoutFacts();
    cluster.loseDisk(nodeId);
    await cluster.advance(3_000);
    await cluster.complete(cluster.boot(nodeId));
    await cluster.advance(1_000);
    go();
    expect(await cluster.complete(change)).toBe('ok');
    await expectCalm([3, 4, 5], ['a']);
  });

  test('of a removed node that is added again under its id', async () => {
    await start();
    const [gone = 0] = followers();
    await cluster.complete(leader().removeMember(0, gone));
    cluster.loseDisk(gone);
    const added = endOf(leader().addMember(0, gone, cluster.addressOf(gone), { timeoutMs: 20_000 }));
    await cluster.advance(200);
    await cluster.complete(cluster.boot(gone));
    expect(await cluster.complete(added)).toBe('ok');
    await expectCalm([1, 2, 3], []);
  });
});

describe('former disks', () => {
  test('a removed node that is added again with its old disk does not run; with an empty disk it does', async () => {
    await start();
    const [gone = 0] = followers();
    await cluster.complete(leader().removeMember(0, gone));
    expect(await codeOf(leader().addMember(0, gone, cluster.addressOf(gone), { timeoutMs: 3_000 }))).toBe(
      'TIMEOUT',
    );
    expect(runs(gone)).toBe(false);
    cluster.loseDisk(gone);
    await cluster.complete(cluster.boot(gone));
    await cluster.until('the new disk is bound', () => runs(gone));
    expect(await codeOf(leader().promote(0, gone, { timeoutMs: 5_000 }))).toBe('ok');
    await expectCalm([1, 2, 3], []);
  });

  test('a node that missed its removal and its return does not run with its old disk', async () => {
    await start();
    const [gone = 0, other = 0] = followers();
    const { nodeId: leads } = leader();
    cluster.partition([[leads, other], [gone]]);
    await cluster.complete(cluster.node(leads).removeMember(0, gone));
    const again = endOf(
      cluster.node(leads).addMember(0, gone, cluster.addressOf(gone), { timeoutMs: 5_000 }),
    );
    await cluster.advance(2_000);
    cluster.heal();
    expect(await cluster.complete(again)).toBe('TIMEOUT');
    expect(runs(gone)).toBe(false);
    cluster.loseDisk(gone);
    await cluster.complete(cluster.boot(gone));
    await cluster.until('bound', () => runs(gone));
  });
});

describe('concurrent changes', () => {
  test('two nodes ask for the same target: both succeed', async () => {
    await start();
    await cluster.addNode(4);
    const [a = 0] = followers();
    const ends = await cluster.complete(
      Promise.all([
        endOf(
          leader().changeMember(0, 1, { nodeId: 4, address: cluster.addressOf(4) }, { timeoutMs: 20_000 }),
        ),
        endOf(
          cluster
            .node(a)
            .changeMember(0, 1, { nodeId: 4, address: cluster.addressOf(4) }, { timeoutMs: 20_000 }),
        ),
      ]),
    );
    expect(ends).toEqual(['ok', 'ok']);
    await expectCalm([2, 3, 4], []);
  });

  test('two nodes remove each other: only one succeeds', async () => {
    await start();
    const [a = 0, b = 0] = followers();
    const ends = await cluster.complete(
      Promise.all([
        endOf(cluster.node(a).removeMember(0, b, { timeoutMs: 10_000 })),
        endOf(cluster.node(b).removeMember(0, a, { timeoutMs: 10_000 })),
      ]),
    );
    expect(ends.filter((end) => end === 'ok')).toHaveLength(1);
    expect(votersAt(leader())).toHaveLength(2);
    await expectCalm(votersAt(leader()), []);
  });

  test('all nodes leave at once: one stays', async () => {
    await start();
    const ends = await cluster.complete(
      Promise.all([1, 2, 3].map((id) => endOf(cluster.node(id).leave(0, { timeoutMs: 20_000 })))),
    );
    expect(ends.filter((end) => end === 'ok').length).toBe(3 - votersAt(leader()).length);
    await expectCalm(votersAt(leader()), []);
  });

  test('a takeBack while the leader leaves the joint configuration: either it or the change succeeds', async () => {
    await start();
    await cluster.addNode(4);
    await cluster.addNode(5);
    const [a = 0, b = 0] = followers();
    const change = endOf(cluster.node(a).changeMembership(0, target(3, 4, 5), { timeoutMs: 20_000 }));
    await untilJoint([1, 2, 3]);
    const back = endOf(cluster.node(b).takeBack(0, { timeoutMs: 20_000 }));
    const ends = [await cluster.complete(change), await cluster.complete(back)];
    const voters = votersAt(leader());
    expect([ends, voters]).toEqual(
      voters.includes(4)
        ? [
            ['ok', 'VERSION_CONFLICT'],
            [3, 4, 5],
          ]
        : [
            ['VERSION_CONFLICT', 'ok'],
            [1, 2, 3],
          ],
    );
    await expectCalm(votersAt(leader()), []);
  });

  test('a change cannot be taken back while its new voters are down, and ends when they come back', async () => {
    await start();
    await cluster.addNode(4);
    await cluster.addNode(5);
    const change = endOf(cluster.node(3).changeMembership(0, target(3, 4, 5), { timeoutMs: 20_000 }));
    await untilJoint([1, 2, 3]);
    const go = withoutFacts();
    cluster.crash(4);
    cluster.crash(5);
    await cluster.advance(2_000);
    go();
    const back = endOf(cluster.node(2).takeBack(0, { timeoutMs: 10_000 }));
    expect([await cluster.complete(back), isJoint(cluster.node(2))]).toEqual(['QUORUM_AT_RISK', true]);
    await cluster.complete(cluster.boot(4));
    await cluster.complete(cluster.boot(5));
    expect(await cluster.complete(change)).toBe('ok');
    await cluster.until('the change is over', () => !isJoint(leader()));
    await expectCalm(votersAt(leader()), []);
  });
});

describe('few voters', () => {
  test('three voters become one, which did not lead and continues alone', async () => {
    await start();
    for (const id of [1, 2, 3]) await propose(id, `v${id}`);
    const [stays = 0] = followers();
    await cluster.complete(leader().changeMembership(0, target(stays)));
    for (const id of [1, 2, 3]) if (id !== stays) await cluster.retire(id);
    await expectCalm([stays], ['v1', 'v2', 'v3']);
    await cluster.restart(stays);
    await cluster.waitForLeaders();
    await expectCalm([stays], []);
  });

  test('a single voter hands over to another and leaves', async () => {
    await start(1);
    await cluster.addNode(2);
    await cluster.complete(
      leader().changeMember(0, 1, { nodeId: 2, address: cluster.addressOf(2) }, { timeoutMs: 20_000 }),
    );
    await cluster.retire(1);
    await expectCalm([2], []);
  });
});
