/** The watchdog in real processes: what the next process learns, and when it may rely on that. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { buildSync } from 'esbuild';
import { ProcessWatchdog } from '../../src/adapters/process-watchdog.ts';

const PROCESS = fileURLToPath(new URL('process.mjs', import.meta.url));
let dataDir;
let logged;

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'gaios-watchdog-'));
  logged = [];
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

const run = (what, limitMs = Infinity, before = [], file = PROCESS) => {
  const [program, ...args] = [...before, process.execPath, file, dataDir, what, `${limitMs}`];
  return spawnSync(program, args, { cwd: dataDir, encoding: 'utf8', timeout: 60_000, killSignal: 'SIGHUP' });
};
const opened = (storageId = 'disk') =>
  new ProcessWatchdog({
    dataDir,
    storageId,
    boot: 8,
    limits: { handlerMs: Infinity, migrationMs: Infinity },
    logger: { log: (_level, _message, facts) => logged.push(facts) },
  });
const next = (storageId?: string) => opened(storageId).unfinished;
const restartComputer = () => {
  const path = join(dataDir, 'watchdog.json');
  writeFileSync(
    path,
    JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), kernelBoot: 'another', crc32: undefined }),
  );
};

test('it ends a process whose handler exceeds the limit, and that is certain even after a power failure', () => {
  const { signal, stderr } = run('loop', 200);
  expect(signal).toBe('SIGKILL');
  expect(JSON.parse(stderr)).toMatchObject({ level: 'error', kind: 'timer', name: 'läuten', limitMs: 200 });
  restartComputer();
  expect(next()).toEqual({
    groupIdx: 1,
    smId: 2,
    instanceId: 3,
    batchIndex: 4,
    handler: 5,
    kind: 'timer',
    name: 'läuten',
    isFirstRun: true,
    nonce: '05060708090a0b0c0d0e0f1011121314',
    boot: 7,
    isCertain: true,
  });
});

test('it ends the process even if nobody reads its output', () => {
  const pipe = join(dataDir, 'pipe');
  spawnSync('mkfifo', [pipe]);
  const unread = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
  try {
    expect(() => writeFileSync(unread, Buffer.alloc(2 << 20))).toThrow('EAGAIN');
    expect(run('loop', 200, ['sh', '-c', 'exec "$0" "$@" 2>pipe']).signal).toBe('SIGKILL');
  } finally {
    closeSync(unread);
  }
});

test('its thread survives a bundler that rewrites functions', () => {
  const outfile = join(dataDir, 'bundle.mjs');
  const rewrites = { bundle: true, minify: true, keepNames: true, target: 'node20' };
  buildSync({ entryPoints: [PROCESS], outfile, platform: 'node', format: 'esm', ...rewrites });
  expect(JSON.parse(run('loop', 200, [], outfile).stderr)).toMatchObject({ name: 'läuten', limitMs: 200 });
});

test('without a limit it only notes the handler, and after a power failure the note may be stale', () => {
  expect(run('killed')).toMatchObject({ signal: 'SIGKILL', stderr: '' });
  expect(next()).toMatchObject({ name: 'läuten', isCertain: process.platform === 'linux' });
  expect(next('another disk')).toBeUndefined();
  restartComputer();
  expect(next().isCertain).toBe(false);
});

test('a handler that ends the process at once is noted', () => {
  expect(run('exit').status).toBe(3);
  expect(next()).toMatchObject({ name: 'läuten', isCertain: process.platform === 'linux' });
});

test('a handler wakes the thread of an idle process', () => {
  expect(run('idle, then exit').status).toBe(3);
  expect(next()).toMatchObject({ name: 'läuten', kind: 'timer' });
});

test('the thread of an idle process finds a blocked event loop', async () => {
  const node = spawn(process.execPath, [PROCESS, dataDir, 'idle, then blocked', '600']);
  try {
    const [line] = await once(node.stderr, 'data');
    expect(JSON.parse(line)).toMatchObject({ msg: 'the event loop is blocked', durationMs: 600 });
  } finally {
    node.kill('SIGKILL');
  }
});

test('a note with a flipped bit blames no handler', () => {
  run('exit');
  const path = join(dataDir, 'watchdog.json');
  writeFileSync(path, readFileSync(path, 'utf8').replace('"instanceId":3', '"instanceId":2'));
  expect(next()).toBeUndefined();
});

test('a slow handler that has finished leaves no note', () => {
  expect(run('slow').stdout).toBe('finished');
  expect([next(), logged]).toEqual([undefined, []]);
});

test('a view ends the process too, but is only logged', () => {
  expect(run('view', 200).signal).toBe('SIGKILL');
  expect([next(), logged]).toEqual([undefined, [expect.objectContaining({ kind: 'view', name: 'läuten' })]]);
});

test('a view that had only just begun when its process was killed gets no time limit', () => {
  run('killed view');
  expect([opened().hangs, logged.length]).toEqual([[], 1]);
});

test('late work is blamed on its handler, which may have finished', () => {
  run('late', 200);
  expect(next()).toMatchObject({ name: 'läuten', instanceId: 3, boot: 7, isCertain: false });
});

test('a migration has its own limit', () => {
  expect(run('migration', 100).stdout).toBe('finished');
});

test('so has its trial', () => {
  expect(JSON.parse(run('trial', 100).stderr)).toMatchObject({ name: 'trial', limitMs: 200 });
});

test('other code that blocks the event loop is named by its stack, and ends the process later', () => {
  const { signal, stderr } = run('unannounced', 200);
  expect(signal).toBe('SIGKILL');
  expect(stderr).toMatch(/is blocked.*"loop file:.*process.mjs:\d+.*\n.*so the process ends/);
});

test('a long call of the system ends nothing', () => {
  expect(run('system', 100).status).toBe(0);
});

const AS_FIRST_PROCESS = ['unshare', '--user', '--map-root-user', '--pid', '--fork', '--kill-child'];
const hasNamespaces = spawnSync(AS_FIRST_PROCESS[0], [...AS_FIRST_PROCESS.slice(1), 'true']).status === 0;

(hasNamespaces ? describe : describe.skip)('as process 1 of a container', () => {
  test('it ends although it ignores its own signals', () => {
    const { error, status } = run('loop', 200, AS_FIRST_PROCESS);
    expect([error, status === 0, next().isCertain]).toEqual([undefined, false, true]);
  });
});
