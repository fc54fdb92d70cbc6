/** Simulates a system without `statx`, where Node reports the last change as the time of birth (`uv__to_stat`). */

import * as fs from 'node:fs';
import type { BigIntStats, PathLike, StatSyncOptions } from 'node:fs';
import { expect, jest, test } from '@jest/globals';
import { removeFolder, temporaryFolder } from './folders.ts';

const statSync = (path: PathLike, options?: StatSyncOptions): unknown => {
  const stats = fs.statSync(path, options);
  if (options?.bigint === true && stats !== undefined)
    (stats as BigIntStats).birthtimeNs = (stats as BigIntStats).ctimeNs;
  return stats;
};
jest.unstable_mockModule('node:fs', () => ({ ...fs, statSync }));
const { measure, whyMoved, emptyFolderIdentity } = await import('../src/folder/identity.ts');

test('a database does not seem to have moved after it was written', () => {
  const folder = temporaryFolder();
  const path = `${folder}/database`;
  fs.writeFileSync(path, 'as it was at the start');
  const recorded = { ...emptyFolderIdentity, storageId: 'ab', mark: measure(path) };
  fs.utimesSync(path, 1, 1);
  const born = `${fs.statSync(path, { bigint: true }).birthtimeNs}`;
  const now = measure(path);
  removeFolder(folder);
  expect(whyMoved(recorded, now)).toBeUndefined();
  // Nor after an upgrade to a system with `statx`.
  expect(whyMoved(recorded, { ...now, born })).toBeUndefined();
});
