/**
 * A file that cannot be opened because the process or the system is out of descriptors or memory says nothing about
 * the disk. So a running store opens what it needs before it changes anything, and tries again later. The same error
 * from a write or a sync is final, because the kernel may have dropped the data.
 */

import { GaiosError } from '@gaios/sm-base';

/** Pause between two attempts, ms. */
export const shortageRetryMs = 50;

const codes: ReadonlySet<unknown> = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);

/** Takes the system's error, or what `toStorageError` has made of it. */
export function isShortage(error: unknown): boolean {
  if (error instanceof GaiosError) return error.facts['shortage'] === true;
  const { syscall, code } = (error ?? {}) as NodeJS.ErrnoException;
  return syscall === 'open' && codes.has(code);
}
