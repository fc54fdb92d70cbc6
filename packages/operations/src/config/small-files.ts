/** Reads the files of secrets and tokens, for both a server and the `gaios` command. No message quotes their contents. */

import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { Unreadable } from './unreadable.ts';

const FILE_BYTES_MAX = 64 * 1024;

const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  EISDIR: 'is a folder',
  EACCES: 'is not readable by this user',
};

/** Does not ask for the size first, since the file may be a pipe or a device. @throws Unreadable */
export const readSmall = (path: string): Buffer => {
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

/** The bytes of ASCII text in UTF-16, as Windows PowerShell saves it. Random bytes may begin with a byte order mark, too. */
const UTF_16 = /^(\xFF\xFE)?([\t\n\r -~]\0){2,}$|^(\xFE\xFF)?(\0[\t\n\r -~]){2,}$/;

/**
 * Text counts without the white space around it, which editors add. Random bytes count as they are.
 * @param bytesMin a text that is shorter counts with its white space, as in a node that was given the whole file
 * @throws Unreadable
 */
export const readSecret = (path: string, bytesMin = 0): string | Uint8Array => {
  const file = readSmall(path);
  // To decode it would give another secret than that of a program which passes the file to its node.
  if (UTF_16.test(file.toString('latin1'))) throw new Unreadable('the file is in UTF-16: save it as UTF-8');
  if (!isUtf8(file)) return Uint8Array.from(file);
  const text = file.toString().trim();
  if (text === '') throw new Unreadable('the file is empty');
  return Buffer.byteLength(text) < bytesMin ? file.toString() : text;
};

/** @throws Unreadable */
export const readToken = (path: string): string => {
  const token = readSecret(path);
  if (typeof token === 'string' && !/\p{Cc}/u.test(token)) return token;
  throw new Unreadable('the file must hold one line of text, in UTF-8');
};
