/** The tests of checkpoints, purges and migrations again, with bigints, the smallest cache and a limit of size. */

import { settingRows } from '../../../sm-sqlite-base/src/base/settings.ts';
import { Bench } from './support/numbers.ts';

Bench.options = {
  safeIntegers: true,
  databaseBytesMax: 2 ** 28,
  cacheBytes: settingRows.cacheBytes.min,
};

await import('./checkpoints.long.test.ts');
await import('./pinned.test.ts');
await import('./purge.long.test.ts');
await import('./migrations.long.test.ts');
await import('./large-migrations.test.ts');
