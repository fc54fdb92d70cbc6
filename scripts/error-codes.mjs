/**
 * Joins the error codes of all packages into one table in sm-base. An error may come over the wire from a layer that a
 * process never loads, so the type `ErrorCode` and the default messages must not depend on what it imports. With `--check`
 * it writes nothing, and fails if the table is out of date.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { problemsOf, readErrorCodes } from './reference/error-codes.mjs';
import { root } from './workspace.mjs';

const TABLE = 'packages/sm-base/src/gen/error-codes.ts';

const { values } = parseArgs({ options: { check: { type: 'boolean' } } });
const codes = readErrorCodes();
const text = `// Generated from the error-codes.ts of each package by \`npm run error-codes\`. Do not edit.

/** The default message of each code. docs/reference/errors.md says what each means, and what to do. */
export const errorCodes = {
${codes.map(({ name, literal }) => `  ${name}: ${literal},`).join('\n')}
} as const;
`;

const problems = problemsOf(codes);
if (values.check && readFileSync(join(root, TABLE), 'utf8') !== text)
  problems.push(`${TABLE} is out of date: run npm run error-codes`);
for (const problem of problems) console.error(problem);
if (problems.length > 0) process.exitCode = 1;
else if (!values.check) writeFileSync(join(root, TABLE), text);
