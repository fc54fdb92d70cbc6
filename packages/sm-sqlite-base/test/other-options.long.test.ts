/** The tests of checkpoints again, with other options. */

import { OTHER_OPTIONS } from './support/each-option.ts';
import { Bench } from './support/numbers.ts';

Bench.options = OTHER_OPTIONS;

await import('./checkpoints.long.test.ts');
await import('./pinned.test.ts');
