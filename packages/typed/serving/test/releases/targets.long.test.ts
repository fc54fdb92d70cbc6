/** When a release becomes the target of a cluster, and what it waits for. */

import { describe, expect, jest, test } from '@jest/globals';
import { advised } from '../../../../../test/advice/list.ts';
import type { Node } from '../../../../node/src/index.ts';
import { PeerReleases } from '../../src/releases/peer-releases.ts';
import { ReleaseRegistry } from '../../../../services/src/releases/registry.ts';
import { counter, fleets, INDEX, release, titles, type Fleet } from './fleet.ts';
import { packRelease } from '../../../releases/src/internal.ts';

const start = fleets();
const [ONE, TEN] = [release(counter(1)), release(counter(10))];

/** Neither questions nor entries. */
const expectSilence = async ({ cluster }: Fleet): Promise<void> => {
  const chosen = (): number[] => cluster.nodes[0].status().groups.map(({ chosenUpTo }) => chosenUpTo);
  await cluster.advance(12_000);
  const before = chosen();
  const survey = jest.spyOn(PeerReleases.prototype, 'survey');
  await cluster.advance(35_000);
  expect([survey.mock.calls.length, chosen()]).toEqual([0, before]);
  survey.mockRestore();
};

describe('a deployment', () => {
  test('takes effect in all groups once every voter has it, and going back takes a new number', async () => {
    const fleet = await start({ groupCount: 2, machines: ONE });
    const { cluster } = fleet;
    expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(1);
    await cluster.deploy(TEN, { nodeIds: [1, 2] });
    await cluster.advance(2_000);
    expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(2);
    await cluster.deploy(TEN, { nodeIds: [3] });
    await fleet.inForce(2);
    expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(12);
    await cluster.deploy(ONE);
    await fleet.inForce(3);
    expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(13);
    const { own, history, waiting, adoption } = fleet.releases!;
    expect(history.map(({ number, hash }) => [number, hash === own.hash])).toEqual([
      [1, true],
      [2, false],
      [3, true],
    ]);
    expect([waiting, adoption, fleet.errors]).toEqual([undefined, undefined, []]);
    // A switch cuts no log.
    expect(cluster.node(1).getMinChosenInstanceId(1)).toBe(1);
    await expectSilence(fleet);
  });

  test('shows its label and time in the status and the log', async () => {
    const code = `const { StrictMachine, unchecked } = require('gaios'); exports.m = ${counter(1)}`;
    const fleet = await start({ voters: 1, machines: packRelease({ code, label: 'abc123' }) });
    await fleet.inForce(1);
    const { own, target } = fleet.releases!;
    expect(target).toEqual({ number: 1, hash: own.hash, label: 'abc123', atMs: expect.any(Number) });
    expect(fleet.machine(1, 0)?.release).toEqual({ ...own, atMs: expect.any(Number) });
    expect(fleet.machine(1, 0)?.release?.atMs).toBeGreaterThanOrEqual(target!.atMs);
    await fleet.cluster.deploy(packRelease({ code, label: 'other' }));
    await fleet.inForce(1);
    expect(fleet.lines.filter((line) => line.includes('release'))).toEqual([
      'info: a release is the new target',
      'info: a machine has switched to a release',
    ]);
  });

  test('waits silently for a voter that is down, until an operator goes ahead without it', async () => {
    const fleet = await start({ machines: ONE });
    await fleet.inForce(1);
    await fleet.cluster.stop(3);
    await fleet.cluster.deploy(TEN, { nodeIds: [1, 2] });
    expect(await fleet.waiting()).toMatchObject({ reason: 'deployment', nodeIds: [3] });
    await expectSilence(fleet);
    await expect(fleet.upgrade()).rejects.toMatchObject({ code: 'NOT_DEPLOYED', facts: { nodeIds: [3] } });
    expect(await fleet.upgrade({ without: [3] })).toBe(2);
    // It comes back with the old code, and executes the new.
    await fleet.cluster.restart(3);
    expect(await fleet.call('add', 1, { nodeId: 3 })).toBe(10);
  });

  test('does not go ahead without a voter that runs other code', async () => {
    const fleet = await start({ machines: ONE });
    await fleet.inForce(1);
    await fleet.cluster.deploy(TEN, { nodeIds: [1, 2] });
    await fleet.cluster.advance(2_000);
    await expect(fleet.upgrade({ without: [3] })).rejects.toMatchObject({ code: 'NOT_DEPLOYED' });
    await expect(fleet.upgrade({ without: ['3' as never] })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
    });
  });

  test('goes on when the voter that it waits for is removed', async () => {
    const fleet = await start({ groupCount: 2, machines: ONE });
    await fleet.inForce(1);
    await fleet.cluster.retire(3);
    await fleet.cluster.deploy(TEN);
    expect(await fleet.waiting()).toMatchObject({ nodeIds: [3] });
    await fleet.cluster.complete(fleet.cluster.node(1).changeAllGroups({ kind: 'removeMember', nodeId: 3 }));
    await fleet.inForce(2);
  });

  test('waits for a node that votes only in another group, is tried there, and does not wait for a learner', async () => {
    const fleet = await start({ voters: 1, learners: 2, machines: ONE });
    const { cluster } = fleet;
    await fleet.inForce(1);
    await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [2] }));
    expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(1);
    const picky = release(
      counter(
        10,
        `static migrations = { even: (old) => { if (old.total % 2) throw new Error('odd'); return old; } };`,
      ),
    );
    await cluster.deploy(picky, { nodeIds: [1] });
    expect(await fleet.waiting()).toMatchObject({ reason: 'deployment', nodeIds: [2] });
    await cluster.deploy(picky, { nodeIds: [2] });
    expect(await fleet.waiting()).toMatchObject({
      reason: 'migration',
      groupIdx: 1,
      smId: 1,
      error: expect.stringContaining('odd'),
    });
    await fleet.call('add', 1, { groupIdx: 1 });
    await fleet.inForce(2);
    expect(await fleet.call('add', 1, { groupIdx: 1, nodeId: 3 })).toBe(12);
  });

  test.each([
    ['holdUpgrades', TEN, { holdUpgrades: true }],
    ['static holdUpgrade', release(counter(10, 'static holdUpgrade = true;')), {}],
  ])('is held by %s, which does not keep a new cluster from beginning', async (_, next, node) => {
    const fleet = await start({ machines: ONE, node });
    expect(await fleet.call('add', 1)).toBe(1);
    await fleet.cluster.deploy(next);
    const waiting = await fleet.waiting();
    expect(waiting).toMatchObject({ reason: 'held' });
    expect(advised('release held', waiting.message)).toEqual(['machine', 'upgrade']);
    await expectSilence(fleet);
    expect(await fleet.upgrade()).toBe(2);
    expect(await fleet.call('add', 1)).toBe(11);
  });

  test('that lacks the last migration needs a confirmation', async () => {
    const fleet = await start({ voters: 1, groupCount: 2, machines: ONE });
    await fleet.inForce(1);
    await fleet.cluster.deploy(release(counter(1, 'static migrations = { twice: (old) => old };')));
    await fleet.inForce(2);
    await fleet.cluster.deploy(ONE);
    expect(await fleet.waiting()).toMatchObject({
      reason: 'confirmation',
      message: expect.stringContaining('"twice"'),
    });
    expect(advised('release needs a confirmation', (await fleet.waiting()).message)).toContain('--confirm');
    await expect(fleet.upgrade()).rejects.toMatchObject({ code: 'NOT_DEPLOYED' });
    expect(await fleet.upgrade({ confirm: true })).toBe(3);
    await fleet.inForce(3);
    expect(await fleet.upgrade({ confirm: true })).toBe(3);
  });

  test('shows every objection that a confirmation would overrule, each once', async () => {
    const migrating = (name: string, smId: number): string =>
      counter(1, `static migrations = { ${name}: (old) => old };`, smId).replace('Counter', name);
    const fleet = await start({
      voters: 1,
      groupCount: 2,
      machines: release(migrating('A', 1), migrating('B', 2)),
    });
    await fleet.inForce(1);
    await fleet.cluster.deploy(release(counter(1), counter(1, '', 2).replace('Counter', 'Other')));
    const { message } = (await fleet.waiting())!;
    expect(message.match(/or \w+, the release lacks the migration "\w"/g)).toEqual([
      'or Counter, the release lacks the migration "A"',
      'or Other, the release lacks the migration "B"',
    ]);
  });
});

