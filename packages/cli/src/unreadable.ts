/** The error for a file with credentials that cannot be read. */

import { getSystemErrorMap } from 'node:util';
import { CliError } from './failure.ts';

/** The message of Node.js would quote the path, which may be the secret itself, given by mistake. */
export const unreadable = (what: string, cause: unknown): CliError => {
  const { errno = 0, code = 'the file cannot be read' } = cause as NodeJS.ErrnoException;
  const why = getSystemErrorMap().get(errno)?.join(': ') ?? code;
  return new CliError(`${what}: ${why}; give the path of a readable file`, { exit: 'usage' });
};
