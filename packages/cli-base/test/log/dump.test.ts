/** `gaios log dump` and `verify`, and that they and `replay` agree with a node about what is executed. */

import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import {
  chainChecksum,
  encodeBatch,
  StateMachine,
  wrapValue,
  type Batch,
  type Node,
  type Proposal,
} from 'gaios';
import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { gaios } from '@gaios/test-harness/command';
import { CALL, logJson, moduleOf, newFolder, withNode, write } from '@gaios/test-harness/log-folders';
import { until } from '@gaios/test-harness/sockets';

const SLOW_MS = 60_000;
const TEXTS = ['first', 'second\n\u001b[2J', 'third value'];
const folder = newFolder();
let at: number[];

beforeAll(async () => {
  at = await withNode(folder, async (node) => {
    const instances = await write(node, TEXTS);
    await node.propose(0, Uint8Array.of(0xff, 0), 1, CALL);
    await node.checkpoint(0, CALL);
    return instances;
  });
}, SLOW_MS);

/** Writes instances behind the log, as other leaders might have. Those beyond `chosen` are only accepted. */
const append = async (
  dataDir: string,
  batches: readonly Batch[],
  { chosen = batches.length, error = 0 } = {},
) => {
  const storage = await SqliteLogStorage.open({ dataDir, nodeId: 1, ifMoved: 'trust' });
  const [{ meta }] = await storage.groups();
  const records = batches.map((batch, i) => ({
    instanceId: meta.chosenUpTo + i + 1,
    ballot: meta.promised,
    chosen: i < chosen,
    value: encodeBatch(batch),
  }));
  const checksum = records
    .slice(0, chosen)
    .reduce((sum, { value }) => chainChecksum(sum, value), meta.checksum);
  await storage.commit([
    {
      groupIdx: 0,
      records,
      meta: { ...meta, chosenUpTo: meta.chosenUpTo + chosen, checksum: (checksum ^ error) >>> 0 },
    },
  ]);
  await storage.close();
  return meta.chosenUpTo + 1;
};

const copy = () => {
  const to = newFolder();
  cpSync(folder, to, { recursive: true });
  return to;
};

