/** Reads the files of a configuration: its text, and its secrets. No message quotes their contents. */

import { closeSync, openSync, readSync } from 'node:fs';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { secretOf } from './secret.ts';
import { Unreadable } from './unreadable.ts';

const FILE_BYTES_MAX = 64 * 1024;

const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  EISDIR: 'is a folder',
  EACCES: 'is not readable by this user',
};

/** Does not ask for the size first, since the file may be a pipe or a device. */
const readSmall = (path: string): Buffer => {
  const bytes = Buffer.alloc(FILE_BYTES_MAX + 1);
  let length = 0;
  try {
    const file = openSync(path, 'r');
    try {
      for (let more = 1; more > 0; length += more)
        more = readSync(file, bytes, length, bytes.length - length, null);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    throw new Unreadable(`the file ${CAUSES[code] ?? `cannot be read (${code})`}`);
  }
  if (length > FILE_BYTES_MAX) throw new Unreadable(`the file is larger than ${FILE_BYTES_MAX / 1024} KiB`);
  return bytes.subarray(0, length);
};

/** UTF-8, or what the byte order mark says. The result has line feeds only. @throws Unreadable */
export const readText = (path: string): string => {
  const bytes = readSmall(path);
  const decoder = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true });
  try {
    return decoder.decode(bytes).replaceAll(/\r+\n|\r/g, '\n');
  } catch {
    throw new Unreadable(`the file is not valid ${decoder.encoding}: save it as UTF-8`);
  }
};

/** @throws Unreadable */
export const readSecret = (path: string): string | Uint8Array => {
  const secret = secretOf(readSmall(path));
  if (secret.length === 0) throw new Unreadable('the file is empty');
  return secret;
};

/** @throws Unreadable */
export const readToken = (path: string): string => {
  const token = readSecret(path);
  if (typeof token === 'string' && !/\p{Cc}/u.test(token)) return token;
  throw new Unreadable('the file must hold one line of text, in UTF-8');
};
