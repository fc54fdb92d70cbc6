import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { withScratch } from '../src/temporary.ts';

const folder = fs.mkdtempSync(join(tmpdir(), 'gaios-temporary-'));
afterAll(() => fs.rmSync(folder, { recursive: true }));

test('a command removes the temporary folder of a killed one, and no other', async () => {
  const prefix = join(folder, 'x-');
  const program = `
    import { withScratch } from ${JSON.stringify(new URL('../dist/temporary.js', import.meta.url).href)};
    await withScratch((scratch) => (scratch(), process.kill(process.pid, 'SIGKILL')), process.argv[1]);`;
  fs.mkdirSync(`${prefix}others/file`, { recursive: true });
  await withScratch(async (scratch) => {
    const running = scratch();
    expect(spawnSync(process.execPath, ['--input-type=module', '-e', program, prefix]).signal).toBe(
      'SIGKILL',
    );
    expect(fs.readdirSync(folder)).toHaveLength(3);
    await withScratch(() => Promise.resolve(), prefix);
    expect([fs.readdirSync(folder).length, fs.existsSync(running)]).toEqual([2, true]);
  }, prefix);
  expect(fs.readdirSync(folder)).toEqual(['x-others']);
});
