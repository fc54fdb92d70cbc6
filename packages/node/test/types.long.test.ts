/** The types of Machines, as a user's compiler sees them. Needs a build (`pnpm build`). */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { newFolder } from '@gaios/test-harness/kinds';

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));

test('types are inferred exactly, and mistakes do not compile', () => {
  const strict = ['--strict', '--declaration', '--noImplicitOverride', '--noImplicitReturns'];
  const setup = [
    '--ignoreConfig',
    '--skipLibCheck',
    '--module',
    'nodenext',
    '--types',
    'node',
    '--rootDir',
    path('../../..'),
  ];
  const files = [
    '--outDir',
    newFolder(),
    path('types/fixture.ts'),
    path('types/strict.ts'),
    path('types/bytes.ts'),
    path('types/keyed.ts'),
    path('types/keys.ts'),
    path('types/live.ts'),
    path('types/rows.ts'),
    path('types/simulation.ts'),
    path('types/throwing.ts'),
    path('../../../test/harness/queue.ts'),
  ];
  const tsc = path('../../../node_modules/.bin/tsc');
  const { stdout, status } = spawnSync(tsc, [...strict, ...setup, ...files], { encoding: 'utf8' });
  expect({ stdout, status }).toEqual({ stdout: '', status: 0 });
}, 120_000);
