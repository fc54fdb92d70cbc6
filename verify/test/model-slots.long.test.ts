/** The searches run in a process, where they are several times faster than in Jest. They need a build. */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import type { SlotModelBug } from '../src/slots/model.ts';
import type { SlotScenarioName } from '../src/slots/model-search.ts';

const program = fileURLToPath(new URL('../runners/dist/cli/model.js', import.meta.url));
const search = (...flags: string[]) => promisify(execFile)(process.execPath, [program, '--slots', ...flags]);

test.each(['one-move', 'there-and-back', 'rivals', 'early-copy', 'empty-slot', 'early-rivals'])(
  'no schedule of "%s" breaks a rule of slots, and every move can end',
  async (name) => {
    const { stdout } = await search(name);
    expect(stdout).toMatch(/, [1-9][\d,]* with a moved slot\nno violation; exhausted\n/);
  },
  300_000,
);

const findings: Record<SlotModelBug, [SlotScenarioName, string]> = {
  'value-without-epoch': ['there-and-back', 'a value is executed twice'],
  'thaw-keeps-epoch': ['one-move', 'data is lost'],
  'epoch-from-pointer': ['there-and-back', 'a value is executed twice'],
  'expect-before-dropped': ['rivals', 'data is lost'],
  'expect-old-epoch': ['late-operator', 'data is lost'],
  'activate-on-any-release': ['rivals', 'a linearizable read would be wrong'],
  'no-discard': ['one-move', 'a move can never end'],
  'write-leaves-row': ['early-copy', 'data is lost'],
  'restart-keeps-pages': ['early-and-back', 'data is lost'],
  'early-copy-after-freeze': ['early-copy', 'data is lost'],
  'empty-without-check': ['early-rivals', 'data is lost'],
};

test.each(Object.entries(findings))(
  'the bug %s is found',
  async (bug, [name, sentence]) => {
    const stdout = expect.stringContaining(`VIOLATION: ${sentence}\na driver finds owner 0\n`);
    await expect(search(name, '--plant', bug)).rejects.toMatchObject({ code: 1, stdout });
  },
  300_000,
);
