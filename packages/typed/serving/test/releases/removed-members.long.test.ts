/** Releases in a cluster whose nodes are not members of all groups. */

import { describe, expect, jest, test } from '@jest/globals';
import type { StateMachine } from '@gaios/sm-base';
import { LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { latch } from '@gaios/test-harness/kinds';
import { asClasses, counter, fleets, release, type Fleet } from './fleet.ts';

const start = fleets();
const NONE = { stateMachines: (): StateMachine[] => [] };
const [FIRST, EDITED] = [release(counter(1)), release(counter(10))];

const remove = ({ cluster }: Fleet, nodeId: number, groupIdx: number): Promise<unknown> =>
  cluster.complete(cluster.node(1).removeMember(groupIdx, nodeId));

// Without a directory of groups, a node keeps such a replica, and the leader sends it nothing more.
describe('a replica that was removed from its group', () => {
  test('holds back neither an adoption nor the next release', async () => {
    // The removed replica must be a follower, so node 1 keeps the lead.
    const fleet = await start({
      groupCount: 2,
      node: { balanceMasters: false },
      stateMachines: asClasses(FIRST),
    });
    const { cluster } = fleet;
    await fleet.call('add', 1, { groupIdx: 1 });
    await cluster.deploy(FIRST, { ...NONE, holdUpgrades: true });
    await cluster.advance(10_000);
    await remove(fleet, 3, 1);
    await fleet.upgrade();
    await cluster.until('the adoption is done', () => fleet.releases?.adoption === 'done');
    expect([2, 3].map((nodeId) => fleet.machine(nodeId, 1)?.version)).toEqual([2, 1]);
    expect(fleet.machine(3, 1)).not.toHaveProperty('pendingSwitch');

    await cluster.deploy(EDITED, NONE);
    await cluster.waitForRelease();
    expect(await fleet.call('add', 1, { nodeId: 3, groupIdx: 1 })).toBe(11);
    expect(fleet.errors).toEqual([]);
  });

  test('must cut its log if it has adopted the release', async () => {
    const fleet = await start({ groupCount: 2, stateMachines: asClasses(FIRST) });
    const { cluster } = fleet;
    await fleet.call('add', 1, { groupIdx: 1 });
    await cluster.deploy(FIRST, NONE);
    cluster.node(3).pauseLogCleaner();
    await fleet.inForce(2);
    await remove(fleet, 3, 1);
    await cluster.until('only node 3 is awaited', () => fleet.releases?.waiting?.nodeIds.join() === '3');
    cluster.node(3).continueLogCleaner();
    await cluster.until('the adoption is done', () => fleet.releases?.adoption === 'done');
    expect(fleet.errors).toEqual([]);
  });

  test('holds back no adoption if it has stalled before the switch', async () => {
    const withLog = () => [new LogMachine(2)];
    const fleet = await start({ groupCount: 2, stateMachines: () => [...asClasses(FIRST)(), ...withLog()] });
    const { cluster } = fleet;
    await fleet.call('add', 1, { groupIdx: 1 });
    await cluster.complete(cluster.node(1).propose(1, Buffer.from('entry'), 2));
    await remove(fleet, 3, 1);
    await cluster.deploy(FIRST, { ...NONE, nodeIds: [3] });
    await cluster.deploy(FIRST, { stateMachines: withLog, nodeIds: [1, 2] });
    await cluster.until('the adoption is done', () => fleet.releases?.adoption === 'done');
    expect(cluster.node(3).status().groups[1].stall).toBeDefined();
  });

  test('holds back an adoption while the switch is in the log that it is still executing', async () => {
    const fleet = await start({ groupCount: 2, stateMachines: asClasses(FIRST) });
    const { cluster } = fleet;
    await fleet.call('add', 1, { groupIdx: 1 });
    await cluster.deploy(FIRST, { ...NONE, holdUpgrades: true });
    await cluster.advance(10_000);
    if (cluster.leaderOf(1).nodeId !== 1) await cluster.complete(cluster.leaderOf(1).transferMaster(1, 1));
    const machines = [1, 2, 3].map(() => new LogMachine(2));
    const { opened, open } = latch();
    jest.spyOn(machines[2], 'execute').mockImplementation(() => opened.then(() => 1));
    for (const [at, machine] of machines.entries()) cluster.node(at + 1).addStateMachine(1, machine);
    await cluster.complete(cluster.node(1).propose(1, Buffer.from('entry'), 2));
    await fleet.upgrade({}, 1);
    await remove(fleet, 3, 1);
    // After a longer wait, the replica would count as stalled.
    await cluster.advance(5_000);
    expect(fleet.releases?.waiting?.nodeIds).toContain(3);

    open();
    await cluster.until('the adoption is done', () => fleet.releases?.adoption === 'done');
    expect(fleet.machine(3, 1)?.version).toBe(2);
  });

  test('must cut its log even if it has stalled after the switch, and the status says so', async () => {
    const fleet = await start({ groupCount: 2, stateMachines: asClasses(FIRST) });
    const { cluster } = fleet;
    await fleet.call('add', 1, { groupIdx: 1 });
    await cluster.deploy(FIRST, NONE);
    cluster.node(3).pauseLogCleaner();
    await fleet.inForce(2);
    const machines = [1, 2, 3].map(() => new LogMachine(2));
    const execute = jest.spyOn(machines[2], 'execute').mockImplementation(() => {
      throw new Error('a fault of node 3');
    });
    for (const [at, machine] of machines.entries()) cluster.node(at + 1).addStateMachine(1, machine);
    await cluster.complete(cluster.node(1).propose(1, Buffer.from('entry'), 2));
    await remove(fleet, 3, 1);
    await cluster.advance(120_000);
    expect(fleet.releases).toMatchObject({
      adoption: 'underWay',
      waiting: { nodeIds: [3], message: expect.stringContaining('its replica of group 1 is stalled') },
    });

    execute.mockRestore();
    cluster.node(3).continueLogCleaner();
    await cluster.until('the adoption is done', () => fleet.releases?.adoption === 'done');
  });
});

// Its options name all initial groups, so it runs an empty replica of the others.
test('a node that was added only to group 0 holds back neither an adoption nor the next release', async () => {
  const fleet = await start({ groupCount: 2, stateMachines: asClasses(FIRST) });
  const { cluster } = fleet;
  await fleet.call('add', 1, { groupIdx: 1 });
  await cluster.addNode(4);
  await cluster.complete(cluster.node(1).addMember(0, 4, cluster.addressOf(4)));
  await cluster.deploy(FIRST, NONE);
  await cluster.until('the adoption is done', () => fleet.releases?.adoption === 'done');
  await cluster.deploy(EDITED, NONE);
  await cluster.waitForRelease();
  expect(fleet.machine(4, 1)).not.toHaveProperty('pendingSwitch');
  expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(11);
  expect(fleet.errors).toEqual([]);
});

test('a release says why it cannot reach a voter that has left group 0', async () => {
  const fleet = await start({ voters: 1, learners: 2, machines: FIRST });
  const { cluster } = fleet;
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [2, 3] }));
  await fleet.call('add', 1, { groupIdx: 1 });
  await cluster.complete(cluster.node(1).removeMember(0, 3, { force: true }));
  await cluster.deploy(EDITED);
  await cluster.advance(3_000);
  expect(fleet.releases?.waiting).toEqual({
    reason: 'deployment',
    nodeIds: [3],
    message:
      'the release cannot take effect until it is running on node 3. ' +
      'This node cannot reach node 3, which must be in group 0, too (docs/membership.md)',
  });
  expect(await fleet.upgrade({ without: [3] })).toBe(2);
  await cluster.until('group 1 has switched', () => fleet.machine(3, 1)?.version === 2);
});
