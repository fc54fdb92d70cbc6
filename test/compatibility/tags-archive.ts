/** Writes the archives with the formats of SQL in 0.6.0: API level 3, revision 4, and a release that shares the global object. */

import { deepEqual } from 'node:assert/strict';
import { buildEdition, startDiaries, type Diaries } from './diaries-service.ts';

/** Resolves with the outcome of each command. */
export const callTags = async (service: Diaries): Promise<unknown[]> => {
  const outcomes = [];
  for (const name of ['cut', 'share', 'forget']) outcomes.push((await service.diary(name)) ?? 'done');
  return outcomes;
};

export const TAGS_OUTCOMES = ['done', 'done', 'COMMAND_FAILED'];

export const writeTags = async (checkout: string, project: string, checkpoints: boolean) => {
  const { env } = process;
  process.env = { ...env, NODE_OPTIONS: '--import=data:text/javascript,globalThis.tagsPrefix=1' };
  await buildEdition(checkout, project, 1, 'tags.mjs').finally(() => (process.env = env));
  const service = await startDiaries(checkout, project, 1, { checkpoints });
  deepEqual(await callTags(service), TAGS_OUTCOMES);
  if (checkpoints) await service.checkpoint(0);
  const tables = await service.diary('tables');
  deepEqual(tables.tags.slice(2), ['EFBFBD', Buffer.from('true').toString('hex').toUpperCase()]);
  await service.close();
  return { kind: 'tags', checkpoints, tables };
};
