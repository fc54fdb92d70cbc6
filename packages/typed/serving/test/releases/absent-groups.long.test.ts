/** Releases in a cluster with a group that cannot serve. */

import { expect, test } from '@jest/globals';
import { advised } from '../../../../../test/advice/list.ts';
import { summarizeReleases } from '../../../../operations/src/console/releases.ts';
import { counter, fleets, release } from './fleet.ts';

const start = fleets();
const [ONE, TEN] = [release(counter(1)), release(counter(10))];

/** Node 3 is in group 7 and no other. */
const withGroup = async (isBootstrapped, first = ONE) => {
  const fleet = await start({ voters: 2, learners: 1, machines: first });
  const { cluster } = fleet;
  await fleet.call('add', 1);
  if (!isBootstrapped) cluster.crash(3);
  const created = cluster
    .node(1)
    .createGroup({ groupIdx: 7, members: [2, 3], kind: '' }, { timeoutMs: 3_000 });
  await cluster.complete(created.catch(() => {}));
  if (isBootstrapped) {
    await fleet.call('add', 1, { groupIdx: 7 });
    cluster.crash(3);
  }
  for (const nodeId of [1, 2]) {
    await cluster.stop(nodeId);
    await cluster.complete(cluster.boot(nodeId, { machines: TEN }));
  }
  await cluster.advance(5_000);
  return fleet;
};

test('a group that is not bootstrapped holds up no release, and begins with the newest', async () => {
  const fleet = await withGroup(false);
  await fleet.cluster.until('the release is in force', () => fleet.machine(1, 0)?.version === 2);
  await fleet.cluster.complete(fleet.cluster.boot(3, { machines: TEN }));
  expect(await fleet.call('add', 1, { groupIdx: 7 })).toBe(10);
});

test('a group without a quorum is left out if its missing nodes are, and follows when they are back', async () => {
  const fleet = await withGroup(true);
  expect(fleet.releases.waiting).toMatchObject({ nodeIds: [3] });
  expect(await fleet.upgrade({ without: [3] })).toBe(2);
  await fleet.cluster.complete(fleet.cluster.boot(3, { machines: TEN }));
  await fleet.inForce(2);
  expect(await fleet.call('add', 1, { groupIdx: 7 })).toBe(11);
});

test('a group that was left out of the trial waits for a confirmation of its own, as the status advises', async () => {
  // Only group 7 skips the release without `peek`, and so sees a command turn into a view.
  const fleet = await withGroup(true, release(counter(1, 'peek = this.command(() => 0);')));
  const { cluster } = fleet;
  const last = release(counter(100, 'peek = this.view(() => 0);'));
  expect(await fleet.upgrade({ without: [3] })).toBe(2);
  await cluster.deploy(last, { nodeIds: [1, 2] });
  await cluster.advance(5_000);
  expect(await fleet.upgrade({ without: [3] })).toBe(3);
  await cluster.complete(cluster.boot(3, { machines: last }));
  const remarks = () => summarizeReleases(cluster.nodes.map((node) => node.status()))!.remarks;
  await cluster.until('the status advises', () => remarks().some(({ remedy }) => remedy !== undefined));
  const [{ text, remedy }] = remarks();
  expect(text).toContain('to release 3 in group 7 waits for an operator');
  const words = advised('confirmation in the status', `${remedy!.purpose}: \`${remedy!.command}\``);
  expect(words).toEqual(['machine', 'upgrade', '--confirm']);
  expect(await fleet.call('add', 1, { groupIdx: 7 })).toBe(2);

  // The command asks a node of the group that is behind.
  const admin = cluster.node(2).machineAdmin(1, { groupIdx: 7 });
  await fleet.inForce(await cluster.complete(admin.upgrade({ confirm: true })));
  expect(await fleet.call('add', 1, { groupIdx: 7 })).toBe(102);
  expect(remarks()).toEqual([]);
});
