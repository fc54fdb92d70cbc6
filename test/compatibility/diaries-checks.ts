/** Finds what `diaries-archive.ts` has written. The nodes run the releases that the archive's version has built. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { callAt, DIARY, importRows, PREVIEWS, startCopy, startDiaries } from './diaries-service.ts';
import { credentials } from './ledgers-archive.ts';
import { gaios, thisCheckout, until } from './processes.ts';
import { callTags, TAGS_OUTCOMES } from './tags-archive.ts';

/** The tables are as they were, and the old release goes on under its own rules. */
const expectTables = async (service, tables) => {
  expect(await service.diary('tables')).toEqual(tables);
  await service.diary('write', 'new');
  const { entries, notes } = await service.diary('tables');
  expect(entries).toEqual([...tables.entries, expect.objectContaining({ line: 'new' })]);
  const kinds = notes.slice(tables.notes.length).map(({ kind }) => kind);
  expect(kinds.slice(0, 4)).toEqual(['times', 'blob', 'array', 'drizzle']);
};

export const expectDiaries = async (project, { checkpoints = true, tables }, more = {}) => {
  // Without its database, the diary executes the old entries, too.
  if (!checkpoints) rmSync(join(project, 'node', 'machines'), { recursive: true });
  const service = await startDiaries(thisCheckout, project, 2, { checkpoints, ...more });
  await expectTables(service, tables);
  expect(service.faults).toEqual([]);
  return service;
};

export const expectTags = async (project, { checkpoints, tables }, more = {}) => {
  const service = await startDiaries(thisCheckout, project, 1, { checkpoints, ...more });
  expect(await service.diary('tables')).toEqual(tables);
  expect(await callTags(service)).toEqual(TAGS_OUTCOMES);
  expect((await service.diary('tables')).tags).toEqual([...tables.tags, ...tables.tags.slice(2)]);
  expect(service.faults).toEqual([]);
};

/** The import goes on from its progress file, and repeats no row. */
export const expectImportContinued = async (project, service) => {
  const path = join(project, 'rows.csv');
  writeFileSync(path, readFileSync(path, 'utf8').replace('bad', 'row 3'));
  await importRows(thisCheckout, project, service);
  const lines = (await service.diary('tables')).entries.map(({ line }) => line);
  expect(lines.filter((line) => line.startsWith('row'))).toEqual(['row 1', 'row 2', 'row 3', 'row 4']);
};

export const expectCopy = async (project, { staged }) => {
  const dev = await startCopy(thisCheckout, project);
  try {
    expect(await dev.diary('tables')).toEqual(staged);
  } finally {
    await dev.signal('SIGTERM');
  }
  expect(dev.err).toContain('effects are off');
};

/** If the node had overlooked either of the two files, it would run the handler, and never answer. */
export const expectHandlerGivenUp = async (project, { tables }) => {
  const service = await startDiaries(thisCheckout, project, 2);
  await until('the handler is given up', async () => (await service.givenUp()).length > 0);
  expect(await service.givenUp()).toMatchObject([{ smId: DIARY, name: 'spin' }]);
  await gaios(thisCheckout, 'machine', 'skip', ...credentials(project, [service.adminAddress]));
  await expectTables(service, tables);
};

/** If the node had overlooked the marker, it would run the migration, and never answer. */
export const expectTrialNotRepeated = async (project, { tables }) => {
  const service = await startDiaries(thisCheckout, project, 3);
  await until('the status reports the trial', async () =>
    JSON.stringify((await service.call('status')).releases).includes('ended during the trial'),
  );
  await expectTables(service, tables);
};

/** A text may keep a stray character, which its bytes do not reveal as a mistake. */
export const expectCutTexts = async (project, { count }, more = {}) => {
  const service = await startDiaries(thisCheckout, project, 2, more);
  const previews = await callAt(service.address, PREVIEWS, 'all');
  expect(previews.map((text) => text.replace(/(?<=\ud83c)\p{ASCII}$/u, ''))).toEqual(
    Array.from({ length: count }, (_, number) => `${String(number).padEnd(199, '.')}\ud83c`),
  );
  expect(service.faults).toEqual([]);
};
