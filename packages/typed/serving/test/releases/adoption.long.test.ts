/** How a cluster that runs classes comes to use releases, and the trial of classes in all groups. */

import { describe, expect, test } from '@jest/globals';
import { advised } from '../../../../../test/advice/list.ts';
import { machineLines, machinesOf } from '../../../../cli-base/src/machine/report.ts';
import type { StateMachine } from '@gaios/sm-base';
import { ReleaseRegistry } from '../../../../services/src/releases/registry.ts';
import { asClasses, counter, fleets, release, type Fleet } from './fleet.ts';

const start = fleets();
const NONE = { stateMachines: (): StateMachine[] => [] };

/** Version 2 of the counter, whose migration refuses the total `refused`. */
const chain = (refused = -1): Uint8Array =>
  release(
    counter(
      1,
      `static version = 2;
       static previous = ${counter(1)};
       static migrate(old) { if (old.total === ${refused}) throw new Error('refused'); return old; }`,
    ),
  );
const [FIRST, CHAIN, EDITED] = [release(counter(1)), chain(), release(counter(10))];

const versions = (fleet: Fleet): unknown[] => [0, 1].map((groupIdx) => fleet.machine(1, groupIdx)?.version);

describe('an adoption', () => {
  test('waits for the learners, and meanwhile the classes run as before', async () => {
    const fleet = await start({ voters: 1, learners: 1, groupCount: 2, stateMachines: asClasses(CHAIN) });
    const { cluster } = fleet;
    await fleet.call('add', 1);
    await cluster.deploy(CHAIN, { ...NONE, nodeIds: [1] });
    expect(await fleet.waiting()).toMatchObject({ reason: 'deployment', nodeIds: [2] });
    // The learner could not execute a switch, so the new machine of group 1 begins as a class.
    expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(1);
    expect([versions(fleet), fleet.releases?.adoption]).toEqual([[2, 2], 'pending']);
    await cluster.stop(2);
    expect(await fleet.waiting()).toMatchObject({ reason: 'deployment', nodeIds: [2] });

    await cluster.deploy(CHAIN, { ...NONE, nodeIds: [2] });
    await cluster.restart(2);
    await fleet.inForce(3);
    await cluster.until('the adoption is done', () => fleet.releases?.adoption === 'done');
    expect(fleet.releases?.target).toMatchObject({ number: 3, isAdoption: true });
    expect(fleet.machine(1, 0)).not.toHaveProperty('versions');
    await cluster.deploy(EDITED, NONE);
    await fleet.inForce(4);
    expect([await fleet.call('add', 1, { nodeId: 2 }), fleet.errors]).toEqual([11, []]);
  });

  test('follows the upgrade to the newest class', async () => {
    const fleet = await start({ voters: 1, groupCount: 2, stateMachines: asClasses(FIRST) });
    await fleet.call('add', 1, { groupIdx: 1 });
    await fleet.cluster.deploy(CHAIN, NONE);
    await fleet.inForce(3);
    expect([await fleet.call('add', 1, { groupIdx: 1 }), fleet.errors]).toEqual([2, []]);
  });

  test('holds back a second release until every member has cut its log', async () => {
    const fleet = await start({ voters: 1, learners: 1, stateMachines: asClasses(FIRST) });
    const { cluster } = fleet;
    await fleet.call('add', 1);
    await cluster.deploy(FIRST, NONE);
    cluster.node(2).pauseLogCleaner();
    await fleet.inForce(2);
    await cluster.until('only node 2 is awaited', () => fleet.releases?.waiting?.nodeIds.join() === '2');
    await cluster.deploy(EDITED, { ...NONE, nodeIds: [1] });
    const message = expect.stringContaining(
      'Node 2 cannot delete its old log while the log cleaner of group 0 is',
    );
    expect(await fleet.waiting()).toMatchObject({ reason: 'adoption', nodeIds: [2], message });
    expect([fleet.releases?.adoption, await fleet.call('add', 1)]).toEqual(['underWay', 2]);
    cluster.node(2).continueLogCleaner();
    await fleet.inForce(3);
    await cluster.until('the adoption is done', () => fleet.releases?.adoption === 'done');
  });

  test('is not needed if no class has run, so the release does not wait for a voter that is down', async () => {
    const fleet = await start({ stateMachines: asClasses(FIRST) });
    const { cluster } = fleet;
    await cluster.stop(3);
    await cluster.deploy(FIRST, { ...NONE, nodeIds: [1, 2] });
    await fleet.inForce(1);
    expect(await fleet.call('add', 1)).toBe(1);

    await cluster.restart(3);
    await cluster.advance(1_000);
    expect(cluster.node(3).status().groups[0]?.reason).toContain(
      'Name the module of the class as `machines`',
    );
    await cluster.deploy(FIRST, { ...NONE, nodeIds: [3] });
    expect(await fleet.call('add', 1, { nodeId: 3 })).toBe(2);
  });

  test('is held by holdUpgrades', async () => {
    const fleet = await start({ voters: 1, stateMachines: asClasses(FIRST), node: { holdUpgrades: true } });
    await fleet.call('add', 1);
    await fleet.cluster.deploy(FIRST, NONE);
    expect(await fleet.waiting()).toMatchObject({ reason: 'held' });
    expect(await fleet.upgrade()).toBe(2);
    expect(await fleet.call('add', 1)).toBe(2);
  });

  test('leaves no trace in checkpoints before it', () => {
    expect(new ReleaseRegistry().encodeState()).toHaveLength(0);
  });
});

