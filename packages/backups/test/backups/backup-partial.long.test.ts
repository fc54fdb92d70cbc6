/** A backup that lacks a group is made and restored only on request. Real nodes, in this process. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Node } from '../../../node/src/index.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { List, MACHINE } from '@gaios/test-harness/list';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

const LONG_MS = 60_000;
const CALL = { timeoutMs: 20_000 };
const CREATED = 7;

class Fragile extends List {
  override execute(value, context) {
    if (Buffer.from(value).toString() === 'poison') throw new Error('a bug');
    return super.execute(value, context);
  }
}

let live: LiveNodes;
let node: Node;
let directory: string;
const at = (name: string) => join(directory, name);
const data = () => join(live.directory, 'node-1');
const add = (groupIdx: number, item: string) => node.propose(groupIdx, Buffer.from(item), MACHINE, CALL);

beforeEach(async () => {
  directory = fs.mkdtempSync(join(tmpdir(), 'gaios-partial-'));
  live = await LiveNodes.start({
    ids: [1],
    groupCount: 3,
    options: () => ({ stateMachines: () => [new Fragile()], tuning: { closeDrainMs: 10 } }),
  });
  node = live.node(1);
  for (const groupIdx of [0, 1, 2]) await add(groupIdx, `old ${groupIdx}`);
}, LONG_MS);

afterEach(async () => {
  await live.close();
  fs.rmSync(directory, { recursive: true });
});

const stall = async (groupIdx: number) => {
  add(groupIdx, 'poison').catch(() => {});
  await until('a stall', () =>
    node.status().groups.some((group) => group.groupIdx === groupIdx && group.state === 'stalled'),
  );
};

const create = async () => {
  await node.createGroup({ groupIdx: CREATED, members: [1], kind: 'special' }, CALL);
  await add(CREATED, 'created');
};

const importing = (address: string, ...more: string[]) =>
  gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    at('backup'),
    '--node',
    `5=${address}`,
    '--out',
    at('new'),
    ...more,
  ]);

/** Each group's kind and items in the restored cluster, after one more item. */
const restored = async (groups: readonly number[]) => {
  const nodes = await localAddresses([5]);
  const refused = await importing(nodes[0].address);
  expect(refused).toMatchObject({ code: 1, err: expect.stringMatching(/CHECKPOINT_INCOMPLETE.*--partial/) });
  expect(fs.existsSync(at('new'))).toBe(false);
  expect(await importing(nodes[0].address, '--partial')).toMatchObject({
    code: 0,
    out: expect.stringContaining('PARTIAL'),
  });
  const dataDir = join(at('new'), 'node-5');
  const stateMachines = () => [new List()];
  await using after = await Node.run({
    nodeId: 5,
    nodes,
    dataDir,
    groupCount: 3,
    stateMachines,
    synchronous: 'off',
  });
  await until('all groups', () => after.status().groups.length === groups.length);
  const states = {};
  for (const { groupIdx, kind } of after.status().groups) {
    await until('the group', () => after.status().groups.every(({ state }) => state === 'running'));
    await after.propose(groupIdx, Buffer.from('new'), MACHINE, CALL);
    states[groupIdx] = [kind, ...(await after.read<string[]>(groupIdx, MACHINE, '', CALL)).result];
  }
  return states;
};

test(
  'a stalled group fails backup and export, and keeps neither from saving the others on request',
  async () => {
    await stall(1);
    const made = await live.run(['checkpoint', 'create']);
    expect(made).toMatchObject({
      code: 1,
      err: expect.stringContaining('no checkpoint was made for group 1'),
    });
    expect(node.listCheckpoints(2)).toHaveLength(1);
    for (const command of [['checkpoint', 'export', data()], ['backup']]) {
      fs.rmSync(at('backup'), { recursive: true, force: true });
      const refused = await live.run([...command, '--to', at('backup')]);
      expect(refused).toMatchObject({
        code: 1,
        err: expect.stringMatching(/group 1 cannot be backed up.*--partial/),
      });
      expect(fs.readdirSync(directory)).toEqual([]);
      const saved = await live.run([...command, '--to', at('backup'), '--partial']);
      expect(saved).toMatchObject({
        code: 0,
        out: expect.stringMatching(/PARTIAL.*\n.*no checkpoint of group 1/),
      });
    }
    const verified = await gaios(['checkpoint', 'verify', at('backup')]);
    expect(verified).toMatchObject({
      code: 1,
      out: expect.stringMatching(/no checkpoint of group 1 .*stalled/),
    });
    expect(await gaios(['checkpoint', 'verify', at('backup'), '--partial'])).toMatchObject({ code: 0 });
    expect(await restored([0, 1, 2])).toEqual({
      0: ['', 'old 0', 'new'],
      1: ['', 'new'],
      2: ['', 'old 2', 'new'],
    });
  },
  LONG_MS,
);

