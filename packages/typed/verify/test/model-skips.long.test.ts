/** The searches run in a process, where they are several times faster than in Jest. They need a build. */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';

const program = fileURLToPath(new URL('../../../../verify/runners/dist/cli/model.js', import.meta.url));

test.each(['rivals', 'restart', 'wipe', 'loss', 'loss-wipe', ...share([], ['retry'])])(
  'no schedule of "%s" decides two skips, or skips a finished handler unasked',
  async (name) => {
    const { stdout } = await promisify(execFile)(process.execPath, [program, '--skip', name]);
    expect(stdout).toMatch(/, [1-9][\d,]* with a decided skip\nno violation; exhausted\n/);
  },
  300_000,
);
