/** The error codes of the packages, and the one table that is made of them. */

import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { codesIn, problemsOf, readErrorCodes } from '../../scripts/reference/error-codes.mjs';
import { root } from '../architecture/workspace.ts';
import { errorCodes, GaiosError } from '../../packages/sm-base/src/index.ts';

test('the joined table is up to date', () => {
  const output = execFileSync(process.execPath, ['scripts/error-codes.mjs', '--check'], { cwd: root });
  expect(String(output)).toBe('');
});

test('sm-base alone knows the code and the default message of every layer', async () => {
  const tables = {};
  for (const file of new Set(readErrorCodes().map((each) => each.file)))
    Object.assign(tables, (await import(root + file)).errorCodes);
  expect(errorCodes).toEqual(tables);
  expect(new GaiosError('S3_FAILED').message).toBe('a request to the S3 storage failed');
});

const table = (comment: string, subject = 'Calls'): string =>
  `export const errorCodes = {\n  // ${subject}\n${comment}  LATE:\n    'it is late',\n} as const;\n`;
const doc = (...lines: string[]): string => `  /**\n${lines.map((line) => `   * ${line}\n`).join('')}   */\n`;
const WHOLE = doc('It is late.', '', 'What to do: Wait.');

test.each(['', doc('It is late.'), doc('What to do: Wait.'), doc('It is late.', '', 'What to do:')])(
  'a code must say both what it means and what to do: %j',
  (comment) => {
    expect(problemsOf(codesIn('a.ts', table(comment)))).toEqual([
      expect.stringContaining('LATE needs a doc comment'),
    ]);
  },
);

test('a code has one package, and a heading of the reference', () => {
  const sound = codesIn('a.ts', table(WHOLE));
  expect(problemsOf(sound)).toEqual([]);
  expect(problemsOf([...sound, ...codesIn('b.ts', table(WHOLE))])).toEqual([
    'b.ts: the error code LATE is also in a.ts.',
  ]);
  expect(problemsOf(codesIn('a.ts', table(WHOLE, 'Cals')))).toEqual([
    expect.stringContaining('LATE needs one of these line comments'),
  ]);
});
