/** Writes the archives with the formats of SQL in 0.6.0: API level 3, revision 4, and a release that shares the global object. */

import { deepEqual } from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildEdition, startDiaries, type Diaries } from './diaries-service.ts';

/** Resolves with the outcome of each command. */
export const callTags = async (service: Diaries): Promise<unknown[]> => {
  const outcomes = [];
  for (const name of ['cut', 'share', 'forget']) outcomes.push((await service.diary(name)) ?? 'done');
  return outcomes;
};

export const TAGS_OUTCOMES = ['done', 'done', 'COMMAND_FAILED'];

const buildTags = async (checkout: string, project: string): Promise<void> => {
  const { env } = process;
  process.env = { ...env, NODE_OPTIONS: '--import=data:text/javascript,globalThis.tagsPrefix=1' };
  await buildEdition(checkout, project, 1, 'tags.mjs').finally(() => (process.env = env));
};

/** The commands are only in the pieces of the archive, so a restore has to execute them. */
export const writeTagsLogArchive = async (checkout: string, project: string) => {
  await buildTags(checkout, project);
  const backups = { to: join(project, 'backups'), logEveryMs: 100 };
  const service = await startDiaries(checkout, project, 1, { backups });
  await service.archived();
  deepEqual(await callTags(service), TAGS_OUTCOMES);
  const tables = await service.diary('tables');
  await service.archived();
  await service.close();
  rmSync(join(project, 'node'), { recursive: true });
  return { kind: 'tagsLogArchive', checkpoints: true, tables };
};

export const writeTags = async (checkout: string, project: string, checkpoints: boolean) => {
  await buildTags(checkout, project);
  const service = await startDiaries(checkout, project, 1, { checkpoints });
  deepEqual(await callTags(service), TAGS_OUTCOMES);
  if (checkpoints) await service.checkpoint(0);
  const tables = await service.diary('tables');
  deepEqual(tables.tags.slice(2), ['EFBFBD', Buffer.from('true').toString('hex').toUpperCase()]);
  await service.close();
  return { kind: 'tags', checkpoints, tables };
};
