/** `gaios repair online`, with real sockets and folders. test/kubernetes has the same with `--restart`. */

import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { dataFiles } from '@gaios/checkpoint/internal';
import { Node } from '../../../node/src/index.ts';
import { LearnServer } from '../../../core/src/learner/learn-server.ts';
import { MapMachine, ReplicatedMap } from '../../../typed/recipes/src/index.ts';
import { freePorts } from '../../../../test/support/ports.ts';
import { until } from '@gaios/test-harness/sockets';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

jest.setTimeout(120_000);

const STAGING = 5;
const nodes = new Map();
let port, roles, discovers, warnings, ofAll;
const stop = (...nodeIds) => Promise.all(nodeIds.map((id) => nodes.get(id).close()));
afterEach(async () => {
  await stop(...nodes.keys());
  nodes.clear();
});

const address = (nodeId) => `127.0.0.1:${port + nodeId}`;
const folder = (nodeId) => join(directory, `node-${nodeId}`);
const pending = (nodeId) => join(folder(nodeId), 'repair.pending');
const start = (...nodeIds) => Promise.all(nodeIds.map((id) => run(id)));
const run = async (nodeId, own = {}) =>
  nodes.set(
    nodeId,
    await Node.run({
      ...(discovers
        ? {
            discover: () => [1, 2, 3, ...(nodes.has(STAGING) ? [STAGING] : [])].map(address),
            listenAddress: address(nodeId),
            address: address(nodeId),
            tuning: { handOverMs: 0 },
          }
        : { nodeId, nodes: roles.map((role, at) => ({ nodeId: at + 1, address: address(at + 1), role })) }),
      ...(nodeId === 1 && { adminAddress: `127.0.0.1:${port}` }),
      dataDir: folder(nodeId),
      secret: SECRET,
      logger: { log: (_, message) => warnings.push(message) },
      stateMachines: () => [new MapMachine()],
      ...ofAll,
      ...own,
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

const cluster = async (learners, { discover = false, ...options } = {}) => {
  [port, warnings, discovers, ofAll] = [await freePorts(6), [], discover, options];
  roles = ['voter', 'voter', 'voter', ...Array(learners).fill('learner')];
  writeFileSync(join(directory, 'secret'), SECRET);
  await start(...roles.map((_, at) => at + 1));
  await map(1).set('key', 'first', SLOW);
};
const admin = (...words) =>
  gaios([...words, '--admin', `127.0.0.1:${port}`, '--secret-file', join(directory, 'secret')]);
const repair = (...flags) => admin('repair', 'online', '--as', 'production', ...flags);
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
  expect((await admin('repair', 'online', '--plan-hash', hash)).err).toContain('Add --as production');

  const open = dataFiles.open.bind(dataFiles);
  const full = jest
    .spyOn(dataFiles, 'open')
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

test('the plan tells the time of the last entry, and that the log archive has later ones', async () => {
  const beganMs = Date.now();
  mkdirSync(join(directory, 'backups'));
  await cluster(0, { backups: { to: join(directory, 'backups'), logEveryMs: 1_000 } });
  await stop(1);
  const stoppedMs = Date.now();
  await map(2).set('key', 'second', SLOW);
  const writtenMs = Date.now();
  const isArchived = (nodeId) => nodes.get(nodeId).status().backups.log.restorable?.archivedMs > writtenMs;
  await until('the archive to have the write', () => [2, 3].some(isArchived), 60_000);
  await stop(2, 3);
  await start(1);
  const [{ keptUpTo, archivedUpTo, lastEntries }] = (await settledPlan(1, 1)).groups;
  expect(archivedUpTo).toBeGreaterThan(keptUpTo);
  expect(lastEntries.map(({ atMs }) => atMs >= beganMs && atMs <= stoppedMs)).toEqual([true]);
  expect((await repair()).out).toMatch(/node 1: 20\d\d-[^]*ARCHIVE HAS LATER ENTRIES[^]*until they meet/);
});

test('a replica that was shut out is set aside, can be read, and goes with a purge', async () => {
  await cluster(2);
  const members = [1, 4, 5].map((nodeId) => ({ nodeId, address: address(nodeId) }));
  await nodes.get(1).createGroup({ groupIdx: 1, kind: '', members }, SLOW);
  await map(4, 1).set('key', 'kept', SLOW);
  await nodes.get(4).checkpoint(1, SLOW);
  await stop(1);
  await map(4, 1).set('key', 'only on the lost voters', SLOW);
  await stop(4, 5);
  await start(1);
  await valueAt(1, 0);
  await repair('--plan-hash', (await settledPlan(3, 1)).hash);
  await stop(1).then(() => start(1));
  await start(4, 5);
  const keptIn = () =>
    /(\S+set-aside-\w+-1) was set aside/.exec(nodes.get(4).status().notices.join('\n'))?.[1];
  await until('the replica to be set aside', () => keptIn() !== undefined, 30_000);
  expect(await valueAt(1, 1)).toBe('kept');
  const path = keptIn();
  expect((await gaios(['log', 'dump', path, '--group', '1'])).out).toContain('only on the lost voters');
  const { groups } = JSON.parse((await gaios(['log', 'verify', path, '--json'])).out);
  expect(groups).toMatchObject([{ groupIdx: 1, problems: [], checkpoints: [expect.anything()] }]);
  await nodes.get(1).purge({ olderThanMs: 0, ...SLOW });
  expect([existsSync(path), nodes.get(4).status().notices.join()]).toEqual([
    false,
    expect.not.stringContaining('set aside'),
  ]);
});

const repairFolders = async (nodeIds, flags = []) => {
  const folders = nodeIds.map(folder);
  const { hash } = JSON.parse((await gaios(['repair', 'plan', '--json', ...flags, ...folders])).out);
  expect(
    await gaios(['repair', 'apply', '--plan-hash', hash, '--as', 'production', ...folders]),
  ).toMatchObject({ code: 0 });
};
/** Leaves node 3 stopped. By mistake, the operator says that the copy is production. */
const copyForStaging = async (flags = []) => {
  await stop(3);
  cpSync(folder(3), folder(STAGING), { recursive: true });
  await gaios(['disk', 'adopt', '--yes', folder(STAGING)]);
  await repairFolders([STAGING], flags);
};
const pause = () => new Promise((resolve) => setTimeout(resolve, 2_000));
const stateOf = (nodeId) => nodes.get(nodeId).status().state;
const meetsCopy = (nodeId) =>
  until('production to meet the copy', () =>
    nodes.get(nodeId).status().notices.join().includes('different cluster'),
  );

test.each([
  ['restored', ['--restored'], 3],
  ['repaired', [], 2],
])('a %s copy at a discovered address does not stop production', async (_, flags, stopped) => {
  await cluster(0, { discover: true, tuning: { handOverMs: 0, silentAfterMs: 2_000 } });
  const { nodeId } = nodes.get(3);
  await copyForStaging(flags);
  await start(3);
  await run(STAGING, { replicas: 1 });
  expect(nodes.get(STAGING).nodeId).toBe(nodeId);
  await map(STAGING).set('key', 'staging', SLOW);
  // A running node calls `discover` only now and then.
  await stop(1).then(() => start(1));
  await meetsCopy(1);
  await until('the original to name its copy', () =>
    nodes.get(3).status().notices.join().includes('one copy was repaired'),
  );
  // Not even while the copied voter is down.
  await pause();
  await stop(3).then(pause).then(pause);
  expect([stateOf(1), stateOf(2)]).toEqual(['running', 'running']);
  await start(3);
  // Nor while a voter is down, and another one restarts.
  await stop(stopped, 1);
  await start(1).then(pause);
  expect([await valueAt(1, 0), stateOf(5 - stopped)]).toEqual(['first', 'running']);
});

test('a repaired copy at the address of a voter does not stop production, if that voter has run on since', async () => {
  await cluster(0);
  await copyForStaging();
  await start(3);
  for (const value of '0123456789') await map(3).set('key', value, SLOW);
  await pause().then(() => stop(3));
  await run(STAGING, { nodeId: 3 });
  await until('production to dial the copy', () => nodes.get(STAGING).status().notices.length > 1).then(
    pause,
  );
  expect([await valueAt(1, 0), stateOf(2)]).toEqual(['9', 'running']);
});

test('a copy that only dials production does not stop it, and `--restored` undoes a stop by mistake', async () => {
  await cluster(0);
  await copyForStaging();
  await map(1).set('key', 'second', SLOW);
  await run(STAGING, {
    nodeId: 3,
    nodes: [1, 2, STAGING].map((id, at) => ({ nodeId: at + 1, address: address(id) })),
  });
  await map(STAGING).set('key', 'staging', SLOW);
  // A repaired node dials only its members.
  nodes
    .get(STAGING)
    .addMember(0, 1, address(1), SLOW)
    .catch(() => {});
  await meetsCopy(1).then(pause);
  expect(stateOf(1)).toBe('running');

  await stop(STAGING);
  await run(STAGING, { nodeId: 3 });
  await until('production to stop', () => [1, 2].every((id) => stateOf(id) === 'storage-failed'), 30_000);
  await stop(1, 2);
  await repairFolders([1, 2], ['--restored']);
  await start(1, 2);
  expect(await valueAt(1, 0)).toBe('second');
});
