/** Where and how often a migration is tried. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { advised } from '../../../../../test/advice/list.ts';
import { decodeEntry, MachineReplica } from '@gaios/machine';
import { counter, fleets, release, type Fleet } from './fleet.ts';
import { describeRelease } from '../../../releases/src/internal.ts';

afterEach(() => void jest.restoreAllMocks());

const start = fleets();
const ONE = release(counter(1));
const MIGRATING = release(
  counter(10, 'static migrations = { double: ({ total }) => ({ total: 2 * total }) };'),
);

interface Begun {
  readonly nodeId: number;
  readonly groupIdx: number;
  readonly leads: boolean;
}

/** The release is deployed, and held. */
const held = async (
  groupCount: number,
  next = MIGRATING,
): Promise<[Fleet, Begun[], (holds: boolean) => Promise<void>]> => {
  const begun: Begun[] = [];
  const logOf =
    (nodeId: number) =>
    (_: string, message: string, facts?: object): void => {
      if (!message.startsWith('the trial of a migration begins')) return;
      const { groupIdx } = facts as Begun;
      const { groups } = fleet.cluster.node(nodeId).status();
      begun.push({ nodeId, groupIdx, leads: groups.some(({ leader }) => leader === nodeId) });
    };
  const fleet = await start({ groupCount, machines: ONE });
  await fleet.call('add', 1);
  await fleet.inForce(1);
  const deploy = async (holdUpgrades: boolean): Promise<void> => {
    for (const nodeId of [1, 2, 3])
      await fleet.cluster.deploy(next, { nodeIds: [nodeId], holdUpgrades, logger: { log: logOf(nodeId) } });
  };
  await deploy(true);
  await fleet.waiting();
  return [fleet, begun, deploy];
};

const upgrade = ({ cluster }: Fleet, nodeId: number): Promise<number> =>
  cluster.node(nodeId).machineAdmin(1).upgrade({ timeoutMs: 120_000 });

test('each group has one trial, whoever asks, on a node that has given up its leadership', async () => {
  const [fleet, begun] = await held(2);
  const { cluster } = fleet;
  const leader = cluster.leaderOf(1)!;
  if (leader !== cluster.node(3)) await cluster.complete(leader.transferMaster(1, 3));
  await cluster.complete(Promise.all([1, 2, 3].map((nodeId) => upgrade(fleet, nodeId))));
  await fleet.inForce(2);
  expect(begun).toEqual([0, 1].map((groupIdx) => ({ nodeId: 3, groupIdx, leads: false })));
  expect(await fleet.call('total')).toBe(2);
});

test.each([1, 2])('a slow migration pauses the service once, if node %i is asked', async (nodeId) => {
  const [fleet, begun] = await held(1);
  const { cluster } = fleet;
  const leader = cluster.node(1);
  if (cluster.leaderOf(0) !== leader) await cluster.complete(cluster.leaderOf(0)!.transferMaster(0, 1));
  const { prototype } = MachineReplica;
  const [trySwitch, execute] = [Reflect.get(prototype, 'trySwitch'), Reflect.get(prototype, 'execute')];
  jest.spyOn(prototype, 'trySwitch').mockImplementation(function (this: MachineReplica, ...args) {
    return { ...trySwitch.apply(this, args), cost: { durationMs: 5_000, memoryBytes: 0 } };
  });
  const leaderWasDone: boolean[] = [];
  jest.spyOn(prototype, 'execute').mockImplementation(function (this: MachineReplica, ...args) {
    const [, value, , instanceId] = args;
    if (decodeEntry(value)?.kind === 'switch')
      leaderWasDone.push(leader.status().groups[0].executedUpTo >= instanceId!);
    return execute.apply(this, args);
  });
  await cluster.complete(upgrade(fleet, nodeId));
  await fleet.inForce(2);
  // Each replica migrates once, and none has had to wait for the leader's migration.
  expect(leaderWasDone).toEqual([false, false, false]);
  expect(begun).toEqual([{ nodeId: 3, groupIdx: 0, leads: false }]);
});

