/** `gaios checkpoint import --log`: a restore to a point in time. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { Node, type NodeOptions } from '../../../node/src/index.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';
import { Bank } from '@gaios/test-harness/modules/log/bank';
import { Ledger } from '@gaios/test-harness/modules/log/ledger';
import {
  CALL,
  fingerprint,
  logJson,
  moduleOf,
  newFolder,
  withNode,
  write,
} from '@gaios/test-harness/log-folders';

jest.setTimeout(120_000);

const restore = async (backup: string, flags: (string | number)[], module = 'ledger') => {
  const [out, nodes] = [join(newFolder(), 'new'), await localAddresses([9])];
  const target = ['--node', `9=${nodes[0].address}`, '--out', out];
  const ran = await gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    backup,
    '--module',
    moduleOf(module),
    ...flags,
    ...target,
  ]);
  const start = (more: Partial<NodeOptions> = {}) =>
    Node.run({
      nodeId: 9,
      nodes,
      dataDir: join(out, 'node-9'),
      synchronous: 'off',
      stateMachines: () => [new Ledger()],
      ...more,
    });
  return { ...ran, start, isThere: existsSync(out) };
};

const textsOf = async (node: Node) => {
  const texts = {};
  for (const { groupIdx } of node.status().groups) {
    const { result } = await node.read<Ledger['state']>(groupIdx, 1, '', CALL);
    texts[groupIdx] = result.lines.map(({ text }) => text).join(' ');
  }
  return texts;
};

const restoredTexts = async (backup: string, flags: (string | number)[]) => {
  const ran = await restore(backup, flags);
  expect(ran).toMatchObject({ code: 0 });
  await using node = await ran.start();
  return await textsOf(node);
};

/** A time between all that was written and all that will be. */
const now = async () => {
  await sleep(20);
  const time = new Date().toISOString();
  await sleep(20);
  return time;
};

describe('with a log that begins after the backup', () => {
  const [data, backup] = [newFolder(), join(newFolder(), 'backup')];
  const requestId = { clientId: 'shop', number: 1 };
  const times = { early: '', good: '' };
  let bad: number;

  beforeAll(() =>
    withNode(
      data,
      async (node) => {
        await write(node, ['a', 'b']);
        times.early = await now();
        await write(node, ['x'], 1, 1);
        await node.backup({ to: backup });
        await until('the log is cut off', () =>
          [0, 1].every((groupIdx) => node.getMinChosenInstanceId(groupIdx) > 2),
        );
        node.pauseLogCleaner();
        await node.propose(0, Buffer.from('c'), 1, { ...CALL, requestId });
        await node.createGroup({ groupIdx: 5, members: [1], kind: 'later' }, CALL);
        await write(node, ['five'], 1, 5);
        await write(node, ['y'], 1, 1);
        times.good = await now();
        [bad] = await write(node, ['BAD', 'd']);
        await write(node, ['z'], 1, 1);
        await node.createGroup({ groupIdx: 6, members: [1], kind: '' }, CALL);
        // The folder's own checkpoints are all too late now.
        for (const groupIdx of [0, 0, 1, 1]) await node.checkpoint(groupIdx, CALL);
      },
      { groupCount: 2, tuning: { holdLogCount: 0, cleanSettleMs: 0, checkpointKeep: 1 } },
    ),
  );

  test('up to a time: all groups as they were then, with the results of requests', async () => {
    const before = [data, backup].map(fingerprint);
    const ran = await restore(backup, ['--log', data, '--until-time', times.good]);
    expect(ran).toMatchObject({
      code: 0,
      err: expect.stringMatching(/^warning: group 6 was created after.*\n$/),
      out: expect.stringMatching(/^group +gid +instance +agreed time/),
    });
    expect([data, backup].map(fingerprint)).toEqual(before);
    await using node = await ran.start();
    expect(await textsOf(node)).toEqual({ 0: 'a b c', 1: 'x y', 5: 'five' });
    expect(node.showGroups().at(-1)).toMatchObject({ groupIdx: 5, kind: 'later' });
    expect(await node.propose(0, Buffer.from('c'), 1, { ...CALL, requestId })).toMatchObject({ result: 3 });
    await write(node, ['new']);
    await node.checkpoint(0, CALL);
    expect(await textsOf(node)).toMatchObject({ 0: 'a b c new' });
  });

  test('up to an instance of one group: the others go on to their end', async () => {
    const flags = ['--log', data, '--until-instance', `0=${bad - 1}`];
    expect(await restoredTexts(backup, flags)).toEqual({ 0: 'a b c', 1: 'x y z', 5: 'five' });
  });

  test('the backup lets `log replay` find a command from before the checkpoints of the folder', async () => {
    const search = ['--until', 'state.lines.some(({ text }) => text === "BAD")'];
    const { json } = await logJson('replay', moduleOf('ledger'), data, '--backup', backup, ...search);
    expect(json.instanceId).toBe(bad);
  });

  test('without a limit: everything', async () => {
    expect(await restoredTexts(backup, ['--log', data])).toEqual({
      0: 'a b c BAD d',
      1: 'x y z',
      5: 'five',
      6: '',
    });
  });

  test.each([
    [
      'a time before the backup',
      () => ['--until-time', times.early],
      1,
      /group 0: .*the earliest available state is from 2/,
    ],
    [
      'an instance before the backup',
      () => ['--until-instance', '1=1'],
      1,
      /group 1 cannot be restored.*the earliest available state/,
    ],
    ['an instance after the log', () => ['--until-instance', '1=999'], 1, /known only up to instance/],
    ['an instance without its group', () => ['--until-instance', 5], 2, /must name one of the groups 0-1/],
    ['a time without a zone', () => ['--until-time', '2026-03-01 14:30'], 2, /needs a time zone/],
    ['a day that does not exist', () => ['--until-time', '2026-02-30T14:30Z'], 2, /must be a time/],
  ])('%s is refused', async (_what, flags, code, said) => {
    expect(await restore(backup, ['--log', data, ...flags()])).toMatchObject({
      code,
      isThere: false,
      err: expect.stringMatching(said),
    });
  });

  test('a partial restore takes no checkpoint from after the point', async () => {
    const ran = await restore(backup, ['--log', data, '--until-instance', '1=1', '--partial']);
    expect(ran).toMatchObject({ code: 0, out: expect.stringContaining('no checkpoint of group 1') });
  });

  test('a limit needs a log, and the log must be that of the same cluster', async () => {
    expect(await restore(backup, ['--until-time', times.good])).toMatchObject({ code: 2, isThere: false });
    const other = newFolder();
    await withNode(other, (node) => write(node, ['other']));
    expect((await restore(backup, ['--log', other])).err).toContain('is not a data folder of the cluster');
  });
});

