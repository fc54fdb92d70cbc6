/** A backup as one stream, on checkpoints that were written by hand. */

import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { GaiosError } from 'gaios';
import { backUpTo, readTar } from '@gaios/backups/internal';
import { writeTar } from '../../../backups/src/backups/tar.ts';
import { needs } from '../../../../test/support/needs.ts';
import { folderSource } from '../../src/checkpoint/folder-source.ts';
import { openStore, writeCheckpoint } from '@gaios/test-harness/checkpoint-folders';
import { temporaryFolder } from '@gaios/test-harness/repair-folders';
import { GAIOS } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

const directory = temporaryFolder();
const at = (...names: string[]) => join(directory, ...names);
const STATE = randomBytes(700_000);
let archive: Buffer;

const collecting = async (act: (output: Writable) => Promise<unknown>) => {
  const output = new PassThrough();
  const bytes = buffer(output);
  await act(output);
  output.end();
  return bytes;
};

const verify = (bytes: Uint8Array, ...more: string[]) =>
  gaios(['checkpoint', 'verify', '-', ...more], { input: Readable.from([bytes]) });

beforeAll(async () => {
  await writeCheckpoint(at('data'), { instanceId: 7, bytes: randomBytes(10) });
  await writeCheckpoint(at('data'), { groupIdx: 1, instanceId: 3, bytes: STATE });
  archive = await collecting(async (output) => {
    const ran = await gaios(['checkpoint', 'export', at('data'), '--to', '-'], { output });
    if (ran.code !== 0 || ran.out !== '') throw new Error(ran.out + ran.err);
  });
});

afterAll(() => fs.rmSync(directory, { recursive: true }));

test('what goes to standard output is restored from standard input, and nothing else is left', async () => {
  const args = ['checkpoint', 'import', '--as', 'production', '-', '--node', '1=a:1', '--out', at('new')];
  expect(await gaios(args, { input: Readable.from([archive]) })).toMatchObject({ code: 0, err: '' });
  expect(fs.readdirSync(at('new'))).toEqual(['node-1']);
  const { folder } = (await openStore(at('new', 'node-1'))).newest(1)!;
  expect(fs.readFileSync(join(folder, 'sm-1/deep/state')).equals(STATE)).toBe(true);
});

needs('tar')('tar unpacks it to a backup, and what tar makes of a backup is one, too', async () => {
  fs.mkdirSync(at('monday'));
  execFileSync('tar', ['-x', '-C', at('monday')], { input: archive });
  expect(fs.statSync(at('monday', 'backup.json')).mode & 0o777).toBe(0o600);
  execFileSync('tar', ['-czf', at('outer.tgz'), '-C', directory, 'monday']);
  execFileSync('tar', ['-cf', at('inner.tar'), '-C', at('monday'), '.']);
  for (const name of ['monday', 'outer.tgz', 'inner.tar']) {
    const ran = await gaios(['checkpoint', 'verify', at(name)]);
    expect(ran).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^group 0 .*intact\ngroup 1 .*intact\n$/),
    });
  }
});

test('a command fails if the file of its standard output has no room for the end', () => {
  const intoFile = (blocksMax: number | 'unlimited', ...args: string[]) => {
    const script = `ulimit -f ${blocksMax}; exec "$@" > "$0"`;
    const { status, stderr } = spawnSync('sh', ['-c', script, at('output'), ...GAIOS, ...args]);
    return { status, err: String(stderr), bytes: fs.statSync(at('output')).size };
  };
  const [blocks, backup] = [archive.length / 512, ['checkpoint', 'export', at('data'), '--to', '-']];
  expect(intoFile(blocks, ...backup)).toMatchObject({ status: 0, bytes: archive.length });
  expect(intoFile(blocks - 1, ...backup)).toMatchObject({
    status: 1,
    err: expect.stringContaining('did not accept the whole backup'),
  });
  expect(intoFile('unlimited', 'serve', '--help-tuning')).toMatchObject({ status: 0, err: '' });
  expect(intoFile(1, 'serve', '--help-tuning')).toEqual({
    status: 1,
    err: expect.stringContaining('the output is incomplete'),
    bytes: 512,
  });
}, 120_000);

