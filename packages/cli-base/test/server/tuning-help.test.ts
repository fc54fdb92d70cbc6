/** What `gaios serve` says about tuning. */

import { expect, test } from '@jest/globals';
import { optionRows, readOptions, settingRows } from 'gaios';
import { gaios } from '@gaios/test-harness/command';

/** Pairs of a flag and its default. */
const flagsIn = (help) =>
  [...help.matchAll(/^ {2}(--tuning-\S+) \(default: (\S+)\)$/gm)].map((each) => each.slice(1));

test('--help shows the few rows that an operator may need, and says when to change them', async () => {
  const { code, out } = await gaios(['serve', '--help']);
  expect(code).toBe(0);
  expect(flagsIn(out)).toContainEqual(['--tuning-election-timeout-ms', '1s']);
  expect(flagsIn(out).length).toBeLessThanOrEqual(15);
  expect(out.replaceAll(/\s+/g, ' ')).toContain(optionRows.electionTimeoutMs.whenToChange);
  expect(out).not.toContain('--tuning-window-instances');
});

test('--help-tuning shows every row once, with a default that the flag takes', async () => {
  const { code, out } = await gaios(['serve', '--help-tuning']);
  expect(code).toBe(0);
  const flags = flagsIn(out);
  const all = settingRows.filter(({ key }) => key.startsWith('tuning.')).map(({ flag }) => flag);
  expect(flags).toHaveLength(all.length);
  expect(new Set(flags.map(([flag]) => flag))).toEqual(new Set(all));

  const args = ['--node-id=1', '--nodes=1=127.0.0.1:7100', '--data-dir=data', ...flags.flat()];
  const { timeoutMs: _, ...rows } = optionRows;
  expect(readOptions({ args, env: {} }).tuning).toEqual(
    Object.fromEntries(Object.entries(rows).map(([name, row]) => [name, row.default])),
  );
});
