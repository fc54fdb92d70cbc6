/** Jest hides unhandled rejections from its tests, so the schemas run in a process of their own. */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';

test('an asynchronous check that throws fails its call, and leaves no unhandled rejection', () => {
  const program = fileURLToPath(new URL('throwing-schemas.mjs', import.meta.url));
  const { stdout, stderr } = spawnSync(process.execPath, [program], { encoding: 'utf8' });
  expect(stderr).toBe('');
  const ends = Object.entries(JSON.parse(stdout));
  const end = { bad: 'INVALID_ARGUMENT', good: 'accepted', unhandled: 0 };
  expect(ends).toEqual(ends.map(([name]) => [name, end]));
  expect(ends.length).toBeGreaterThan(20);
});