describe('the migration of a class', () => {
  const deployClasses = async (
    { cluster }: Fleet,
    stateMachines: (groupIdx: number) => StateMachine[],
  ): Promise<void> => {
    await cluster.stop(1);
    await cluster.complete(cluster.boot(1, { stateMachines }));
    await cluster.advance(3_000);
  };
  const begun = async (): Promise<Fleet> => {
    const fleet = await start({ voters: 1, groupCount: 2, stateMachines: asClasses(FIRST) });
    await fleet.call('add', 1);
    await fleet.call('add', 7, { groupIdx: 1 });
    return fleet;
  };

  test('runs in no group while it fails in one', async () => {
    const fleet = await begun();
    await deployClasses(fleet, asClasses(chain(7)));
    expect(versions(fleet)).toEqual([1, 1]);
    expect(fleet.machine(1, 0)?.upgrade?.error).toMatch(/^in group 1, .*refused/);
    await expect(fleet.upgrade()).rejects.toMatchObject({
      code: 'MACHINE_MIGRATION_FAILED',
      facts: { groupIdx: 1 },
    });
    await deployClasses(fleet, asClasses(CHAIN));
    expect(versions(fleet)).toEqual([2, 2]);
  });

  test('does not wait for a group that is not given the new class', async () => {
    const fleet = await begun();
    await deployClasses(fleet, (groupIdx) => asClasses(groupIdx === 0 ? CHAIN : FIRST)());
    expect(versions(fleet)).toEqual([2, 1]);
  });

  test('waits for a group whose nodes lack the code, unless an operator goes ahead', async () => {
    const fleet = await start({ voters: 1, learners: 1, stateMachines: asClasses(FIRST) });
    await fleet.cluster.complete(fleet.cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [2] }));
    for (const groupIdx of [0, 1]) await fleet.call('add', 1, { groupIdx });
    await deployClasses(fleet, asClasses(CHAIN));
    expect(fleet.machine(1, 0)).toMatchObject({ version: 1, upgrade: { waitsFor: [], waitsForGroup: 1 } });
    const lines = machinesOf([fleet.cluster.node(1).status()]).flatMap(machineLines);
    expect(advised('migration cannot be tried', lines.join('\n'))).toContain('upgrade');
    expect(await fleet.upgrade()).toBe(2);
  });
});