test(
  'a stalled group is saved as of its last checkpoint, and a created one without any begins empty',
  async () => {
    await create();
    await node.checkpoint(1, CALL);
    await add(1, 'lost');
    await stall(1);
    await stall(CREATED);
    const saved = await live.run(['backup', '--to', at('backup'), '--partial']);
    expect(saved.out).toMatch(/only an older checkpoint of group 1 .*\n.*no checkpoint of group 7/);
    expect(await restored([0, 1, 2, CREATED])).toMatchObject({
      1: ['', 'old 1', 'new'],
      7: ['special', 'new'],
    });
  },
  LONG_MS,
);

test.each([
  ['no checkpoint', false, ['', 'new']],
  ['only a checkpoint from before a group was created', true, ['', 'old 0', 'new']],
])(
  'the other groups are restored if group 0 is stalled and has %s',
  async (_what, hasOne, ofGroup0) => {
    if (hasOne) await node.checkpoint(0, CALL);
    await create();
    await stall(0);
    expect(await live.run(['backup', '--to', at('backup'), '--partial'])).toMatchObject({ code: 0 });
    expect(await restored([0, 1, 2, CREATED])).toEqual({
      0: ofGroup0,
      1: ['', 'old 1', 'new'],
      2: ['', 'old 2', 'new'],
      7: ['special', 'created', 'new'],
    });
  },
  LONG_MS,
);

test(
  'an export does not omit a group that was created after all checkpoints',
  async () => {
    await live.run(['checkpoint', 'create']);
    await create();
    const refused = await gaios(['checkpoint', 'export', data(), '--to', at('backup')]);
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('group 7 cannot be backed up') });
    await node.destroyGroup(CREATED, CALL);
    expect(await gaios(['checkpoint', 'export', data(), '--to', at('backup')])).toMatchObject({ code: 0 });
  },
  LONG_MS,
);

test.each([
  ['with its list', []],
  ['without a list, as the first releases made it', ['backup.json']],
])(
  'a group that is lost on the way is missed in a backup %s',
  async (_what, also) => {
    await live.run(['backup', '--to', at('backup')]);
    for (const name of also) fs.rmSync(join(at('backup'), name));
    expect(await gaios(['checkpoint', 'verify', at('backup')])).toMatchObject({ code: 0 });
    fs.rmSync(join(at('backup'), '2'), { recursive: true });
    const verified = await gaios(['checkpoint', 'verify', at('backup'), '--json']);
    expect(verified.code).toBe(1);
    expect(JSON.parse(verified.out).lacks).toMatchObject([{ groupIdx: 2 }]);
    expect(await restored([0, 1, 2])).toMatchObject({ 1: ['', 'old 1', 'new'], 2: ['', 'new'] });
  },
  LONG_MS,
);

test(
  'exports of single groups can be put together',
  async () => {
    await live.run(['checkpoint', 'create']);
    const first = await gaios(['checkpoint', 'export', data(), '--group', 0, '--to', at('backup')]);
    expect(first).toMatchObject({ code: 0, out: expect.stringContaining('no checkpoint of group 1-2') });
    await gaios(['checkpoint', 'export', data(), '--group', 1, '--group', 2, '--to', at('rest')]);
    fs.cpSync(at('rest'), at('backup'), { recursive: true });
    expect(await importing('127.0.0.1:1')).toMatchObject({ code: 0 });
  },
  LONG_MS,
);

test(
  'only its owner can read a backup, also in a folder that existed',
  async () => {
    fs.mkdirSync(at('mounted'));
    await live.run(['backup', '--to', at('backup')]);
    await gaios(['checkpoint', 'export', data(), '--to', at('mounted')]);
    const names = fs.readdirSync(directory, { recursive: true, encoding: 'utf8' });
    expect(names).toEqual(expect.arrayContaining(['backup/0', 'mounted/backup.json']));
    const readable = names.filter((name) => name !== 'mounted' && (fs.statSync(at(name)).mode & 0o077) !== 0);
    expect(readable).toEqual([]);
  },
  LONG_MS,
);
