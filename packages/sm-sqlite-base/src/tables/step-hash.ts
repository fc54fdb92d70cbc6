import { createHash } from 'node:crypto';

export const HASH_LENGTH = 8;

/** Returns the hash by which the text of a step is recorded. Its layout does not count. */
export const hashOf = (text: string): string =>
  createHash('sha256').update(text.replace(/\s+/g, '')).digest('hex').slice(0, HASH_LENGTH);
