/** `gaios log` leaves a folder as it is: that of a running node, of a killed one, and a read-only copy. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { builtProgram } from '../../../../test/support/built-program.ts';
import { freePort } from '../../../../test/support/ports.ts';
import { needs } from '../../../../test/support/needs.ts';
import { gaios } from '@gaios/test-harness/command';
import { fingerprint, logJson, moduleOf, newFolder } from '@gaios/test-harness/log-folders';

const LONG_MS = 120_000;
const MAIN = fileURLToPath(new URL('../../../cli/dist/main.js', import.meta.url));
const folder = newFolder();
let writer: ReturnType<typeof spawn>;

beforeAll(async () => {
  const program = await builtProgram(new URL('writer.ts', import.meta.url));
  writer = spawn(process.execPath, [program, folder, `127.0.0.1:${await freePort()}`]);
  await once(writer.stdout, 'data');
}, LONG_MS);

afterAll(() => void writer.kill('SIGKILL'));

const kill = async () => {
  if (writer.signalCode === null && writer.kill('SIGKILL')) await once(writer, 'exit');
};

const readsAll = async (data: string) => {
  const before = fingerprint(data);
  const { lines } = await logJson('dump', data);
  expect(lines.filter(({ status }) => status === 'executed').length).toBeGreaterThanOrEqual(1000);
  expect(await logJson('verify', data)).toMatchObject({ code: 0 });
  const found = await logJson(
    'replay',
    moduleOf('ledger'),
    data,
    '--until',
    'state.lines.length === 950',
    '--print',
    'state.lines.length',
  );
  expect(found.json).toMatchObject({ command: expect.stringMatching(/^949 /), machines: [{ state: 950 }] });
  expect(fingerprint(data)).toEqual(before);
};

test('the folder of a running node is refused', async () => {
  expect(await gaios(['log', 'dump', folder])).toMatchObject({
    code: 1,
    err: expect.stringContaining(`is in use by process ${writer.pid}`),
  });
});

test(
  'the folder of a killed node is read with its journal, and stays as it is',
  async () => {
    await kill();
    expect(readdirSync(folder)).toEqual(expect.arrayContaining(['gaios.db-wal', 'gaios.pid']));
    await readsAll(folder);
  },
  LONG_MS,
);

test(
  'a read-only copy is read',
  async () => {
    await kill();
    const copy = newFolder();
    execFileSync('cp', ['-R', `${folder}/.`, copy]);
    execFileSync('chmod', ['-R', 'a-w', copy]);
    expect(statSync(`${copy}/gaios.db`).mode & 0o222).toBe(0);
    await readsAll(copy).finally(() => execFileSync('chmod', ['-R', 'u+w', copy]));
  },
  LONG_MS,
);

// Root may write to a read-only copy, so only the system calls show that nothing is even opened for writing.
needs('strace')(
  'no file of the folder is opened for writing',
  async () => {
    await kill();
    const command = [process.execPath, MAIN, 'log', 'verify', folder];
    const child = spawn('strace', ['-f', '--seccomp-bpf', '-e', 'trace=%file', '-s', '500', ...command], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    const calls = (await text(child.stderr)).split('\n').filter((line) => line.includes(`${folder}/`));
    expect(calls.filter((line) => /gaios\.journal-0.*O_RDONLY/.test(line))).not.toEqual([]);
    expect(
      calls.filter((line) => /O_RDWR|O_WRONLY|O_CREAT|unlink|rename|mkdir|chown|chmod/.test(line)),
    ).toEqual([]);
  },
  LONG_MS,
);

test(
  'a reader that leaves early ends the dump without an error, and no temporary file stays',
  async () => {
    await kill();
    const TMPDIR = newFolder();
    const child = spawn(process.execPath, [MAIN, 'log', 'dump', folder, '--json'], {
      env: { ...process.env, TMPDIR },
    });
    child.stdout.once('data', () => child.stdout.destroy());
    const [err, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(readdirSync(TMPDIR).filter((name) => name.startsWith('gaios'))).toEqual([]);
  },
  LONG_MS,
);

test.each(['log-killed', 'checkpoints-killed'])(
  'the folders that a release has left in %s are read',
  async (name) => {
    const root = newFolder();
    const archive = new URL(`../../../../test/compatibility/data/d9f09a4/${name}.tar.gz`, import.meta.url);
    execFileSync('tar', ['-xzf', fileURLToPath(archive), '-C', root]);
    const before = fingerprint(root);
    const markers = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((each) =>
      each.endsWith('gaios.marker'),
    );
    expect(markers).not.toEqual([]);
    for (const data of markers.map((marker) => dirname(`${root}/${marker}`))) {
      expect(await logJson('verify', data)).toMatchObject({ code: 0, json: { damaged: false } });
      expect(await logJson('dump', data)).toMatchObject({ code: 0, err: '' });
    }
    expect(fingerprint(root)).toEqual(before);
  },
  LONG_MS,
);
