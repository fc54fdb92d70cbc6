/** The rows of the shop call the template's routes and commands by name, so a change of the template can break them. */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';

test('a smoke run measures all rows of the shop', () => {
  const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));
  const args = [main, 'shop', '--quick', '--alone'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    timeout: 600_000,
  });
  expect(status === 0 ? '' : `exit code ${status}: ${stderr}`).toBe('');
  for (const row of ['order/c50', 'list/c50', 'order/c1', 'list/c1']) expect(stdout).toContain(`shop/${row}`);
});
