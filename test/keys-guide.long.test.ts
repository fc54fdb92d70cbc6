/** The section "More nodes" of docs/typed/keys.md: a typed machine spreads its groups from three nodes over six, under load. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';

let cluster: TestCluster;
afterEach(() => cluster.close());

/** For each node, the number of groups in which it votes, and the number that it leads. */
const shares = () =>
  cluster.nodes.map((node) => {
    const { groups } = node.status();
    const votes = ({ groupIdx }) =>
      node
        .showMembership(groupIdx)
        .members.some(({ nodeId, role }) => nodeId === node.nodeId && role === 'voter');
    return [groups.filter(votes).length, groups.filter(({ leader }) => leader === node.nodeId).length];
  });

test('twelve groups spread from three nodes over six, and each command runs once', async () => {
  cluster = await TestCluster.start({
    discover: true,
    machines: new URL('harness/modules/carts.mjs', import.meta.url),
    clients: {},
  });
  const client = await cluster.connect();
  const users = Array.from({ length: 36 }, (_, number) => `user-${number}`);
  const added = new Map<string, number>();
  const load = { isOver: false };
  const shopping = Promise.all(
    users.map(async (user) => {
      for (let count = 1; !load.isOver; count++) {
        expect(await client.machine(1, { key: user }).add(user)).toBe(count);
        added.set(user, count);
        await new Promise((resolve) => cluster.clock.setTimer(1_000, resolve));
      }
    }),
  );
  await cluster.advance(10_000);
  expect(shares()).toEqual(Array.from({ length: 3 }, () => [12, 4]));
  const before = new Map(added);

  await cluster.scale(6);
  await cluster.until(
    'each node votes in six groups',
    () => shares().every(([votes]) => votes === 6),
    300_000,
  );
  await cluster.advance(20_000);
  load.isOver = true;
  await cluster.complete(shopping);

  expect(shares()).toEqual(Array.from({ length: 6 }, () => [6, 2]));
  for (const user of users) {
    expect(added.get(user)).toBeGreaterThan(before.get(user) + 10);
    expect(await cluster.complete(client.machine(1, { key: user }).countOf(user))).toBe(added.get(user));
  }
}, 600_000);
