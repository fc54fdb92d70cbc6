/** What `npm test` says on a machine that lacks a program. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test } from '@jest/globals';

import { closingLines } from '../../scripts/test-summary.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
let summary: { passed: number; failed: number; skipped: string[] };

beforeAll(() => {
  const empty = mkdtempSync(join(tmpdir(), 'gaios-no-programs-'));
  const file = join(empty, 'summary.json');
  const jest = ['--experimental-vm-modules', 'node_modules/jest/bin/jest.js', '--runTestsByPath'];
  try {
    spawnSync(process.execPath, [...jest, 'examples/kv/test/clients.long.test.ts'], {
      cwd: root,
      env: { PATH: empty, TEST_SUMMARY_FILE: file },
    });
    summary = { ...JSON.parse(readFileSync(file, 'utf8')), slowFiles: [] };
  } finally {
    rmSync(empty, { recursive: true });
  }
}, 120_000);

test('the tests that need it are skipped, and the last lines name them and the package', () => {
  const { lines, failed } = closingLines(summary, { skipsFail: false });
  expect(failed).toBe(0);
  expect(summary.passed).toBeGreaterThan(0);
  expect(lines.slice(0, 2)).toEqual([
    'Skipped without redis-cli: install the package redis-tools',
    '  redis-cli on a fake node commands as arguments',
  ]);
  expect(lines).toContain('Skipped without redis-benchmark: install the package redis-tools');
  expect(lines.at(-1)).toBe(`${summary.passed} passed, 0 failed`);
});

test('in CI each skip is a failure', () => {
  const { lines, failed } = closingLines(summary, { skipsFail: true });
  expect(failed).toBeGreaterThan(0);
  expect(lines.at(-1)).toBe(`${summary.passed} passed, ${summary.skipped.length} failed`);
});