test('a table shows time, origin, machine and command, and values stay text', async () => {
  const { code, out } = await gaios(['log', 'dump', folder]);
  expect(code).toBe(0);
  expect(out).toMatch(/^instance +time +origin +machine +status +command\n1 .* membership +chosen +\{/);
  expect(out).toMatch(new RegExp(`^${at[0]} +20\\d\\d-\\S+Z +1 +1 +executed +'first'$`, 'm'));
  expect(out).toContain(String.raw`'second\n\x1B[2J'`);
  expect(out).toContain('<Buffer ff 00>');
});

test('JSON lines hold a range, with the values as they are', async () => {
  const { lines } = await logJson('dump', folder, '--from', at[1], '--to', at[2] + 1);
  expect(lines.map(({ command }) => command)).toEqual([TEXTS[1], TEXTS[2], { $bytes: '/wA=' }]);
  expect(lines[0]).toMatchObject({
    instanceId: at[1],
    smId: 1,
    origin: { nodeId: 1, boot: 1 },
    value: Buffer.from(TEXTS[1]).toString('base64'),
  });
});

test(
  'dump and replay skip and execute what a node does, at the same agreed times',
  async () => {
    const data = newFolder();
    const { storageId, version } = await withNode(data, async (node) => {
      await node.waitFor({ groupIdx: 0, master: true }, CALL);
      await node.propose(0, Buffer.from('request'), 1, { ...CALL, requestId: { clientId: 'c', number: 1 } });
      await node.checkpoint(0, CALL);
      return { storageId: node.status().storageId, version: node.status().groups[0].master!.version };
    });
    const proposal = (
      text: string,
      seq: number,
      more: Partial<Parameters<typeof wrapValue>[0]> = {},
    ): Proposal => ({
      nodeId: 1,
      storageId,
      boot: 2,
      seq,
      floor: 1,
      ...wrapValue({
        smId: 1,
        payload: Buffer.from(text),
        requestId: undefined,
        ifMasterVersion: undefined,
        ...more,
      }),
    });
    const from = await append(data, [
      {
        timeMs: Date.now(),
        proposals: [proposal('in turn', 1), proposal('repeated', 1), proposal('early', 3)],
      },
      { timeMs: 0, proposals: [] },
      {
        timeMs: 5,
        proposals: [proposal('slow clock', 2), { ...proposal('other disk', 3), storageId: 'f'.repeat(32) }],
      },
      {
        timeMs: 5,
        proposals: [
          { ...proposal('old boot', 3), boot: 1 },
          proposal('same request', 3, { requestId: { clientId: 'c', number: 1 } }),
        ],
      },
      {
        timeMs: 5,
        proposals: [
          proposal('other master', 4, { ifMasterVersion: version + 1 }),
          proposal('this master', 5, { ifMasterVersion: version }),
        ],
      },
    ]);
    const { lines } = await logJson('dump', data, '--from', from);
    const withStatus = (wanted: string) =>
      lines.filter(({ status }) => status === wanted).map(({ command }) => command);
    expect(withStatus('executed')).toEqual(['in turn', 'slow clock', 'this master']);
    expect(withStatus('skipped')).toEqual([
      'repeated',
      'early',
      'other disk',
      'old boot',
      'same request',
      'other master',
    ]);
    expect(new Set(lines.map(({ nowMs }) => nowMs)).size).toBe(1);

    const replayed = await Promise.all(
      [0, from].map((start) => logJson('replay', moduleOf('ledger'), data, '--from', start)),
    );
    expect(replayed.map(({ json }) => json.startsAfter > 0)).toEqual([false, true]);
    const { result } = await withNode(data, (node) => node.read(0, 1, '', CALL));
    for (const { json } of replayed) expect(json.machines).toEqual([{ smId: 1, state: result }]);
  },
  SLOW_MS,
);

test('a value that is not known to be chosen is shown, and not executed', async () => {
  const data = copy();
  const proposals = [
    {
      nodeId: 1,
      storageId: 'f'.repeat(32),
      boot: 1,
      seq: 1,
      floor: 1,
      smId: 1,
      payload: Buffer.from('vote'),
    },
  ];
  const from = await append(data, [{ timeMs: 1, proposals }], { chosen: 0 });
  expect((await logJson('dump', data, '--from', from)).lines).toMatchObject([
    { status: 'accepted', command: 'vote' },
  ]);
  expect(await logJson('replay', moduleOf('ledger'), data)).toMatchObject({
    json: { instanceId: from - 1 },
    err: expect.stringContaining('later instances are accepted'),
  });
});

test('verify accepts a sound folder, and finds a wrong chain of checksums', async () => {
  expect(await gaios(['log', 'verify', folder])).toMatchObject({
    code: 0,
    out: expect.stringMatching(/0 +1-\d+ +\d+ +intact/),
  });
  const data = copy();
  const last = await append(data, [{ timeMs: 0, proposals: [] }], { error: 1 });
  expect(await logJson('verify', data)).toMatchObject({
    code: 1,
    json: { groups: [{ problems: [expect.stringMatching(`^instance ${last}: .* checksum`)] }] },
  });
});

test('a damaged value is named, and all before it can be read', async () => {
  const data = copy();
  for (const name of readdirSync(data).filter((each) => each.startsWith('gaios.segment-'))) {
    const bytes = readFileSync(join(data, name));
    if (bytes.includes(TEXTS[2])) bytes[bytes.indexOf(TEXTS[2])] ^= 1;
    writeFileSync(join(data, name), bytes);
  }
  expect(await logJson('verify', data)).toMatchObject({
    code: 1,
    json: { groups: [{ problems: [expect.stringMatching(`^instance ${at[2]}: `)] }] },
  });
  const { code, lines } = await logJson('dump', data, '--from', at[1]);
  expect(code).toBe(1);
  expect(lines).toMatchObject([{ command: TEXTS[1] }, { error: { code: 'STORAGE_DAMAGED' } }]);
});

test('a damaged checkpoint is named, and a replay does without it', async () => {
  const data = copy();
  const [id] = readdirSync(join(data, 'checkpoints', '0'));
  const [name] = readdirSync(join(data, 'checkpoints', '0', id, 'sm-1'));
  const path = join(data, 'checkpoints', '0', id, 'sm-1', name);
  writeFileSync(path, readFileSync(path).fill(0, 0, 1));
  expect(await gaios(['log', 'verify', data])).toMatchObject({
    code: 1,
    out: expect.stringContaining(`checkpoint ${id}: sm-1/`),
  });
  expect(await logJson('replay', moduleOf('ledger'), data, '--print', 'state.lines.length')).toMatchObject({
    json: { startsAfter: 0, machines: [{ state: 4 }] },
    err: expect.stringContaining('is left out'),
  });
});

test.each([
  [['dump', 'EMPTY'], 1, /STORAGE_MISSING: .* is not a data folder/],
  [['dump', 'DATA', '--group', 4], 1, /no log of group 4; its groups: 0/],
  [['dump', 'DATA', '--from', 5, '--to', 4], 2, /--from 5 is after --to 4/],
  [['dump', 'DATA', '--from', 5000], 0, /holds instances 1-\d+/],
])('%j says what is wrong', async (args, code, message) => {
  const folders: Record<string, string> = { EMPTY: newFolder(), DATA: folder };
  expect(await gaios(['log', ...args.map((each) => folders[each] ?? each)])).toMatchObject({
    code,
    out: '',
    err: expect.stringMatching(message),
  });
});

test('running nodes name a stall, and the dump of their folder says that it cannot', async () => {
  class Picky extends StateMachine {
    smId = 1;
    execute(value: Uint8Array) {
      if (Buffer.from(value).toString() === 'bad') throw new Error('cannot');
    }
  }
  const secretFile = join(newFolder(), 'secret');
  const secret = 'the secret of the nodes';
  writeFileSync(secretFile, secret);
  const dump = async (node: Node) => {
    await write(node, ['good']);
    for (const text of ['bad', 'later']) node.propose(0, Buffer.from(text), 1, CALL).catch(() => {});
    await until('the stall', () => node.status().groups[0].state === 'stalled');
    return logJson('dump', '--admin', node.adminAddress, '--secret-file', secretFile);
  };
  const options = { secret, adminAddress: '127.0.0.1:0', stateMachines: () => [new Picky()] };
  const data = newFolder();
  const { lines } = await withNode(data, dump, options);
  const statuses = lines.filter(({ smId }) => smId === 1).map(({ status }) => status);
  expect(statuses).toEqual(['executed', 'stalled', 'stalled']);
  expect((await gaios(['log', 'dump', data])).err).toMatch(
    /^From instance \d+ on, "executed" may also mean .* stalled/,
  );
});