test('a release without a migration has no trial', async () => {
  const [fleet, begun] = await held(1, release(counter(10)));
  expect([await fleet.upgrade(), begun]).toEqual([2, []]);
});

test('while the node of a trial is silent, commands go on, status says so, and no other node tries', async () => {
  const [fleet, begun] = await held(1);
  const { cluster } = fleet;
  const upgraded = upgrade(fleet, 1);
  await cluster.until('the trial begins', () => begun.length > 0);
  cluster.partition([[1, 2], [3]], { silent: true });
  await cluster.advance(30_000);
  expect(cluster.node(1).status().releases?.waiting).toMatchObject({ reason: 'trial', nodeIds: [3] });
  expect(await fleet.call('add', 1)).toBe(2);
  cluster.heal();
  expect([await cluster.complete(upgraded), begun.length]).toEqual([2, 1]);
});

test('a trial that has ended its process waits for the operator, also after further restarts', async () => {
  const [fleet, begun, deploy] = await held(1);
  const { cluster } = fleet;
  await cluster.stop(3);
  const files = cluster.volume(3).open();
  await files.makeFolder(`/trials/0-1/${describeRelease(MIGRATING).hash}`);
  for (const folder of ['/trials/0-1', '/trials', '/']) await files.syncFolder(folder);
  await cluster.complete(cluster.boot(3));
  for (const _ of [1, 2]) {
    await deploy(false);
    expect(await fleet.waiting()).toMatchObject({ reason: 'migration', isInterrupted: true });
  }
  expect([await fleet.call('add', 1), begun]).toEqual([2, []]);
  expect(advised('trial interrupted', JSON.stringify(await fleet.waiting()))).toEqual(['machine', 'upgrade']);
  expect([await fleet.upgrade(), begun.length]).toEqual([2, 1]);
  await cluster.stop(3);
  expect(await cluster.volume(3).open().list('/trials')).toEqual([]);
});

test('the trial of one release leaves the marker of another, to which a deployment may go back', async () => {
  const [fleet, begun, deploy] = await held(1);
  const { cluster } = fleet;
  await cluster.stop(3);
  const files = cluster.volume(3).open();
  await files.makeFolder('/trials/0-1/other');
  for (const folder of ['/trials/0-1', '/trials', '/']) await files.syncFolder(folder);
  await cluster.complete(cluster.boot(3));
  await deploy(false);
  await cluster.advance(100);
  expect([await fleet.upgrade(), begun.length]).toEqual([2, 1]);
  await cluster.stop(3);
  expect(await cluster.volume(3).open().list('/trials/0-1')).toEqual(['other']);
});

test('a checkpoint spares a restart the replay of many releases', async () => {
  const fleet = await start({ voters: 1, machines: ONE });
  const checkpoints: unknown[] = [];
  for (let number = 2; number <= 10; number++) {
    await fleet.inForce(number - 1);
    await fleet.cluster.advance(20_000);
    checkpoints.push(fleet.cluster.node(1).status().groups[0].checkpoints?.stored.length);
    await fleet.cluster.deploy(release(counter(number)));
  }
  expect(checkpoints).toEqual([0, 0, 0, 0, 0, 0, 0, 1, 1]);
});

test('the late work of a large migration does not reach the state', async () => {
  const items = `state = { items: [] };
    fill = this.command(() => void (this.state.items = Array.from({ length: 51_000 }, () => ({ n: 1 }))));
    total = this.view(() => this.state.items[0].n);`;
  const migration = `static migrations = { raise: (old) => {
    for (const item of old.items) item.n++;
    Promise.resolve().then(() => (old.items[0].n = 'late'));
    return old;
  } };`;
  const fleet = await start({
    voters: 1,
    machines: release(counter(1, items)),
    node: { development: false },
  });
  await fleet.call('fill');
  await fleet.cluster.deploy(release(counter(1, items + migration)));
  await fleet.inForce(2);
  // Drafts would have refused the write with an error.
  expect([await fleet.call('total'), fleet.errors]).toEqual([2, []]);
});
