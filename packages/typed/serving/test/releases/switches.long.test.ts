/** How each group follows the target, and which machines a node runs. */

import { describe, expect, jest, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { CheckpointManager } from '../../../../engine/src/checkpoints/manager.ts';
import { counter, DEDUPE, fleets, INDEX, release, TABLE, titles, type Calls, type Fleet } from './fleet.ts';

const start = fleets();
const ONE = release(counter(1));

describe('a migration that fails in one group', () => {
  const BEFORE = release(titles([TABLE]));
  const UNIQUE = release(titles([TABLE, INDEX]));
  const CORRECTED = release(titles([TABLE, `${DEDUPE}; ${INDEX}`]));

  test('keeps the release from every group', async () => {
    const fleet = await start({ voters: 1, groupCount: 2, machines: BEFORE });
    for (const groupIdx of [0, 1, 1]) await fleet.call('add', 'same', { groupIdx });
    await fleet.cluster.deploy(UNIQUE);
    expect(await fleet.waiting()).toMatchObject({ reason: 'migration', groupIdx: 1 });
    expect([fleet.machine(1, 0)?.version, fleet.errors]).toEqual([1, ['error: a release waits']]);
    await expect(fleet.upgrade({ confirm: true })).rejects.toMatchObject({
      code: 'MACHINE_MIGRATION_FAILED',
    });
    await fleet.cluster.deploy(CORRECTED);
    await fleet.inForce(2);
    expect(await fleet.call('total', undefined, { groupIdx: 1 })).toBe(1);
  });

  /** A duplicate gets into group 1 after its trial for the target. */
  const overtaken = async (): Promise<Fleet> => {
    const fleet = await start({ voters: 1, groupCount: 2, machines: BEFORE, clients: {} });
    await fleet.call('add', 'same', { groupIdx: 1 });
    await fleet.cluster.deploy(UNIQUE);
    // A call of the node itself would wait for the switch.
    const handle = (await fleet.cluster.connect()).machine(1, { groupIdx: 1 }) as unknown as Calls;
    await fleet.cluster.until('the target is chosen', () => fleet.releases?.target?.number === 2);
    await fleet.cluster.complete(handle['add']('same'));
    await fleet.cluster.until(
      'group 1 objects',
      () => fleet.machine(1, 1)?.pendingSwitch?.error !== undefined,
    );
    await fleet.cluster.until('group 0 has switched', () => fleet.machine(1, 0)?.version === 2);
    expect(fleet.machine(1, 1)).toMatchObject({
      version: 1,
      pendingSwitch: { to: 2, error: expect.stringContaining('UNIQUE') },
    });
    return fleet;
  };

  test('after the target was chosen is tried again', async () => {
    const fleet = await overtaken();
    await fleet.call('dedupe', undefined, { groupIdx: 1 });
    await fleet.inForce(2);
    expect(fleet.machine(1, 1)?.pendingSwitch).toBeUndefined();
  });

  test('can be corrected without a confirmation, although another group has run it', async () => {
    const fleet = await overtaken();
    await fleet.cluster.deploy(CORRECTED);
    await fleet.inForce(3);
    expect(await fleet.call('total', undefined, { groupIdx: 1 })).toBe(1);
    // Now all groups have run it.
    await fleet.cluster.deploy(UNIQUE);
    expect(await fleet.waiting()).toMatchObject({ reason: 'confirmation' });
  });

  test('in the log is void, is logged, and leaves the machine serving', async () => {
    // Only a trial has no entry, and so draws the same number as the top level of the release.
    const lucky = `static migrations = { risky: (old) => { if (old.total === 1 && Math.random() !== Counter.drawn) throw new Error('unlucky'); return old; } }; static drawn = Math.random();`;
    const fleet = await start({ voters: 1, machines: ONE });
    await fleet.call('add', 1);
    await fleet.cluster.deploy(release(counter(10, lucky)));
    await fleet.cluster.until(
      'the switch is void',
      () => fleet.machine(1, 0)?.pendingSwitch?.error !== undefined,
    );
    expect(fleet.machine(1, 0)?.pendingSwitch).toEqual({ to: 2, error: expect.stringContaining('unlucky') });
    expect(fleet.errors).toEqual(['error: a switch was void, and the machine stays as it was']);
    expect(await fleet.call('add', 1)).toBe(2);
    await fleet.inForce(2);
  });
});

describe("a machine that a node's own release lacks", () => {
  const BOTH = release(counter(1), counter(2, '', 2), titles([TABLE], 3));
  const use = async (fleet: Fleet, nodeId: number): Promise<unknown[]> => {
    const totals = [];
    for (const groupIdx of [0, 1]) {
      await fleet.call('add', 'title', { nodeId, groupIdx, smId: 3 });
      totals.push(
        await fleet.call('add', 1, { nodeId, groupIdx, smId: 2 }),
        await fleet.call('total', undefined, { nodeId, groupIdx, smId: 3 }),
      );
    }
    return totals;
  };

  test('is added to a learner with older code', async () => {
    const fleet = await start({ voters: 1, learners: 1, groupCount: 2, machines: ONE });
    await fleet.inForce(1);
    await fleet.cluster.deploy(BOTH, { nodeIds: [1] });
    await fleet.inForce(2, 3);
    expect(await use(fleet, 2)).toEqual([2, 1, 2, 1]);
  });

  test('does not keep group 0 from the checkpoint that has its release', async () => {
    const node = { tuning: { holdLogCount: 0, checkpointKeep: 1, checkpointReceivesMax: 1 } };
    const fleet = await start({ voters: 1, groupCount: 2, machines: BOTH, node });
    const { cluster } = fleet;
    await use(fleet, 1);
    await cluster.deploy(ONE);
    await fleet.inForce(2);
    for (const groupIdx of [0, 1]) {
      await cluster.complete(cluster.node(1).checkpoint(groupIdx));
      await cluster.until('the log is cut', () => cluster.node(1).getMinChosenInstanceId(groupIdx) > 2);
    }

    // Lets group 1 ask first.
    const needed = jest.spyOn(CheckpointManager.prototype, 'needed').mockImplementation(() => {});
    await cluster.addNode(2);
    await cluster.complete(cluster.node(1).addLearner(1, 2, cluster.addressOf(2)));
    await cluster.advance(2_000);
    const manager = needed.mock.contexts[0] as CheckpointManager;
    needed.mockRestore();
    manager.needed(1, 1);
    await cluster.advance(100);
    manager.needed(0, 1);

    await cluster.advance(5_000);
    expect([2, 3].map((smId) => fleet.machine(2, 1, smId)?.version)).toEqual([1, 1]);
    expect(await fleet.call('add', 1, { nodeId: 2, groupIdx: 1, smId: 2 })).toBe(4);
  });

  test('cannot be called before every voter has it', async () => {
    const fleet = await start({ machines: ONE });
    await fleet.inForce(1);
    await fleet.cluster.deploy(BOTH, { nodeIds: [1] });
    await expect(fleet.call('add', 1, { smId: 2 })).rejects.toMatchObject({
      code: 'NOT_DEPLOYED',
      facts: { nodeIds: [2, 3] },
    });
  });

  test.each(['log', 'checkpoint'])(
    'stays under its last release, also on an empty node that learns it from a %s',
    async (way) => {
      const fleet = await start({
        voters: 1,
        groupCount: 2,
        machines: BOTH,
        node: { tuning: { holdLogCount: 0, checkpointKeep: 1 } },
      });
      const { cluster } = fleet;
      await use(fleet, 1);
      await cluster.deploy(ONE);
      await fleet.inForce(2);
      const cut = way === 'checkpoint' ? [0, 1] : [];
      for (const groupIdx of cut) await cluster.complete(cluster.node(1).checkpoint(groupIdx));
      await cluster.restart(1);
      await cluster.until('the logs are cut', () =>
        cut.every((each) => cluster.node(1).getMinChosenInstanceId(each) > 2),
      );
      expect(await use(fleet, 1)).toEqual([4, 2, 4, 2]);
      expect([fleet.machine(1, 1, 2)?.version, fleet.errors]).toEqual([1, []]);

      await cluster.addNode(2);
      await cluster.complete(
        cluster.node(1).changeAllGroups({ kind: 'addLearner', nodeId: 2, address: cluster.addressOf(2) }),
      );
      await fleet.inForce(1, 2);
      await fleet.inForce(1, 3);
      expect(await use(fleet, 2)).toEqual([6, 3, 6, 3]);
      expect(cluster.node(2).getMinChosenInstanceId(0) > 1).toBe(way === 'checkpoint');
    },
  );
});

test('a machine that has begun serves while group 0 is stalled, also after a restart', async () => {
  class Broken extends StateMachine {
    readonly smId = 9;
    execute(): never {
      throw new Error('broken');
    }
  }
  const stateMachines = (groupIdx: number): StateMachine[] => (groupIdx === 0 ? [new Broken()] : []);
  const fleet = await start({ voters: 1, groupCount: 2, machines: ONE, stateMachines });
  const { cluster } = fleet;
  await fleet.inForce(1);
  cluster
    .node(1)
    .propose(0, Uint8Array.of(1), 9)
    .catch(() => {});
  await cluster.until('group 0 is stalled', () => cluster.node(1).status().groups[0].state === 'stalled');
  expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(1);
  await cluster.deploy(release(counter(10)));
  expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(2);
});
