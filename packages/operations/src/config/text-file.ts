/** Reads a configuration file or a key file. No message quotes its contents. */

import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { readSmall } from './small-files.ts';
import { Unreadable } from './unreadable.ts';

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
