/** A command finds a node that can do its work, for each group, in whatever order the nodes are named. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { until } from '@gaios/test-harness/sockets';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

let live: LiveNodes;
afterEach(() => live.close());

const CALL = { timeoutMs: 30_000 };
const json = async (...args) => JSON.parse((await live.run([...args, '--json'])).out);
const indexes = ({ groups }) => groups.map(({ groupIdx }) => groupIdx);

/** Replaces the node's computer: an empty folder at a new address. */
const replace = async (id: number): Promise<string> => {
  await live.stop(id);
  rmSync(join(live.directory, `node-${id}`), { recursive: true });
  const address = await live.newAddress(id);
  await live.resume(id);
  return address;
};

const isReady = (id: number, groups: number) => (): boolean =>
  live.node(id).readiness().ready && live.node(id).status().groups.length === groups;

test('the move that the status advises lets a node in, although that node is named first', async () => {
  live = await LiveNodes.start();
  const address = await replace(1);
  const advice = `member move 1 ${address}`;
  await until('the advice', () =>
    live
      .node(2)
      .status()
      .notices.some((line) => line.includes(`gaios ${advice}`)),
  );
  expect((await json('member', 'list')).nodeId).toBe(2);
  expect((await json('master', 'list')).nodeId).toBe(2);
  expect(await live.run(advice.split(' '))).toMatchObject({ code: 0 });
  await until('node 1 to rebuild', isReady(1, 2));
});

test('a change reaches the groups that the first node does not run, or fails and names them', async () => {
  live = await LiveNodes.start({ ids: [1, 2, 3, 4], groupCount: 1 });
  await live.node(2).createGroup({ groupIdx: 1, members: [2, 3, 4], kind: '' }, CALL);
  await live.node(2).createGroup({ groupIdx: 2, members: [2], kind: '' }, CALL);
  await live.node(1).readBarrier(0, CALL);
  expect(indexes(await json('member', 'list'))).toEqual([0, 1, 2]);
  expect(indexes(await json('master', 'list'))).toEqual([0, 1, 2]);
  expect(indexes(await json('member', 'list', '--group', 2))).toEqual([2]);

  const move = ['member', 'move', 4, await replace(4)];
  await until('leaders', () => [1, 2, 3].every((id) => live.node(id).readiness().ready));
  expect(indexes(await json('member', 'plan', ...move.slice(1)))).toEqual(expect.arrayContaining([0, 1]));
  expect(await live.run([...move, '--admin', live.adminOf(1)])).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^1 .*add one of the nodes 2, 3, 4 to --admin/m),
  });
  expect(await live.run(move)).toMatchObject({ code: 0 });
  await until('node 4 to rebuild', isReady(4, 2));
  expect(await live.run(move)).toMatchObject({ code: 0, out: expect.stringContaining('already done') });
});
