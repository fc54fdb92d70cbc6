/** An online repair leaves one history, whenever the lost nodes return. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { Discovery } from '../../../autopilot/src/discovery/discovery.ts';
import { autopilotOf, repairOf } from '../../../node/src/node.ts';
import { TestCluster } from '@gaios/testkit/cluster';

class Counter extends StateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
}

let cluster;

afterEach(() => {
  jest.restoreAllMocks();
  return cluster.close();
});

const start = async (options) => {
  const node = { tuning: { heartbeatIntervalMs: 300 } };
  cluster = await TestCluster.start({ stateMachines: () => [new Counter()], node, ...options });
  await add(1);
};
const add = (nodeId, groupIdx = 0) =>
  cluster.complete(cluster.node(nodeId).propose(groupIdx, Uint8Array.of(1), 1));
const plan = (nodeId) => cluster.complete(repairOf(cluster.node(nodeId)).plan());
const confirm = (nodeId, hash) =>
  cluster.complete(repairOf(cluster.node(nodeId)).apply(hash, false, 'production'));
const noticesOf = (nodeId) => cluster.node(nodeId).status().notices.join('\n');
const hasStopped = (nodeId) => cluster.node(nodeId).status().state === 'storage-failed';

/** Resolves with the hash of the repair, which is pending then. */
const repairAfter = async (lose) => {
  lose();
  await cluster.advance(6_000);
  const { hash } = await plan(1);
  await confirm(1, hash);
  return hash;
};
const crashing = () => [2, 3].forEach((nodeId) => cluster.crash(nodeId));
const cuttingOff = () => cluster.partition([[1], [2, 3]]);

test.each([true, false])(
  'voters that were cut off stop when they meet the survivor (discover: %s)',
  async (discover) => {
    await start({ discover });
    await repairAfter(cuttingOff);
    await cluster.restart(1);
    await add(1);
    await add(2);
    cluster.heal();
    await cluster.until('the old voters have stopped', () => hasStopped(2) && hasStopped(3), 15_000);
    expect(noticesOf(2)).toContain('has repaired its cluster');
    await add(1);

    // They know it after a restart, although they no longer reach the survivor.
    cuttingOff();
    crashing();
    const errors = [];
    for (const nodeId of [2, 3]) cluster.boot(nodeId).catch(({ code }) => errors.push(code));
    await cluster.advance(20_000);
    expect(cluster.nodes.map(({ nodeId }) => nodeId)).toEqual([1]);
    expect(errors).toEqual(discover ? [] : ['NOT_A_MEMBER', 'NOT_A_MEMBER']);
  },
);

test('the version of a master after a repair is above those that the lost voters have had', async () => {
  await start();
  const versionAt = (nodeId) => cluster.node(nodeId).getMasterWithVersion(0).version;
  await repairAfter(cuttingOff);
  for (let count = 0; count < 5; count++) await add(2);
  for (const nodeId of [2, 3]) await cluster.restart(nodeId, 'kept');
  await add(2);
  const lost = versionAt(2);
  await cluster.restart(1);
  await add(1);
  const version = versionAt(1);
  expect(version).toBeGreaterThan(lost);
  const fenced = (ifMasterVersion) =>
    cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1, { ifMasterVersion }));
  await expect(fenced(lost)).rejects.toMatchObject({ code: 'MASTER_CHANGED' });
  expect((await fenced(version)).result).toBe(3);
  await cluster.restart(1, 'kept');
  expect([(await add(1)).result, versionAt(1) > version]).toEqual([4, true]);
});

test('a repair that is told nothing makes a copy, which stops the old voters only once it is promoted', async () => {
  await start();
  cuttingOff();
  await cluster.advance(6_000);
  const { copyId } = await cluster.complete(repairOf(cluster.node(1)).apply((await plan(1)).hash, false));
  await cluster.restart(1);
  expect(noticesOf(1)).toContain(`promoteCopy: ${copyId}`);
  cluster.heal();
  await cluster.advance(20_000);
  expect([hasStopped(2), hasStopped(3), (await add(2)).result]).toEqual([false, false, 2]);

  cluster.crash(1);
  await cluster.complete(cluster.boot(1, { promoteCopy: copyId }));
  await cluster.until('the old voters have stopped', () => hasStopped(2) && hasStopped(3), 15_000);
  expect(noticesOf(1)).not.toContain('is a copy');
});

test('a repair that leaves group 0 as it is makes no copy', async () => {
  await start({ learners: 2 });
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [1, 4, 5] }));
  await add(1, 1);
  for (const nodeId of [4, 5]) cluster.crash(nodeId);
  await cluster.advance(6_000);
  const { hash } = await plan(1);
  const apply = (purpose) => cluster.complete(repairOf(cluster.node(1)).apply(hash, false, purpose));
  await expect(apply('copy')).rejects.toThrow('this repair makes no copy');
  expect((await apply(undefined)).copyId).toBeUndefined();
  await cluster.restart(1);
  expect([(await add(1, 1)).result, noticesOf(1).includes('is a copy')]).toEqual([2, false]);
});