test('a SQLite machine is restored to just before the command that `log replay --until` finds', async () => {
  const [data, backup] = [newFolder(), join(newFolder(), 'backup')];
  const banks = () => ({ stateMachines: () => [new Bank({ directory: newFolder() })] });
  await withNode(
    data,
    async (node) => {
      await node.machine(Bank).book(100);
      await node.backup({ to: backup });
      for (const amount of [20, -1_000, 5]) await node.machine(Bank).book(amount);
    },
    banks(),
  );
  const found = await logJson('replay', moduleOf('bank'), data, '--until', 'await view("balance") < 0');
  const ran = await restore(backup, ['--log', data, '--until-instance', found.json.instanceId - 1], 'bank');
  await using node = await ran.start(banks());
  await node.machine(Bank).book(1);
  expect(await node.machine(Bank).balance()).toBe(121);
});

test('groups that ran on different nodes need the folders of these', async () => {
  const live = await LiveNodes.start({
    ids: [1, 2],
    groupCount: 1,
    options: () => ({ stateMachines: () => [new Ledger()] }),
  });
  try {
    const [node, backup] = [live.node(2), join(newFolder(), 'backup')];
    await node.createGroup({ groupIdx: 5, members: [2], kind: '' }, CALL);
    await write(node, ['old'], 1, 5);
    await node.backup({ to: backup });
    await write(node, ['new'], 1, 5);
    await write(node, ['zero']);
    await live.node(1).readBarrier(0, CALL);
    await Promise.all([1, 2].map((id) => live.stop(id)));
    const [one, two] = [1, 2].map((id) => ['--log', join(live.directory, `node-${id}`)]);
    expect((await restore(backup, one)).err).toMatch(
      /group 5 cannot be restored.*no folder has its log.*--partial/,
    );
    expect(await restoredTexts(backup, [...one, '--partial'])).toEqual({ 0: 'zero', 5: 'old' });
    expect(await restoredTexts(backup, [...one, ...two])).toEqual({ 0: 'zero', 5: 'old new' });
  } finally {
    await live.close();
  }
});