describe('a new cluster', () => {
  test('begins while a voter is down', async () => {
    const fleet = await start({ groupCount: 2, machines: ONE });
    const isBootstrapped = (node: Node): boolean =>
      node.status().groups.every(({ state }) => state === 'running');
    await fleet.cluster.until('the groups are bootstrapped', () => fleet.cluster.nodes.every(isBootstrapped));
    fleet.cluster.crash(3);
    expect(fleet.cluster.node(1).status().releases?.target).toBeUndefined();
    expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(1);
    expect(fleet.machine(1, 1)).toMatchObject({ version: 1, release: expect.anything() });
  });

  test('tells its first caller why the release cannot begin', async () => {
    const fleet = await start({ voters: 1, machines: release(titles([INDEX])) });
    await expect(fleet.call('add', 1)).rejects.toMatchObject({
      code: 'MACHINE_MIGRATION_FAILED',
      message: expect.stringContaining('no such table'),
    });
  });
});

test('a release gets a new number if group 0 has lost a later target', async () => {
  const fleet = await start({ voters: 1, groupCount: 2, machines: ONE });
  await fleet.inForce(1);
  await fleet.cluster.deploy(TEN);
  await fleet.inForce(2);
  // At its next replay, the registry misses the second target, which the machines have.
  const real = Reflect.get(ReleaseRegistry.prototype, 'execute');
  const chosenUpTo = fleet.cluster.node(1).status().groups[0].chosenUpTo;
  const forgetful = jest.spyOn(ReleaseRegistry.prototype, 'execute').mockImplementation(function (
    this: ReleaseRegistry,
    value,
    at,
  ) {
    return this.number === 1 && at.instanceId <= chosenUpTo ? false : real.call(this, value, at);
  });
  await fleet.cluster.deploy(ONE);
  await fleet.inForce(3).finally(() => forgetful.mockRestore());
  expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(1);
});
