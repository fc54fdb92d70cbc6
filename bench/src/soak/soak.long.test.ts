/** A short soak. It counts commands, so a slow machine only makes it take longer. */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { share } from '../../../test/support/share.ts';

test('three saturated nodes keep nothing that they have executed, and lose nothing', () => {
  const main = fileURLToPath(new URL('../../dist/soak/main.js', import.meta.url));
  const args = [main, '--commands', `${share(2_400, 12_000)}`];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    timeout: 900_000,
  });
  expect(`${stdout}${stderr}`).toContain('Nothing keeps growing, and nothing is lost.');
  expect(status).toBe(0);
});
