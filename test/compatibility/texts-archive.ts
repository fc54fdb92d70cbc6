/** What the tests of `texts.mjs` share, and the writers of its archives. */

import { equal, ok } from 'node:assert/strict';
import { join } from 'node:path';
import { alone, EAGER_CLEANING, gaios, Service, until } from './processes.ts';

export const [LETTERS, SQLITE_LETTERS, MAP] = [20, 21, 99_000_003];

/** The sizes of letters. Each outgrows the codec's buffer, and the last one is several pieces of a snapshot. */
export const COUNTS = [6_000, 6_001, 6_002, 6_003, 70_000];

const fileOf = (byteAt: (at: number) => number): Uint8Array =>
  Uint8Array.from({ length: 70_000 }, (_, at) => byteAt(at));

/** Each is more than a piece of a snapshot. There, the first loses two bytes, and cannot be decoded. The second loses one, and can. */
export const FILES = [
  fileOf((at) => (at % 4 === 1 ? 0x61 : 0xe9)),
  fileOf((at) => (at % 7 === 0 ? 0xe7 : at % 3 === 1 ? 0x61 : 0xc0)),
];

export const startTexts = (checkout: string, options: object): Promise<Service> =>
  Service.start(checkout, { groupCount: 1, timeoutMs: 60_000, ...options }, 'texts.mjs');

export const startAlone = (checkout: string, dataDir: string, more?: object): Promise<Service> =>
  startTexts(checkout, { ...alone(dataDir), groupCount: 1, ...more });

/** Resolves with the number of wrong replies. */
export const writeLetters = async (service: Service): Promise<number> => {
  let wrong = 0;
  for (const smId of [LETTERS, SQLITE_LETTERS])
    for (const count of COUNTS)
      if ((await service.call('use', smId, 'write', count)) !== 'aж'.repeat(count)) wrong++;
  return wrong;
};

export const writeFiles = async (service: Service): Promise<void> => {
  for (const [at, value] of FILES.entries())
    await service.call('use', MAP, 'set', { key: `file ${at}`, value });
};

/** Resolves with the number of files that are wrong, or cannot be read. */
export const wrongFiles = async (service: Service): Promise<number> => {
  let wrong = 0;
  for (const [at, file] of FILES.entries()) {
    const entry = await service.call('use', MAP, 'get', { key: `file ${at}` }).catch(({ code }) => code);
    if (entry === 'NOT_DECODABLE' || Buffer.compare(entry.value, file) !== 0) wrong++;
  }
  return wrong;
};

/**
 * Needs Node.js 26, and a commit that still has the mistake. `stalled` has its whole log, a damaged checkpoint, and the note of
 * the replay that has differed. `cleaned` has only that checkpoint, and the log after it. `backup` has passed as verified.
 */
export const writeShortWrites = async (checkout: string, project: string) => {
  for (const name of ['stalled', 'cleaned']) {
    const dataDir = join(project, name);
    const service = await startAlone(checkout, dataDir, name === 'cleaned' ? { tuning: EAGER_CLEANING } : {});
    await writeFiles(service);
    ok((await writeLetters(service)) > 0, 'each reply was right');
    if (name === 'stalled') await service.checkpoint(0);
    else await service.deleteLog(0, (await service.call('readBarrier', 0)) - 1);
    await writeLetters(service);
    await service.call('use', MAP, 'set', { key: 'last', value: 1 });
    equal(await wrongFiles(service), 0);
    await service.close();
  }
  await gaios(checkout, 'checkpoint', 'export', join(project, 'stalled'), '--to', join(project, 'backup'));
  await gaios(checkout, 'checkpoint', 'verify', join(project, 'backup'));
  const again = await startAlone(checkout, join(project, 'stalled'));
  await until('the replay differs', async () => (await again.call('status')).groups[0].state === 'stalled');
  await again.close();
  return { kind: 'shortWrites' };
};

/** From 0.8.0 on: reports with `hasWholeTexts`, and with schemes that begin with `texts/`, before and after a checkpoint. */
export const writeWholeTexts = async (checkout: string, dataDir: string) => {
  const service = await startAlone(checkout, dataDir);
  await writeFiles(service);
  equal(await writeLetters(service), 0);
  await service.checkpoint(0);
  await writeLetters(service);
  await service.close();
  return { kind: 'wholeTexts' };
};
