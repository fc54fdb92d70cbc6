/** The secret in a file, as both a server and the `gaios` command read it. */

import { isUtf8 } from 'node:buffer';

/** Text counts without the white space around it, which editors add. Random bytes count as they are. */
export const secretOf = (file: Buffer): string | Uint8Array =>
  isUtf8(file) ? file.toString().trim() : Uint8Array.from(file);
