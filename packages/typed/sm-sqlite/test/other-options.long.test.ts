/** The tests of purges and migrations again, with other options. */

import { OTHER_OPTIONS } from '../../../sm-sqlite-base/test/support/each-option.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';

Bench.options = OTHER_OPTIONS;

await import('./purge.long.test.ts');
await import('./migrations.long.test.ts');
await import('./large-migrations.test.ts');