test('voters that return after the repair do not start, and do not keep a second survivor from applying it', async () => {
  await start({ discover: true, learners: 1 });
  await repairAfter(crashing);
  await cluster.restart(1);
  for (const nodeId of [2, 3]) cluster.boot(nodeId).catch(() => {});
  await cluster.advance(10_000);
  expect(noticesOf(1)).toMatch(/node [23] at \S+ is no member any more/);
  await cluster.restart(4);
  expect((await add(4)).result).toBe(2);
  expect(cluster.nodes.map(({ nodeId }) => nodeId)).toEqual([1, 4]);
});

test.each([true, false])(
  'no second plan is offered until all survivors have restarted (discover: %s)',
  async (discover) => {
    await start({ discover, learners: 1 });
    const hash = await repairAfter(crashing);
    expect(noticesOf(4)).toContain('a repair is pending');
    await expect(plan(4)).rejects.toThrow('already pending on nodes 1,4');
    await confirm(4, hash);
    await cluster.restart(1);
    await cluster.advance(20_000);
    await expect(plan(4)).rejects.toThrow('has repaired its cluster');
    await expect(plan(1)).rejects.toThrow('node 4 has not applied the repair');
    await cluster.restart(4);
    expect((await add(4)).result).toBe(2);
    expect([(await plan(1)).hash, noticesOf(4)]).toEqual(['', '']);
  },
);

test.each(['voter', 'learner'])(
  'a survivor that has discarded the repair of a group follows a %s that has applied it',
  async (role) => {
    await start({ discover: true, learners: 4 });
    await cluster.complete(autopilotOf(cluster.node(1)).setPaused(true, { timeoutMs: 5_000 }));
    const members = [1, 4, 5, 6, 7].map((nodeId) => ({
      nodeId,
      address: cluster.addressOf(nodeId),
      role: nodeId === 1 ? role : 'voter',
    }));
    await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members }));
    await add(4, 1);
    await repairAfter(() => [5, 6, 7].forEach((nodeId) => cluster.crash(nodeId)));
    cluster.crash(4);
    await cluster.restart(1);
    cluster.partition([[1], [2, 3, 4, 5, 6, 7]]);
    for (const nodeId of [5, 6, 7, 4]) await cluster.restart(nodeId);
    cluster.heal();
    await cluster.advance(20_000);
    expect([(await add(1, 1)).result, (await add(4, 1)).result]).toEqual([2, 3]);
  },
);

test('a running survivor discards the repair when a node that it shuts out returns', async () => {
  await start({ learners: 1 });
  await repairAfter(() => [2, 3, 4].forEach((nodeId) => cluster.crash(nodeId)));
  await cluster.restart(4);
  await cluster.until('the repair is discarded', () => !noticesOf(1).includes('pending'));
  await cluster.restart(1);
  await cluster.advance(6_000);
  expect((await plan(1)).groups).toMatchObject([{ members: [1, 4] }]);
});

test.each([true, false])(
  'a start discards the repair if a node that it shuts out answers, even without a leader (discover: %s)',
  async (discover) => {
    await start({ discover });
    await repairAfter(crashing);
    cluster.crash(1);
    await cluster.restart(2);
    await cluster.restart(1);
    expect((await add(1)).result).toBe(2);
    expect(cluster.node(1).showMembership(0).members).toHaveLength(3);
  },
);

test('with fixed nodes, a start applies the repair if the lost voters are back with empty disks', async () => {
  await start();
  await repairAfter(() => [2, 3].forEach((nodeId) => cluster.loseDisk(nodeId)));
  cluster.crash(1);
  for (const nodeId of [2, 3, 1]) await cluster.restart(nodeId);
  expect((await add(1)).result).toBe(2);
  expect(cluster.node(1).showMembership(0).members).toHaveLength(1);
});

test('with fixed nodes, a survivor follows another that has applied the repair, although a voter has returned', async () => {
  await start({ learners: 1 });
  await repairAfter(crashing);
  cluster.crash(4);
  await cluster.restart(1);
  cluster.partition([
    [1, 4],
    [2, 4],
  ]);
  await cluster.restart(2);
  await cluster.restart(4);
  expect((await add(4)).result).toBe(2);
  expect(cluster.node(4).showMembership(0).members).toHaveLength(2);
});

