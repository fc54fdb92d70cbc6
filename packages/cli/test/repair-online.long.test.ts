/** `gaios repair online`, with real sockets and folders. test/kubernetes has the same with `--restart`. */

import { existsSync, writeFileSync } from 'node:fs';
import { truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { nodeFiles } from '@gaios/checkpoint';
import { Node } from 'gaios';
import { LearnServer } from '../../core/src/learner/learn-server.ts';
import { MapMachine, ReplicatedMap } from '../../recipes/src/index.ts';
import { freePorts } from '../../../test/support/ports.ts';
import { until } from '../../node/test/sockets.ts';
import { SECRET } from './nodes.ts';
import { gaios } from './support.ts';
import { directory } from './temporary-folder.ts';

jest.setTimeout(120_000);

const nodes = new Map();
let port, roles, discovers, warnings;
const stop = (...nodeIds) => Promise.all(nodeIds.map((id) => nodes.get(id).close()));
afterEach(() => stop(...nodes.keys()));

const address = (nodeId) => `127.0.0.1:${port + nodeId}`;
const folder = (nodeId) => join(directory, `node-${nodeId}`);
const pending = (nodeId) => join(folder(nodeId), 'repair.pending');
const start = (...nodeIds) => Promise.all(nodeIds.map((id) => run(id)));
const run = async (nodeId) =>
  nodes.set(
    nodeId,
    await Node.run({
      ...(discovers
        ? {
            discover: roles.map((_, at) => address(at + 1)),
            address: address(nodeId),
            tuning: { handOverMs: 0 },
          }
        : { nodeId, nodes: roles.map((role, at) => ({ nodeId: at + 1, address: address(at + 1), role })) }),
      ...(nodeId === 1 && { adminAddress: `127.0.0.1:${port}` }),
      dataDir: folder(nodeId),
      secret: SECRET,
      logger: { log: (_, message) => warnings.push(message) },
      stateMachines: () => [new MapMachine()],
    }),
  );
const map = (nodeId, groupIdx = 0) => new ReplicatedMap(nodes.get(nodeId), { groupIdx });
const SLOW = { timeoutMs: 30_000 };
const valueAt = async (nodeId, groupIdx) => (await map(nodeId, groupIdx).get('key', SLOW)).value;
const membersAt = (nodeId, groupIdx) =>
  nodes
    .get(nodeId)
    .showMembership(groupIdx)
    .members.map((each) => each.nodeId);

const cluster = async (learners, { discover = false } = {}) => {
  [port, warnings, discovers] = [await freePorts(6), [], discover];
  roles = ['voter', 'voter', 'voter', ...Array(learners).fill('learner')];
  writeFileSync(join(directory, 'secret'), SECRET);
  await start(...roles.map((_, at) => at + 1));
  await map(1).set('key', 'first', SLOW);
};
const repair = (...flags) =>
  gaios([
    'repair',
    'online',
    '--admin',
    `127.0.0.1:${port}`,
    '--secret-file',
    join(directory, 'secret'),
    ...flags,
  ]);
const plan = async () => JSON.parse((await repair('--json')).out);
/** The plan, once the survivors have noticed the loss. */
const settledPlan = async (survivors, groups) => {
  for (let last; ; await new Promise((resolve) => setTimeout(resolve, 1_000))) {
    const now = await plan();
    if (now.survivors.length === survivors && now.groups.length === groups && now.hash === last?.hash)
      return now;
    last = now;
  }
};

test('survivors with different groups go on together, and the lost voters are shut out', async () => {
  await cluster(2);
  const placed = [
    [2, 3, 4],
    [1, 2, 4],
    [2, 3],
  ];
  for (const [at, ids] of placed.entries()) {
    const members = ids.map((nodeId) => ({ nodeId, address: address(nodeId) }));
    await nodes.get(2).createGroup({ groupIdx: at + 1, kind: '', members }, SLOW);
    await map(ids.at(-1), at + 1).set('key', at + 1, SLOW);
  }
  expect((await repair()).out).toContain('nothing to repair');
  await stop(5);
  await map(1).set('key', 'second', SLOW);
  await stop(2, 3);
  await start(5);
  const { hash, ...shown } = await settledPlan(3, 2);
  expect(shown).toMatchObject({
    groups: [
      { groupIdx: 0, members: [1, 4, 5] },
      { groupIdx: 1, members: [4] },
    ],
    withoutCopy: [3],
  });
  expect((await repair()).out).toMatch(new RegExp(`COPY of group 3[^]*MAY BE LOST[^]*--plan-hash ${hash}`));
  expect((await repair('--plan-hash', 'other')).err).toContain('has changed');
  expect((await repair('--restart')).code).toBe(2);

  const open = nodeFiles.open.bind(nodeFiles);
  const full = jest
    .spyOn(nodeFiles, 'open')
    .mockImplementation((path, ...more) =>
      path === pending(5) ? Promise.reject(new Error('no room')) : open(path, ...more),
    );
  expect((await repair('--plan-hash', hash)).err).toContain('node 5 cannot take part');
  expect([1, 4].map(pending).filter(existsSync)).toEqual([]);
  full.mockRestore();

  expect(await repair('--plan-hash', hash)).toMatchObject({ code: 0 });
  for (const nodeId of [4, 1, 5]) await stop(nodeId).then(() => start(nodeId));
  expect([await valueAt(5, 0), await valueAt(4, 1), await valueAt(1, 2)]).toEqual(['second', 1, 2]);
  expect([membersAt(5, 0), membersAt(4, 1)]).toEqual([[1, 4, 5], [4]]);
  expect([1, 4, 5].map(pending).filter(existsSync)).toEqual([]);
  await start(3);
  await expect(map(3).set('key', 'late', { timeoutMs: 3_000 })).rejects.toThrow(/./);
  expect(await valueAt(1, 0)).toBe('second');
});

test.each([
  ['rows', 20_000],
  ['a checkpoint', 60_000],
])('a survivor that lags gets %s', async (what, length) => {
  await cluster(1);
  await valueAt(4, 0);
  await stop(4);
  for (const digit of '12345678') await map(1).set('key', digit.repeat(length), SLOW);
  await stop(2, 3);
  // Otherwise node 4 would catch up before the plan.
  const deaf = jest.spyOn(LearnServer.prototype, 'confirmAskForLearn').mockImplementation(() => {});
  await start(4);
  expect(await repair('--plan-hash', (await settledPlan(2, 1)).hash)).toMatchObject({ code: 0 });
  await stop(1, 4);
  deaf.mockRestore();
  await start(1, 4);
  const group = () => nodes.get(4).status().groups[0];
  await until('node 4 to run', () => group().state === 'running');
  expect([await valueAt(4, 0), group().minChosen > 1]).toEqual(['8'.repeat(length), what !== 'rows']);
});

test('a start discards a repair that is cut off, or that the return of a voter has overtaken', async () => {
  await cluster(0);
  await stop(2, 3);
  const spoilers = [
    () => truncate(pending(1), 100),
    () => start(2).then(() => map(1).set('key', 'second', SLOW)),
  ];
  for (const spoil of spoilers) {
    await repair('--plan-hash', (await settledPlan(1, 1)).hash);
    await spoil();
    await stop(1).then(() => start(1));
  }
  expect(warnings.filter((each) => each.includes('repair was discarded'))).toHaveLength(2);
  expect([await valueAt(1, 0), membersAt(1, 0)]).toEqual(['second', [1, 2, 3]]);
});

test('with `discover`, a start discards a repair if the voters have returned while the survivor was down', async () => {
  await cluster(0, { discover: true });
  await stop(2, 3);
  expect(await repair('--plan-hash', (await settledPlan(1, 1)).hash)).toMatchObject({ code: 0 });
  await stop(1);
  await start(2, 3);
  await map(2).set('key', 'second', SLOW);
  await start(1);
  expect([await valueAt(1, 0), existsSync(pending(1))]).toEqual(['second', false]);
});
