import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect } from '@jest/globals';
import { needs } from '../../../test/support/needs.ts';

needs('taskset')(
  'a smoke run of the meter compares two sides on one node, and measures three nodes and the floor',
  () => {
    const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));
    const args = [
      main,
      'meter',
      '--quick',
      '--alone',
      '--only',
      'key/transfer/c50',
      '--only',
      'nodes/transfer/c1',
      '--only',
      'cluster/g20/c100',
    ];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      encoding: 'utf8',
      timeout: 600_000,
    });
    expect(status === 0 ? '' : `exit code ${status}: ${stderr}`).toBe('');
    expect(stdout).toMatch(/^key\/transfer\/c50 +\d+\.\d .* no key +\d+\.\d{3}/m);
    expect(stdout).toMatch(/^cluster\/g20\/c100 +\d+\.\d .* floor +\d+\.\d{3}/m);
    expect(stdout).toMatch(/^nodes\/transfer\/c1 +\d+\.\d/m);
  },
);
