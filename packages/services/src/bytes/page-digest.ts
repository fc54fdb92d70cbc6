/** The digests by which the pages of different replicas are compared. */

import { createHash } from 'node:crypto';
import type { SlotPage } from '@gaios/sm-base';
import type { PageDigests } from '../machines/requests.ts';

const FNV = { basis: 0x811c9dc5, prime: 0x01000193 };
/** For each byte, whether it can be part of a name or a number. */
const IN_WORD = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte > 127 || /[\w.+-]/.test(String.fromCharCode(byte))),
);

export const digestsOf = ({ bytes, last }: SlotPage): PageDigests => ({
  exact: createHash('sha256').update(JSON.stringify(last)).update(bytes).digest('base64'),
  unordered: `${bytes.length} ${sumOfWords(bytes)}`,
});

/** Adds up the hashes of all words, so that the order of rows and of fields does not matter. */
const sumOfWords = (bytes: Uint8Array): number => {
  let sum = 0;
  let hash = FNV.basis;
  for (let at = 0; at <= bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    if (IN_WORD[byte] === 1) hash = Math.imul(hash ^ byte, FNV.prime);
    else {
      // The shift keeps two changes of last letters from cancelling out.
      sum = (sum + Math.imul(hash ^ (hash >>> 15), FNV.prime) + byte) | 0;
      hash = FNV.basis;
    }
  }
  return sum;
};