// A start waits 2.5 s for silent hosts, twice. Then it asks for the last time, and decides 250 ms later.
test.each([
  ['while the first survivor waits for them', 1_200, 3_400, [1, 2, 3, 4]],
  ['after the last question of the first survivor', 100, 5_050, [1, 4]],
])('two survivors decide alike if the lost hosts return %s', async (_, laterMs, returnMs, members) => {
  await start({ discover: true, learners: 1 });
  await repairAfter(() =>
    cluster.partition([
      [1, 4],
      [2, 3],
    ]),
  );
  [1, 4].forEach((nodeId) => cluster.crash(nodeId));
  const first = cluster.boot(1);
  await cluster.advance(laterMs);
  const second = cluster.boot(4);
  await cluster.advance(returnMs - laterMs);
  cluster.heal();
  const survivors = await cluster.complete(Promise.all([first, second]));
  const seen = survivors.map((node) => node.showMembership(0).members.map(({ nodeId }) => nodeId));
  expect(seen).toEqual([members, members]);
});

test('voters stop when their lookup finds a learner that has repaired the cluster, once a voter is missing', async () => {
  await start({ discover: true, learners: 1 });
  cluster.partition([[4], [1, 2, 3]]);
  await cluster.advance(6_000);
  await confirm(4, (await plan(4)).hash);
  await cluster.restart(4);
  cluster.heal();
  await cluster.advance(20_000);
  expect([1, 2, 3].filter(hasStopped)).toEqual([]);
  cluster.crash(1);
  await cluster.until('the old voters have stopped', () => hasStopped(2) && hasStopped(3), 30_000);
});

test('a start discards the repair if a node that it shuts out answers from a repaired cluster', async () => {
  await start({ discover: true, learners: 2 });
  await cluster.complete(autopilotOf(cluster.node(1)).setPaused(true, { timeoutMs: 5_000 }));
  const members = [1, 4, 5].map((nodeId) => ({ nodeId, address: cluster.addressOf(nodeId) }));
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members }));
  await add(4, 1);
  cluster.partition([
    [4, 5],
    [1, 2, 3],
  ]);
  await cluster.advance(6_000);
  await confirm(4, (await plan(4)).hash);
  for (const nodeId of [4, 5]) await cluster.restart(nodeId);
  await repairAfter(() => cluster.heal());
  await cluster.restart(1);
  expect(cluster.node(1).showMembership(1).members).toHaveLength(3);

  // The message advises stopping one of the clusters, and planning again.
  await repairAfter(() => [4, 5].forEach((nodeId) => cluster.crash(nodeId)));
  await cluster.restart(1);
  expect((await add(1, 1)).result).toBe(2);
});

test('a start applies the repair if the disk that it shuts out answers from a copy of the cluster', async () => {
  await start({ discover: true });
  const ask = jest.spyOn(Discovery.prototype, 'ask');
  for (const nodeId of [1, 3]) await cluster.restart(nodeId);
  const originals = [1, 3].map(
    (nodeId) => ask.mock.calls.findLast(([, { member }]) => member?.nodeId === nodeId)[1].member,
  );
  await add(1);
  await repairAfter(crashing);
  // Copies of nodes 1 and 3, repaired without `--restored`, answer at the addresses of the lost nodes.
  const copies = new Map(
    originals.map((member, at) => [
      cluster.addressOf(2 + at),
      { ...member, clusterId: member.clusterId + 1, repairedIds: [member.clusterId] },
    ]),
  );
  ask.mockImplementation((address) => {
    const member = copies.get(address);
    return Promise.resolve({ address, answer: member && { token: address, address, member } });
  });
  await cluster.restart(1);
  expect(cluster.node(1).showMembership(0).members).toHaveLength(1);
  expect((await add(1)).result).toBe(3);
});

test('a survivor that reaches a node which the plan shuts out refuses the repair', async () => {
  await start({ learners: 2 });
  cluster.network.disconnect(1, 5);
  await expect(repairAfter(crashing)).rejects.toThrow('it reaches node 5, which the repair would shut out');
  expect(noticesOf(1)).not.toContain('pending');
});

test('the plan names a group whose only copy is on a survivor that has just left it', async () => {
  await start({ learners: 2 });
  const members = [1, 4, 5].map((nodeId) => ({ nodeId, address: cluster.addressOf(nodeId) }));
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members }));
  await add(4, 1);
  // The directory cannot learn of the removal.
  [2, 3].forEach((nodeId) => cluster.crash(nodeId));
  cluster
    .node(4)
    .removeMember(1, 1)
    .catch(() => {});
  await cluster.advance(6_000);
  [4, 5].forEach((nodeId) => cluster.crash(nodeId));
  await cluster.advance(6_000);
  expect(await plan(1)).toMatchObject({ groups: [{ groupIdx: 0 }], withoutCopy: [1] });
});
