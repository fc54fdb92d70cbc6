/** Finds what `texts-archive.ts` has written. */

import { cpSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { gaios, thisCheckout, until } from './processes.ts';
import { COUNTS, LETTERS, SQLITE_LETTERS, startAlone, startTexts } from './texts-archive.ts';
import { writeFiles, writeLetters, wrongFiles } from './texts-archive.ts';

/** No letter is lost, new ones are right, and no fork is left. */
const expectServing = async (service, rounds) => {
  for (const smId of [LETTERS, SQLITE_LETTERS])
    expect(await service.call('use', smId, 'count')).toBe(rounds * COUNTS.length);
  expect(await writeLetters(service)).toBe(0);
  await until('no fork is left', async () => !((await service.call('status')).groups[0].forks?.length > 0));
};

/** The log takes the place of the damaged checkpoint, and the next checkpoint is whole. */
export const expectRecovered = async (dataDir) => {
  const service = await startAlone(thisCheckout, dataDir);
  await expectServing(service, 2);
  expect([await wrongFiles(service), await service.call('use', LETTERS, 'wrong')]).toEqual([0, 0]);
  expect(service.faults.filter(({ name }) => name !== 'checkpointRemoved')).toEqual([]);
  await service.checkpoint(0);
  await service.close();
  const again = await startAlone(thisCheckout, dataDir);
  expect([await wrongFiles(again), await again.call('use', LETTERS, 'wrong')]).toEqual([0, 0]);
  expect(again.faults).toEqual([]);
};

/** Without the log, the node serves what is left, and says so. No backup passes until the values are replaced. */
export const expectDamageNamed = async (dataDir) => {
  const service = await startAlone(thisCheckout, dataDir);
  await expectServing(service, 2);
  expect(await wrongFiles(service)).toBeGreaterThan(0);
  expect(service.faults).toEqual([]);
  expect(await service.call('warnings')).toEqual(
    expect.arrayContaining([
      expect.stringContaining('the log cannot take its place'),
      expect.stringContaining('does not count as a fork'),
    ]),
  );
  const backUp = (name) => service.call('backup', { to: `${dataDir}-${name}` });
  await expect(backUp('refused')).rejects.toThrow('has values that cannot be read');
  await expect(gaios(thisCheckout, 'checkpoint', 'verify', dataDir)).rejects.toMatchObject(NAMES_A_KEY);
  await writeFiles(service);
  await backUp('accepted');
};

const NAMES_A_KEY = {
  code: 1,
  stdout: expect.stringMatching(/the value of the key "file \d" cannot be read/),
};

/** The backup may be the only copy of everything else, so it can still be restored. */
export const expectBackupRefuted = async (project, restore) => {
  const backup = join(project, 'backup');
  await expect(gaios(thisCheckout, 'checkpoint', 'verify', backup)).rejects.toMatchObject(NAMES_A_KEY);
  await expectServing(await startTexts(thisCheckout, { ...(await restore(backup)), groupCount: 1 }), 1);
};

/** The replay agrees with the reports in the log. A copy with a changed row shows that they are still compared. */
export const expectWholeTexts = async (dataDir) => {
  const changed = `${dataDir}-changed`;
  cpSync(dataDir, changed, { recursive: true });
  const service = await startAlone(thisCheckout, dataDir);
  await expectServing(service, 2);
  expect([await wrongFiles(service), await service.call('use', LETTERS, 'wrong')]).toEqual([0, 0]);
  // A busy machine adds warnings about pauses and slow proposals.
  const warnings = (await service.call('warnings')).filter((text) => /0\.7\.0|differ|damaged/.test(text));
  expect([service.faults, warnings]).toEqual([[], []]);
  await service.close();

  const Database = createRequire(join(thisCheckout, 'packages/typed/sm-sqlite/package.json'))(
    'better-sqlite3',
  );
  const database = new Database(join(changed, `machines/group-0-sm-${SQLITE_LETTERS}/state-1.db`));
  database.exec("UPDATE letters SET letter = 'changed' WHERE rowid = 1").close();
  const forked = await startAlone(thisCheckout, changed);
  await until('the replay differs', async () => (await forked.call('status')).groups[0].state === 'stalled');
};
