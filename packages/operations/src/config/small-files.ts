/** Reads the files of a configuration: its text, and its secrets. No message quotes their contents. */

import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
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

/** Text in UTF-16, as Windows PowerShell saves it, has a byte order mark or a zero in every other byte. */
const fromUtf16 = (bytes: Buffer): string | undefined => {
  if (bytes.length < 4 || bytes.length % 2 === 1) return undefined;
  const head = bytes.subarray(0, 4).toString('latin1');
  const [, little, big] = /^(?:((?:\xff\xfe|[^\0]\0)[^\0]\0)|((?:\xfe\xff|\0[^\0])\0[^\0]))/.exec(head) ?? [];
  if (little === undefined && big === undefined) return undefined;
  return (big === undefined ? bytes : Buffer.from(bytes).swap16()).toString('utf16le');
};

/** Without a byte order mark, and with line feeds only. Bytes that are not UTF-8 become U+FFFD. @throws Unreadable */
export const readText = (path: string): string => {
  const bytes = readSmall(path);
  return (fromUtf16(bytes) ?? bytes.toString()).replace(/^\uFEFF+/, '').replaceAll(/\r+\n|\r/g, '\n');
};

/**
 * Text counts without the white space around it, which editors add. Other bytes count as they are.
 * @throws Unreadable
 */
export const readSecret = (path: string): string | Uint8Array => {
  const bytes = readSmall(path);
  // The `gaios` command and embedding programs would read such a file as another secret.
  if (/^[\s!-~]+$/.test(fromUtf16(bytes) ?? ''))
    throw new Unreadable('the file is in UTF-16: save it as UTF-8');
  const secret = isUtf8(bytes) ? bytes.toString().trim() : Uint8Array.from(bytes);
  if (secret.length === 0) throw new Unreadable('the file is empty');
  return secret;
};

/** @throws Unreadable */
export const readToken = (path: string): string => {
  const token = readSecret(path);
  if (typeof token === 'string' && !/\p{Cc}/u.test(token)) return token;
  throw new Unreadable('the file must hold one line of text, in UTF-8');
};
