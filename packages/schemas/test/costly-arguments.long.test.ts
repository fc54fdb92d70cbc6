/** An exhausted heap ends its process, so the schemas run in a process of their own. */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';

const program = fileURLToPath(new URL('costly-arguments.mjs', import.meta.url));

test.each([
  ['wrong', expect.stringMatching(/^INVALID_ARGUMENT: add: argument: its check needs more than \d+ MiB/), 17],
  ['valid', 'accepted', 5],
])(
  'a heap of 512 MiB lasts for the check of %s arguments with very many items',
  (kind, end, count) => {
    const args = ['--max-old-space-size=512', program, kind];
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect(stderr).toBe('');
    const ends = Object.entries(JSON.parse(stdout));
    expect(ends).toEqual(ends.map(([name]) => [name, end]));
    expect(ends).toHaveLength(count);
  },
  300_000,
);
