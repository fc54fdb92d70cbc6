import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { dropBallastIfFull, keepBallast } from './ballast.ts';

test('a ballast that was cut short is completed, and stays while the disk has room', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-ballast-'));
  const path = join(folder, 'gaios.ballast');
  writeFileSync(path, 'cut');
  const end = keepBallast(folder, 1);
  while (statSync(path).size <= 3) await sleep(1);
  await end();
  expect(statSync(path).size).toBe(24 * 2 ** 20);
  dropBallastIfFull(folder);
  expect(existsSync(path)).toBe(true);
  rmSync(folder, { recursive: true });
  expect(() => dropBallastIfFull(folder)).not.toThrow();
});
