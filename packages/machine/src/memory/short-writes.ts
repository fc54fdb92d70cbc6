/** Finds the texts in a snapshot that Gaios 0.7.0 and earlier wrote wrongly (docs/upgrading.md). */

import { showsShortWrite } from '@gaios/codec/internal';
import { GaiosError, type Slices } from '@gaios/sm-base';
import { readSnapshot } from './snapshot.ts';

/** Rejects as `readSnapshot` does. */
export const hasShortWrite = async (pieces: Iterable<Uint8Array>, slices: Slices): Promise<boolean> => {
  let isFound = false;
  try {
    await readSnapshot('a machine', pieces, slices, (text) => void (isFound ||= showsShortWrite(text)));
    return isFound;
  } catch (error) {
    // In a buffer that was used before, other bytes than zeros were left.
    if (error instanceof GaiosError && error.message.endsWith('the text is not UTF-8')) return true;
    throw error;
  }
};
