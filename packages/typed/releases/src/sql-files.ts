/** What an import of a `.sql` file gives. */

import { readFileSync } from 'node:fs';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { GaiosError, printable } from '@gaios/sm-base';

/** Without a byte order mark, and with `\n` as line end, so that every checkout has the same migrations. */
export const readSqlFile = (path: string): string => {
  const bytes = readFileSync(path);
  try {
    const decoder = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true });
    return decoder.decode(bytes).replaceAll(/\r\n?/g, '\n');
  } catch (cause) {
    throw new GaiosError('INVALID_RELEASE', `${printable(path)} is not valid text. Save it as UTF-8`, {
      cause,
    });
  }
};
