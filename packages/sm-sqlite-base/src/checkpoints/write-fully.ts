import type { FileHandle } from 'node:fs/promises';
import { nothingWritten } from '../base/errors.ts';

/**
 * Writes all of `bytes`. On a nearly full disk, the kernel writes what fits and reports no error. The next write fails
 * with the reason, or succeeds because there is room again.
 */
export const writeFully = async (
  file: FileHandle,
  bytes: Uint8Array,
  position: number,
  path: string,
): Promise<void> => {
  for (let done = 0; done < bytes.length;) {
    const { bytesWritten } = await file.write(bytes, done, bytes.length - done, position + done);
    if (bytesWritten === 0) throw nothingWritten(path);
    done += bytesWritten;
  }
};