test('a stream that was cut off is never taken for a backup, not even a partial one', async () => {
  // Each header and each end of a file is at such a place.
  const blocks = Array.from({ length: 12 }, (_, block) => [block * 512, archive.length - (block + 1) * 512]);
  const compressed = gzipSync(archive);
  const cuts = [...blocks.flat(), 100, 300_001, archive.length - 1].map((end) => archive.subarray(0, end));
  for (const bytes of [...cuts, compressed.subarray(0, 5_000), compressed.subarray(0, -4)]) {
    const { code, err } = await verify(bytes, '--partial');
    expect([bytes.length, code, err]).toEqual([
      bytes.length,
      1,
      expect.stringContaining('CHECKPOINT_DAMAGED'),
    ]);
  }
  expect(await verify(compressed)).toMatchObject({ code: 0 });
});

test('a stream that is still encrypted is named as such, and a changed byte is found', async () => {
  expect((await verify(Buffer.from('-----BEGIN PGP MESSAGE-----\n'.repeat(99)))).err).toContain(
    'encrypted by another program',
  );
  const changed = Buffer.from(archive);
  changed[300_000] ^= 1;
  expect(await verify(changed)).toMatchObject({
    code: 1,
    out: expect.stringContaining('does not match its hash'),
  });
});

test('a name that leaves the folder is refused', async () => {
  const pieces: Uint8Array[] = [];
  const send = (bytes) => Promise.resolve(void pieces.push(bytes));
  await writeTar(send, (writer) => writer.put('../outside', 1, [Uint8Array.of(1)]));
  await expect(readTar(Readable.from(pieces), at('inside'))).rejects.toMatchObject({
    code: 'CHECKPOINT_BAD_NAME',
  });
  expect(fs.existsSync(at('outside'))).toBe(false);
});

test.each([
  ['another takes over', true, /^group 0 .*intact\ngroup 1 .*intact\n$/],
  ['the backup is partial', false, /^group 0 .*intact\n.*PARTIAL.*\n.*group 1 \(gone\)\n$/],
])('if a source fails in the middle of a file, %s', async (_what, hasOther, verified) => {
  const found = await folderSource(at('data'), {});
  const [sound] = found.sources;
  const open = async (groupIdx, id, asked) => {
    const opened = await sound.open(groupIdx, id, asked);
    const read = async function* (file) {
      for await (const piece of opened.read(file)) {
        yield piece;
        if (file.size === STATE.length) throw new GaiosError('UNAVAILABLE', 'gone');
      }
    };
    return { ...opened, read };
  };
  const sources = [{ ...sound, open }, ...(hasOther ? [sound] : [])];
  const options = { partial: true, signal: new AbortController().signal, nowMs: 0 };
  const bytes = await collecting((to) =>
    backUpTo({ to }, () => Promise.resolve({ ...found, sources }), options),
  );
  expect(await verify(bytes, '--partial')).toMatchObject({ code: 0, out: expect.stringMatching(verified) });
});

test('a reader that leaves early fails the backup', async () => {
  const output = new Writable({ write: (_bytes, _encoding, done) => done(new Error('write EPIPE')) }).on(
    'error',
    () => {},
  );
  const ran = await gaios(['checkpoint', 'export', at('data'), '--to', '-'], { output });
  expect(ran).toMatchObject({
    code: 1,
    err: expect.stringMatching(/did not accept the whole backup: write EPIPE/),
  });
});

test('a terminal gets no backup, and is not read for one', async () => {
  const refused = { code: 2, err: expect.stringContaining('which is a terminal') };
  expect(await gaios(['checkpoint', 'export', at('data'), '--to', '-'])).toMatchObject(refused);
  expect(await gaios(['checkpoint', 'verify', '-'])).toMatchObject(refused);
});
