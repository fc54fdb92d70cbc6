/** The rows between far zones depend on the flags of `gaios serve`, and on a relay that really delays. */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';

test('in a smoke run, a read at a follower crosses the relay', () => {
  const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));
  const rows = ['--only', 'zones/far/write/first', '--only', 'zones/far/read/follower/c1'];
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [main, ...rows, '--quick', '--alone', '--markdown'],
    {
      encoding: 'utf8',
      timeout: 600_000,
    },
  );
  expect(status === 0 ? '' : `exit code ${status}: ${stderr}`).toBe('');
  expect(stdout).toContain('its first write');
  const [, p50Ms] = /a read at a follower .*\| ([\d,.]+) +\|$/m.exec(stdout) ?? [];
  expect(Number(p50Ms?.replace(',', ''))).toBeGreaterThanOrEqual(100);
});
