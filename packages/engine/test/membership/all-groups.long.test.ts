/** Changes of all groups that are repeated, and the rule that a node leaves group 0 last. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';

let cluster;

afterEach(() => cluster.close());

const start = async (groupCount = 2) => {
  cluster = await TestCluster.start({ groupCount });
};
const at = (nodeId) => ({ nodeId, address: cluster.addressOf(nodeId) });
const failureOf = (call) => cluster.complete(call.catch((error) => error));
const idsIn = (groupIdx) =>
  cluster
    .node(1)
    .showMembership(groupIdx)
    .members.map(({ nodeId }) => nodeId);
/** For each group, its steps or the code of its error. */
const changeAll = async (operation, nodeId = 1, options = {}) =>
  (await cluster.complete(cluster.node(nodeId).changeAllGroups(operation, options))).map(
    ({ changed, error }) => changed?.steps.length ?? error.code,
  );

describe('a change of all groups that is repeated', () => {
  test('does the rest, and then succeeds without steps', async () => {
    await start();
    await cluster.addNode(4);
    await cluster.complete(cluster.node(1).addMember(0, 4, cluster.addressOf(4)));
    const add = { kind: 'addMember', ...at(4) };
    expect([await changeAll(add), await changeAll(add)]).toEqual([
      [0, 2],
      [0, 0],
    ]);

    const remove = { kind: 'removeMember', nodeId: 4 };
    await cluster.complete(cluster.node(1).removeMember(1, 4));
    await cluster.waitForConvergence();
    expect(await changeAll(remove, 4)).toEqual([1, 0]);
    await cluster.advance(1_000);
    expect([await changeAll(remove), await changeAll(remove, 4)]).toEqual([
      [0, 0],
      [0, 0],
    ]);
  });

  test('passes over a group that has neither of the nodes of a replacement', async () => {
    await start(1);
    await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, members: [1], kind: '' }));
    await cluster.addNode(4);
    const replace = { kind: 'changeMember', from: 3, to: at(4) };
    expect([await changeAll(replace), await changeAll(replace)]).toEqual([
      [2, 0],
      [0, 0],
    ]);
  });

  test('still refuses a mistake', async () => {
    await start(1);
    expect([
      await changeAll({ kind: 'changeAddress', ...at(9) }),
      await changeAll({ kind: 'changeMember', from: 8, to: at(9) }),
      await changeAll({ kind: 'addMember', ...at(9), nodeId: 2 }),
      await changeAll({ kind: 'removeMember', nodeId: '2' }),
    ]).toEqual([['UNKNOWN_MEMBER'], ['UNKNOWN_MEMBER'], ['DUPLICATE_MEMBER'], ['INVALID_NODE_ID']]);
  });
});

test('a node that is added again with its old folder is told to empty it', async () => {
  await start(1);
  const node = cluster.node(1);
  await cluster.complete(node.removeMember(0, 3));
  expect(await failureOf(node.addMember(0, 3, cluster.addressOf(3), { timeoutMs: 3_000 }))).toMatchObject({
    code: 'TIMEOUT',
    message: expect.stringMatching(
      /node 3 was a member before.* an empty folder if `gaios disk check 3` passes/,
    ),
  });
});

describe('a node leaves group 0 last', () => {
  test('so it is refused to leave it first, in any way', async () => {
    await start();
    const node = cluster.node(1);
    const stay = [1, 2].map((nodeId) => ({ ...at(nodeId), role: 'voter' }));
    for (const call of [
      () => node.removeMember(0, 3),
      () => cluster.node(3).leave(0),
      () => node.changeMember(0, 3, at(4)),
      () => node.changeMembership(0, stay),
    ])
      expect(await failureOf(call())).toMatchObject({
        code: 'STILL_A_MEMBER',
        facts: { nodeId: 3, memberOf: [1] },
      });
    expect(idsIn(0)).toEqual([1, 2, 3]);
    await cluster.complete(node.removeMember(0, 3, { force: true }));
  });

  test('also right after the others, at a node that hears of that only from the directory', async () => {
    await start(1);
    await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, members: [2, 3], kind: '' }));
    await cluster.complete(cluster.node(2).removeMember(1, 3));
    await cluster.complete(cluster.node(1).removeMember(0, 3));
    expect(idsIn(0)).toEqual([1, 2]);
  });

  test('also if all groups get a whole new membership', async () => {
    await start();
    const target = [1, 2, 4].map((nodeId) => ({ ...at(nodeId), role: 'voter' }));
    const operation = { kind: 'changeMembership', target };
    expect(await changeAll(operation, 1, { timeoutMs: 2_000 })).toEqual(['STILL_A_MEMBER', 'TIMEOUT']);
    await cluster.addNode(4);
    await changeAll(operation);
    expect([idsIn(0), idsIn(1)]).toEqual([
      [1, 2, 4],
      [1, 2, 4],
    ]);
  });
});
