/** `gaios checkpoint list|verify|export|import` on checkpoints that were written by hand. */

import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { decodeDirectory, decodeMembership, type GroupEntry } from '@gaios/config-sm';
import { decodeConcluded } from '@gaios/core';
import { decodeFrameworkState } from '@gaios/proto';
import { DIRECTORY_SM_ID, SYSTEM_SM_ID } from '@gaios/sm-base';
import { OfflineFolder } from '@gaios/storage-sqlite';
import { must } from '../../../core/test/support.ts';
import {
  LIST_SM_ID,
  oldGid,
  OLD_BALLOT,
  openStore,
  writeCheckpoint,
} from '@gaios/test-harness/checkpoint-folders';
import { disk, member } from '@gaios/test-harness/repair-folders';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

let data: string;
let copy: string;
let out: string;

beforeEach(() => {
  data = join(directory, 'data');
  copy = join(directory, 'copy');
  out = join(directory, 'new');
});

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

const lines = (text: string): string[] => text.trimEnd().split('\n');

describe('list', () => {
  test('shows complete, damaged and unfinished checkpoints', async () => {
    const old = await writeCheckpoint(data, { instanceId: 5, bytes: bytes('five') });
    const young = await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven'), heldBy: 9 });
    await writeCheckpoint(data, { groupIdx: 3, instanceId: 2, bytes: new Uint8Array(2_000_000) });
    mkdirSync(join(data, 'checkpoints', '3', '.making'));
    writeFileSync(join(old.folder, 'manifest'), 'no manifest');
    rmSync(join(young.folder, 'sm-1', 'deep', 'state'));
    const { code, out: text, err } = await gaios(['checkpoint', 'list', data]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    const rows = lines(text);
    expect(rows).toHaveLength(5);
    expect(rows.find((row) => row.includes(young.id))).toMatch(
      /^ *0 .* 7 .* 1@9 .*DAMAGED: sm-1\/deep\/state: /,
    );
    expect(rows.find((row) => row.includes(old.id))).toContain('DAMAGED: the manifest cannot be read');
    expect(rows.find((row) => row.includes('1.9 MiB'))).toMatch(/^\s*3 .* 1 .*complete$/);
    expect(text).toContain('being made');
  });

  test('says so if there are none', async () => {
    mkdirSync(data);
    expect(await gaios(['checkpoint', 'list', data])).toMatchObject({ code: 0, out: 'no checkpoints\n' });
    expect(await gaios(['checkpoint', 'list', join(data, 'no')])).toMatchObject({ code: 1 });
  });

  test('shows one group as JSON', async () => {
    await writeCheckpoint(data, { instanceId: 5, bytes: bytes('five') });
    const { id } = await writeCheckpoint(data, { groupIdx: 2, instanceId: 6, bytes: bytes('six') });
    const listed = await gaios(['checkpoint', 'list', data, '--group', 2, '--json']);
    expect(JSON.parse(listed.out)).toMatchObject({
      checkpoints: [{ groupIdx: 2, id, instanceId: 6, gid: oldGid(2), complete: true }],
      unusable: [],
    });
  });
});

describe('verify', () => {
  test('names each file that is damaged, and what is wrong', async () => {
    const whole = await writeCheckpoint(data, { instanceId: 5, bytes: bytes('five') });
    const { folder } = await writeCheckpoint(data, { groupIdx: 1, instanceId: 7, bytes: bytes('seven') });
    expect(await gaios(['checkpoint', 'verify', data])).toMatchObject({ code: 0 });
    writeFileSync(join(folder, 'sm-1', 'deep', 'state'), 'Seven');
    rmSync(join(folder, 'sm-0', 'framework'));
    const { code, out: text } = await gaios(['checkpoint', 'verify', data]);
    expect(code).toBe(1);
    expect(text).toContain(`group 0 ${whole.id}: `);
    expect(text).toContain('DAMAGED: sm-1/deep/state: its content does not match its hash');
    expect(text).toMatch(/DAMAGED: sm-0\/framework: /);
    const json = await gaios(['checkpoint', 'verify', data, '--json']);
    expect(json.code).toBe(1);
    expect(JSON.parse(json.out)).toMatchObject({
      damaged: true,
      checkpoints: [
        { problems: [] },
        { problems: [{ path: 'sm-0/framework' }, { path: 'sm-1/deep/state' }] },
      ],
    });
    expect(await gaios(['checkpoint', 'verify', data, '--group', 0])).toMatchObject({ code: 0 });
  });

  test('reports a changed manifest, and a link in place of a file', async () => {
    const { folder } = await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven') });
    const state = join(folder, 'sm-1', 'deep', 'state');
    writeFileSync(join(directory, 'elsewhere'), 'seven');
    rmSync(state);
    symlinkSync(join(directory, 'elsewhere'), state);
    expect((await gaios(['checkpoint', 'verify', data])).out).toMatch(/DAMAGED: sm-1\/deep\/state: .*link/);
    const manifest = readFileSync(join(folder, 'manifest'));
    manifest[10] = (manifest[10] ?? 0) ^ 1;
    writeFileSync(join(folder, 'manifest'), manifest);
    const broken = await gaios(['checkpoint', 'verify', data]);
    expect(broken).toMatchObject({ code: 1 });
    expect(broken.out).toContain('DAMAGED');
  });
});

describe('export', () => {
  test('refuses the checkpoints of a replica whose state was found to differ', async () => {
    const { id } = await writeCheckpoint(data, { instanceId: 5, bytes: bytes('five') });
    await (await openStore(data)).setDiffersAt(0, 7);
    expect((await gaios(['checkpoint', 'list', data])).out).toMatch(new RegExp(`${id} .*DIFFERS`));
    for (const more of [[], ['--id', id]]) {
      const refused = await gaios(['checkpoint', 'export', data, '--to', copy, ...more]);
      expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('export it from another node') });
    }
    // A checkpoint from after the replica was corrected is accepted, although the note is still there.
    const sound = await writeCheckpoint(data, { instanceId: 8, bytes: bytes('eight') });
    const exported = await gaios(['checkpoint', 'export', data, '--to', copy, '--json']);
    expect(JSON.parse(exported.out)).toMatchObject({ checkpoints: [{ id: sound.id }] });
  });

  test('copies the newest checkpoint of each group unchanged, and the copy can be verified', async () => {
    await writeCheckpoint(data, { instanceId: 5, bytes: bytes('five') });
    const zero = await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven') });
    const two = await writeCheckpoint(data, { groupIdx: 2, instanceId: 3, bytes: bytes('three') });
    const exported = await gaios(['checkpoint', 'export', data, '--to', copy]);
    // The times show whether the node lagged behind the others.
    const ofGroup0 = new RegExp(`0 +${zero.id} +7 .* \\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d`);
    expect(exported).toMatchObject({ code: 0, out: expect.stringMatching(ofGroup0) });
    expect(readdirSync(join(copy, '0'))).toEqual([zero.id]);
    expect(readdirSync(join(copy, '2'))).toEqual([two.id]);
    expect(readFileSync(join(copy, '0', zero.id, 'manifest'))).toEqual(
      readFileSync(join(zero.folder, 'manifest')),
    );
    expect(await gaios(['checkpoint', 'verify', copy])).toMatchObject({ code: 0 });
    expect(readdirSync(directory).toSorted()).toEqual(['copy', 'data']);
  });

  test('copies the checkpoint named by --id, and overwrites nothing', async () => {
    const five = await writeCheckpoint(data, { instanceId: 5, bytes: bytes('five') });
    await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven') });
    const named = ['checkpoint', 'export', data, '--to', copy, '--group', 0, '--id', five.id];
    expect(await gaios(named)).toMatchObject({ code: 0 });
    expect(readdirSync(join(copy, '0'))).toEqual([five.id]);
    const again = await gaios(named);
    expect(again.code).toBe(1);
    expect(again.err).toContain('CHECKPOINT_TARGET');
  });

  test('leaves nothing behind if a checkpoint is damaged or missing', async () => {
    const { folder } = await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven') });
    writeFileSync(join(folder, 'sm-1', 'deep', 'state'), 'Seven');
    const damaged = await gaios(['checkpoint', 'export', data, '--to', copy]);
    expect(damaged.code).toBe(1);
    expect(damaged.err).toContain('CHECKPOINT_DAMAGED');
    const missing = await gaios(['checkpoint', 'export', data, '--to', copy, '--group', 4]);
    expect(missing.err).toContain('CHECKPOINT_NOT_FOUND');
    expect(readdirSync(directory)).toEqual(['data']);
  });

  test('skips checkpoints from which no cluster can be made', async () => {
    const level = await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven') });
    const { id } = await writeCheckpoint(data, { instanceId: 9, bytes: bytes('nine'), heldBy: 12 });
    const named = await gaios(['checkpoint', 'export', data, '--to', copy, '--id', id]);
    expect(named.code).toBe(1);
    expect(named.err).toContain('CHECKPOINT_AHEAD');
    expect(named.err).toContain('machine 1 at 12');
    await gaios(['checkpoint', 'export', data, '--to', copy]);
    expect(readdirSync(join(copy, '0'))).toEqual([level.id]);
    rmSync(copy, { recursive: true });
    rmSync(level.folder, { recursive: true });
    const none = await gaios(['checkpoint', 'export', data, '--to', copy]);
    expect(none.err).toContain('CHECKPOINT_AHEAD');
    // import refuses them, too, if they were copied by hand.
    cpSync(join(data, 'checkpoints'), copy, { recursive: true });
    const ran = await gaios(['checkpoint', 'import', '--as', 'production', copy, ...NODES, '--out', out]);
    expect(ran.err).toContain('CHECKPOINT_AHEAD');
  });

  test.each(['gs://bucket/x', 'https://example.com/x', 'host:/backup', 'me@host:backup', ' '])(
    'does not take "%s" for the name of a folder',
    async (target) => {
      await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven') });
      for (const command of [
        ['export', data, '--to'],
        ['import', data, '--as', 'production', ...NODES, '--out'],
      ]) {
        const ran = await gaios(['checkpoint', ...command, target]);
        expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('CHECKPOINT_TARGET') });
      }
    },
  );

  test.each([
    ['cut off', (text) => text.slice(0, 40), 'CHECKPOINT_DAMAGED'],
    ['with a path as an id', (text) => text.replace(/"id": ".*"/, '"id": "../x"'), 'CHECKPOINT_DAMAGED'],
    ['of a later format', () => '{ "format": 3 }', 'STORAGE_NEWER_FORMAT'],
    [
      'with another time',
      (text) => text.replace('"made": "2', '"made": "3'),
      'backup.json of the backup is damaged',
    ],
    ['without a hash, as up to 0.5.0', (text) => text.replace(/,\s*"sha256": "\w+"/, ''), 'intact'],
    ['with a BOM and CRLF', (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`, 'intact'],
  ])('a list of groups %s', async (_what, change, said) => {
    await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven') });
    await gaios(['checkpoint', 'export', data, '--to', copy]);
    const path = join(copy, 'backup.json');
    writeFileSync(path, change(readFileSync(path, 'utf8')));
    const ran = await gaios(['checkpoint', 'verify', copy]);
    expect(ran.out + ran.err).toContain(said);
  });

  test('can be interrupted', async () => {
    await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven') });
    const ran = await gaios(['checkpoint', 'export', data, '--to', copy], { signal: AbortSignal.abort() });
    expect(ran.code).toBe(130);
    expect(readdirSync(directory)).toEqual(['data']);
  });
});

const NODES = ['--node', '4=a:7001', '--node', '1=b:7001', '--node', '6=c:7001/learner'];

const OLD_ERA = 77;

const entry = (groupIdx: number, state: GroupEntry['state'] = 'live'): GroupEntry => ({
  groupIdx,
  gid: oldGid(groupIdx),
  life: 0,
  state,
  version: 1,
  members: [1, 2, 3].map((nodeId) => {
    const { storageId: _, ...rest } = member(nodeId);
    return rest;
  }),
  kind: '',
});

interface Life {
  readonly groupIdx: number;
  readonly gid: number;
}

const imported = async (...args: (string | number)[]): Promise<Life[]> => {
  const ran = await gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    copy,
    ...NODES,
    '--out',
    out,
    '--json',
    ...args,
  ]);
  expect(ran).toMatchObject({ code: 0, err: '' });
  return (JSON.parse(ran.out) as { groups: Life[] }).groups;
};

describe('import', () => {
  const export2 = async (): Promise<void> => {
    // Group 2 was repaired once. Its former gid must not appear in the new cluster.
    const entries = [
      entry(0),
      entry(1, 'destroyed'),
      { ...entry(2), formerGids: [OLD_ERA] },
      entry(5, 'destroyed'),
    ];
    await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven'), directory: entries });
    await writeCheckpoint(data, { groupIdx: 2, instanceId: 3, bytes: bytes('three') });
    await gaios(['checkpoint', 'export', data, '--to', copy]);
  };

  test('with a seed, nodes that import alone agree, unless they were given something else', async () => {
    await export2();
    const alone = (name: string, only: string, seed: string, from = copy) =>
      gaios([
        'checkpoint',
        'import',
        '--as',
        'production',
        from,
        '--node=1=a:7001',
        '--node=2=b:7001',
        `--only=${only}`,
        `--seed=${seed}`,
        `--out=${join(directory, name)}`,
      ]);
    const made = async (...args: Parameters<typeof alone>) => {
      expect(await alone(...args)).toMatchObject({ code: 0 });
      const folder = OfflineFolder.open(join(directory, args[0]));
      const { configuration } = must(decodeConcluded(must(folder.groups()[0]).meta.configuration));
      folder.close();
      expect(configuration.members).toContainEqual(
        expect.objectContaining({ storageId: folder.identity.storageId }),
      );
      return configuration;
    };
    const first = await made('one', '1', 'monday');
    expect(await made('two', 'b:7001', 'monday')).toEqual(first);
    expect((await made('other seed', '2', 'tuesday')).gid).not.toBe(first.gid);
    await writeCheckpoint(data, { groupIdx: 2, instanceId: 4, bytes: bytes('four') });
    expect((await made('other backup', '2', 'monday', data)).gid).not.toBe(first.gid);

    expect((await alone('one', '1', 'monday', join(directory, 'gone'))).out).toContain('is restored already');
    expect((await alone('one', '1', 'tuesday')).err).toContain('is not empty');
    expect((await alone('again', '1', 'monday', join(directory, 'one'))).err).toContain(
      'used for an earlier restore',
    );
    expect(await alone('three', '3', 'monday')).toMatchObject({ code: 2 });
    expect(await alone('three', '1', '')).toMatchObject({ code: 2 });
  });

  test('makes a folder for each node, with the same new gids in all of them', async () => {
    await export2();
    const lives = await imported();
    expect(lives.map(({ groupIdx }) => groupIdx)).toEqual([0, 2]);
    const disks = [1, 4, 6].map((nodeId) => {
      const folder = OfflineFolder.open(join(out, `node-${nodeId}`));
      folder.close();
      return folder.identity;
    });
    expect(disks.map(({ nodeId }) => nodeId)).toEqual([1, 4, 6]);
    expect(new Set(disks.map(({ storageId }) => storageId)).size).toBe(3);
    const ids = new Set<string>();
    for (const { nodeId } of disks) {
      const folder = OfflineFolder.open(join(out, `node-${nodeId}`));
      const [zero, two] = folder.groups();
      folder.close();
      const { meta } = must(zero);
      expect(meta).toMatchObject({ chosenUpTo: 7, minChosen: 8, checksum: 1007 });
      expect(two).toMatchObject({ groupIdx: 2, meta: { chosenUpTo: 3, minChosen: 4 } });
      const concluded = must(decodeConcluded(meta.configuration));
      expect(concluded.ballot).toBeGreaterThan(OLD_BALLOT);
      expect(meta.promised).toBeGreaterThanOrEqual(concluded.ballot);
      expect(concluded.configuration).toEqual({
        gid: must(lives[0]).gid,
        initialGroups: 3,
        version: 7,
        members: [
          { nodeId: 1, address: 'b:7001', role: 'voter', storageId: must(disks[0]).storageId },
          { nodeId: 4, address: 'a:7001', role: 'voter', storageId: must(disks[1]).storageId },
          { nodeId: 6, address: 'c:7001', role: 'learner', storageId: must(disks[2]).storageId },
        ],
        formerDisks: [disk(9), disk(1), disk(2), disk(3)],
      });
      const store = await openStore(join(out, `node-${nodeId}`));
      const checkpoint = must(store.newest(0));
      ids.add(checkpoint.id);
      await store.verify(checkpoint);
      expect(checkpoint.manifest).toMatchObject({ gid: must(lives[0]).gid, instanceId: 7, checksum: 1007 });
      expect(checkpoint.manifest.machines).toEqual([{ smId: LIST_SM_ID, instanceId: 7 }]);
      expect(readFileSync(join(checkpoint.folder, 'sm-1', 'deep', 'state'), 'utf8')).toBe('seven');
    }
    expect(ids.size).toBe(1);
  });

  test('keeps the results of clients, and rewrites membership and directory', async () => {
    await export2();
    const [zero, two] = await imported();
    const store = await openStore(join(out, 'node-4'));
    const state = decodeFrameworkState(await store.framework(must(store.newest(0))));
    expect(state).toMatchObject({ instanceId: 7, nowMs: 5_000, clients: [{ clientId: 'shop' }] });
    expect(must(must(state.clients[0]).results[0]).result).toEqual(new Uint8Array([1, 2, 3]));
    expect(state.executions).toMatchObject([{ nodeId: 1, boot: 3, last: 17 }]);
    const stateOf = (smId: number): Uint8Array =>
      must(state.machines.find((each) => each.smId === smId)).state;
    expect(decodeMembership(state.configuration).gid).toBe(must(zero).gid);
    expect(decodeMembership(stateOf(SYSTEM_SM_ID)).version).toBe(7);
    const { entries, announced } = decodeDirectory(stateOf(DIRECTORY_SM_ID));
    expect(entries.get(2)).toMatchObject({ gid: must(two).gid, version: 3, life: 0, state: 'live' });
    expect(must(entries.get(2)).formerGids).toBeUndefined();
    expect(must(entries.get(2)).members.map(({ nodeId }) => nodeId)).toEqual([1, 4, 6]);
    expect(entries.get(5)).toEqual(entry(5, 'destroyed'));
    expect(announced.size).toBe(0);
  });

  test('draws new gids for every import', async () => {
    await export2();
    const first = await imported();
    out = join(directory, 'other');
    const second = await imported();
    const gids = [...first, ...second, { gid: oldGid(0) }, { gid: oldGid(2) }].map(({ gid }) => gid);
    expect(new Set(gids).size).toBe(6);
  });

  test.each([
    ['a node named twice', ['--node', '1=a:1', '--node', '1=b:1'], 'DUPLICATE_MEMBER'],
    ['an address named twice', ['--node', '1=a:1', '--node', '2=a:1'], 'ADDRESS_IN_USE'],
    ['a cluster without voters', ['--node', '1=a:1/learner'], 'NO_VOTERS'],
  ])('refuses %s', async (_what, nodes, code) => {
    await export2();
    const ran = await gaios(['checkpoint', 'import', '--as', 'production', copy, ...nodes, '--out', out]);
    expect(ran).toMatchObject({ code: 1, out: '' });
    expect(ran.err).toContain(code);
    expect(existsSync(out)).toBe(false);
  });

  test.each([
    ['without group 0', { groupIdx: 1 }, 'CHECKPOINT_INCOMPLETE'],
    ['without a group of the directory', { directory: [entry(0), entry(1)] }, 'CHECKPOINT_INCOMPLETE'],
  ])('refuses a checkpoint %s', async (_what, wanted, code) => {
    await writeCheckpoint(data, { instanceId: 7, bytes: bytes('seven'), ...wanted });
    cpSync(join(data, 'checkpoints'), copy, { recursive: true });
    const ran = await gaios(['checkpoint', 'import', '--as', 'production', copy, ...NODES, '--out', out]);
    expect(ran).toMatchObject({ code: 1, out: '' });
    expect(ran.err).toContain(code);
    expect(readdirSync(directory).toSorted()).toEqual(['copy', 'data']);
  });

  test('refuses damaged checkpoints and leaves nothing behind; overwrites nothing', async () => {
    await export2();
    const [id = ''] = readdirSync(join(copy, '0'));
    const state = join(copy, '0', id, 'sm-1', 'deep', 'state');
    writeFileSync(state, 'Seven');
    const ran = await gaios(['checkpoint', 'import', '--as', 'production', copy, ...NODES, '--out', out]);
    expect(ran.err).toContain('CHECKPOINT_DAMAGED');
    expect(readdirSync(directory).toSorted()).toEqual(['copy', 'data']);
    writeFileSync(state, 'seven');
    await imported();
    const again = await gaios(['checkpoint', 'import', '--as', 'production', copy, ...NODES, '--out', out]);
    expect(again.err).toContain('CHECKPOINT_TARGET');
  });
});

describe('invalid arguments', () => {
  test.each([
    ['export without a target', ['export', 'x']],
    ['import without nodes', ['import', 'x', '--out', 'y']],
    ['import without a target', ['import', 'x', '--node', '1=a:1']],
    ['a node without an address', ['import', 'x', '--node', '1', '--out', 'y']],
    ['an invalid id', ['verify', 'x', '--id', '../../etc']],
    ['an invalid group', ['list', 'x', '--group', '-1']],
    ['create with an invalid group', ['create', 'all', '--admin', 'a:1']],
    ['create without a node to ask', ['create']],
  ])('%s', async (_what, args) => {
    expect(await gaios(['checkpoint', ...args])).toMatchObject({ code: 2, out: '' });
  });
});
