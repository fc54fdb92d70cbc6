/** Releases in a cluster with a group that cannot serve. */

import { expect, test } from '@jest/globals';
import { counter, fleets, release } from './fleet.ts';

const start = fleets();
const [ONE, TEN] = [release(counter(1)), release(counter(10))];

/** Node 3 is in group 7 and no other. */
const withGroup = async (isFounded) => {
  const fleet = await start({ voters: 2, learners: 1, machines: ONE });
  const { cluster } = fleet;
  await fleet.call('add', 1);
  if (!isFounded) cluster.crash(3);
  const created = cluster
    .node(1)
    .createGroup({ groupIdx: 7, members: [2, 3], kind: '' }, { timeoutMs: 3_000 });
  await cluster.complete(created.catch(() => {}));
  if (isFounded) {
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

test('a group that is not founded holds up no release, and begins with the newest', async () => {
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
