/** Reads the files of secrets and tokens as a server does. */

import { existsSync } from 'node:fs';
import { readSecret, readToken, SECRET_BYTES_MIN, Unreadable } from '@gaios/operations/client/internal';
import { printable } from '@gaios/sm-base';
import { usageError } from './failure.ts';

/** @throws CliError usage */
export const secretIn = (path: string): Uint8Array =>
  explained('secret file', path, () => Buffer.from(readSecret(path, SECRET_BYTES_MIN)));

/** @throws CliError usage */
export const tokenIn = (path: string, what = 'token file'): string => explained(what, path, readToken);

const explained = <T>(what: string, path: string, read: (path: string) => T): T => {
  try {
    return read(path);
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    // What is not the path of a file may be the secret itself, given by mistake.
    throw usageError(`${what}${existsSync(path) ? ` ${printable(path)}` : ''}: ${error.message}`);
  }
};

/** The value of the header `Authorization`. Node.js sends one byte for each character. */
export const bearer = (token: string): string =>
  `Bearer ${/[\u0100-\uFFFF]/.test(token) ? Buffer.from(token).toString('latin1') : token}`;
