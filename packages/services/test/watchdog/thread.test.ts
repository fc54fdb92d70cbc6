/** The watchdog's thread, without a node. */

import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect, test } from '@jest/globals';
import { until } from '@gaios/test-harness/sockets';
import {
  NOTED,
  PROGRAM,
  RUNNING,
  SHARED_BYTES,
  sharedIn,
  SLEEP,
  STATE,
} from '../../src/adapters/watchdog-thread.ts';

const SHORT_WRITES = `{
  const fs = require('node:fs');
  const { writeSync } = fs;
  fs.writeSync = (fd, data, ...rest) =>
    typeof data === 'string'
      ? writeSync(fd, Buffer.from(data).subarray(0, 7), 0, 7, rest[0])
      : writeSync(fd, data, rest[0], Math.min(rest[1], 7), rest[2]);
}`;

test('its note is whole on a disk that takes only a few bytes with each write', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-watchdog-'));
  const fd = openSync(join(folder, 'note'), 'w');
  const shared = sharedIn(new SharedArrayBuffer(SHARED_BYTES));
  shared.words[STATE] = 4 | RUNNING;
  const limits = { handlerMs: Infinity, migrationMs: Infinity, trialMs: Infinity };
  const workerData = { ...shared, fd, origin: { storageId: 'узел' }, limits, whoseKey: '' };
  const worker = new Worker(SHORT_WRITES + PROGRAM, { eval: true, workerData, execArgv: [] });
  try {
    await until('the note', () => Atomics.load(shared.words, STATE) === (4 | NOTED), 30_000);
    await worker.terminate();
    const note = JSON.parse(readFileSync(join(folder, 'note'), 'utf8'));
    expect(note).toMatchObject({ kind: 'command', storageId: 'узел', crc32: expect.any(Number) });
  } finally {
    await worker.terminate();
    closeSync(fd);
    rmSync(folder, { recursive: true });
  }
}, 60_000);

test('it stops polling while nothing runs', async () => {
  const shared = sharedIn(new SharedArrayBuffer(SHARED_BYTES));
  const workerData = { ...shared, limits: { handlerMs: Infinity } };
  const worker = new Worker(PROGRAM, { eval: true, workerData, execArgv: [] });
  try {
    await until('the sleep', () => Atomics.load(shared.words, SLEEP) === 1, 30_000);
    expect(Atomics.load(shared.words, SLEEP)).toBe(1);
  } finally {
    await worker.terminate();
  }
}, 60_000);
