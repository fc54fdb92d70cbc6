import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { committedNumber, positionOf } from '../../../scripts/turns.mjs';
import { needs } from '../../../test/support/needs.ts';
import { share } from '../../../test/support/share.ts';
import type { WideLine } from './verdict.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-wide-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const wide = (...args: string[]): SpawnSyncReturns<string> =>
  spawnSync(
    process.execPath,
    [fileURLToPath(new URL('../../dist/main.js', import.meta.url)), 'wide', ...args],
    {
      encoding: 'utf8',
      timeout: share(1_200_000, 3_600_000),
    },
  );

/** The rows of `propose`, and a third of the others: another third in each cycle of CI's turns. */
const sampleOfRows = (): string[] => {
  const names = wide('--only', 'nothing').stderr.match(/^\S+\/\S+$/gm) ?? [];
  const { cycle } = positionOf(committedNumber());
  return names.filter((name, at) => /^propose\/\w+$/.test(name) || (at + cycle) % share(3, 1) === 0);
};

needs('openssl')('a smoke run does the work of each row, checks it, and has figures for it', () => {
  const [json, rows] = [join(folder, 'wide.json'), sampleOfRows()];
  const only = rows.flatMap((name) => ['--only', `${name}$`]);
  const { status, stdout, stderr } = wide('--quick', '--seed', '7', '--json', json, '--dir', folder, ...only);
  expect(status === 0 ? '' : `exit code ${status}: ${stderr}`).toBe('');
  expect(stdout).toContain('--seed 7');

  const { lines } = JSON.parse(readFileSync(json, 'utf8')) as { lines: WideLine[] };
  const ids = lines.map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids).toEqual(expect.arrayContaining(rows));
  for (const via of ['node', 'handle', 'client', 'http', 'command']) expect(ids).toContain(`propose/${via}`);
  expect(lines.filter(({ us, ratio, growth }) => !(us > 0 && ratio > 0 && growth > 0))).toEqual([]);
  const ratios = lines.map(({ ratio }) => ratio);
  expect(ratios).toEqual(ratios.toSorted((a, b) => b - a));
  const printed = stdout.split('\n').map((line) => line.split(' ')[0] ?? '');
  expect(printed.filter((id) => ids.includes(id))).toEqual(ids);
  expect(readdirSync(folder)).toEqual(['wide.json']);
});

test('a name that selects no row is refused, with the names that there are', () => {
  const { status, stderr } = wide('--only', 'nothing');
  expect(status).toBe(2);
  expect(stderr).toMatch(/no row is selected[^]*\ncommand\/memory\/http\n/);
});

test('a row gets one round when time is short, and the output says so', () => {
  const args = ['--quick', '--rounds', '3', '--minutes', '0.01', '--only', 'start/client/process'];
  const { status, stdout } = wide(...args, '--dir', folder);
  expect(status).toBe(0);
  expect(stdout).toContain('These rows had time for fewer rounds: start/client/process');
});
