/** Writes the archives with the formats of 0.5.0: API level 2, time and random numbers in SQL, and the files beside the log. */

import { equal, ok, rejects } from 'node:assert/strict';
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildEdition, callAt, DIARY, importRows, PREVIEWS } from './diaries-service.ts';
import { startCopy, startDiaries, type Diaries } from './diaries-service.ts';
import { credentials, FAR_MS } from './ledgers-archive.ts';
import { gaios, killAll, until } from './processes.ts';
import { backUp } from './wallets-archive.ts';
import { untilHold } from './wallets-service.ts';

const WHERE = [{ groupIdx: 0, smId: DIARY }];

const write = async (service: Diaries, ...lines: string[]): Promise<void> => {
  for (const line of lines) equal((await service.diary('write', line)) ?? undefined, undefined);
  await untilHold(service, WHERE, { timers: 0 });
};

/** Edition 1 runs until its import stops at a bad row. Then edition 2 migrates, and one of its calls is skipped. */
const writeRounds = async (checkout: string, project: string, checkpoints: boolean): Promise<Diaries> => {
  for (const edition of [1, 2]) await buildEdition(checkout, project, edition);
  const first = await startDiaries(checkout, project, 1, { checkpoints });
  await first.diary('limit', { idempotencyTtlMs: FAR_MS });
  await write(first, 'one', 'two');
  writeFileSync(join(project, 'rows.csv'), 'line\nrow 1\nrow 2\nbad\nrow 4\n');
  await rejects(importRows(checkout, project, first), /line 4/);
  await first.close();

  const service = await startDiaries(checkout, project, 2, { checkpoints });
  await untilHold(service, WHERE, { version: 2 });
  await write(service, 'three');
  if (checkpoints) await service.deleteLog(0, 1);
  const overflow = service.diary('nest', -1);
  await until('the handler is given up', async () => (await service.givenUp()).length > 0);
  await gaios(checkout, 'machine', 'skip', ...credentials(project, [service.adminAddress]));
  equal(await overflow, 'COMMAND_FAILED');
  await write(service, 'four');
  return service;
};

export const writeDiaries = async (checkout: string, project: string, checkpoints: boolean) => {
  const service = await writeRounds(checkout, project, checkpoints);
  const tables = await service.diary('tables');
  await service[checkpoints ? 'kill' : 'close']();
  return { kind: 'diaries', killed: checkpoints, checkpoints, tables };
};

/** A backup, and the folder of `gaios dev --from-backup` after one more call. */
export const writeStaging = async (checkout: string, project: string) => {
  const service = await writeRounds(checkout, project, true);
  const tables = await service.diary('tables');
  await backUp(checkout, service, join(project, 'backup'));
  await service.kill();
  rmSync(join(project, 'node'), { recursive: true });
  const dev = await startCopy(checkout, project, '--from-backup', join(project, 'backup'));
  await dev.diary('add', [{ line: 'staged' }]);
  const staged = await dev.diary('tables');
  equal(await dev.signal('SIGTERM'), 0);
  return { kind: 'staging', tables, staged };
};

const startOne = async (checkout: string, project: string, more?: object) => {
  await buildEdition(checkout, project, 2);
  const service = await startDiaries(checkout, project, 2, more);
  await write(service, 'one');
  return { service, tables: await service.diary('tables') };
};

/** Two processes end in one handler. The first is on record in `skips.json`, and the second only in `watchdog.json`. */
export const writeHang = async (checkout: string, project: string) => {
  const limit = { handlerLimitMs: 1_000 };
  const { service, tables } = await startOne(checkout, project, limit);
  await rejects(service.diary('spin'));
  await until('the first process has ended', () => service.ending !== null);
  // It may end before it has started.
  const second = await startDiaries(checkout, project, 2, limit).catch(() => undefined);
  await until('the second process has ended', () => second?.ending !== null);
  for (const name of ['skips.json', 'watchdog.json']) ok(statSync(join(project, 'node', name)).size > 0);
  return { kind: 'hang', killed: true, tables };
};

/** The process is killed while it tries the migration of edition 3. */
export const writeTrial = async (checkout: string, project: string) => {
  const { service, tables } = await startOne(checkout, project);
  await service.close();
  await buildEdition(checkout, project, 3);
  const trying = await startDiaries(checkout, project, 3);
  const marker = join(project, 'node', 'trials', `0-${DIARY}`);
  await until('the trial has its marker', () => existsSync(marker) && readdirSync(marker).length > 0);
  await trying.kill();
  return { kind: 'trial', killed: true, tables };
};

/**
 * Needs Node.js 24 or 26, and a commit that still has the mistake. It depends on when V8 optimizes, so this tries until the
 * commit cannot load its own checkpoint. The log is gone by then.
 */
export const writeCutTexts = async (checkout: string, project: string, attempts = 8) => {
  const { service } = await startOne(checkout, project);
  const count = 2_000;
  await callAt(service.address, PREVIEWS, 'post', count);
  await service.deleteLog(0, (await service.call('readBarrier', 0)) - 1);
  await service.checkpoint(1);
  await service.close();
  await gaios(checkout, 'checkpoint', 'export', join(project, 'node'), '--to', join(project, 'backup'));
  const failure = await startDiaries(checkout, project, 2, { timeoutMs: 5_000 })
    .then((again) => again.call('readBarrier', 0))
    .then(
      () => undefined,
      ({ message }) => message,
    );
  await killAll();
  if (failure !== undefined) return { kind: 'cutTexts', killed: true, count, failure };
  ok(attempts > 1, 'each checkpoint could be loaded');
  for (const folder of [project, `${project}-source-2`]) rmSync(folder, { recursive: true });
  return writeCutTexts(checkout, project, attempts - 1);
};
