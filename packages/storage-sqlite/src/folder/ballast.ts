/**
 * The ballast is a file without contents that keeps room for an opening. Opening the store writes to the disk, so on a
 * disk that another program has filled, the node could not even start to delete its log.
 */

import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { clearInterval, setInterval } from 'node:timers';
import { freeBytesOf } from './usage.ts';

const NAME = 'gaios.ballast';
const BLOCK_BYTES = 2 ** 20;
/** An opening flushes both journal files, and the first checkpoint needs some room, too. */
const BALLAST_BLOCKS = 24;
const BALLAST_BYTES = BALLAST_BLOCKS * BLOCK_BYTES;
/** The ballast must not be what makes the room short. */
const FREE_BYTES_MIN = 5 * BALLAST_BYTES;
const CHECK_MS = 10_000;

/** Call before an opening. */
export function dropBallastIfFull(folder: string): void {
  try {
    if (freeBytesOf(folder) < BALLAST_BYTES) rmSync(join(folder, NAME), { force: true });
  } catch {
    // The folder may not exist yet. The opening reports any other trouble.
  }
}

/** Writes the ballast in the background whenever it is missing and there is room for it. Returns the function that ends this. */
export function keepBallast(folder: string, checkMs = CHECK_MS): () => Promise<void> {
  const path = join(folder, NAME);
  let writing: Promise<void> | undefined;
  const write = async (): Promise<void> => {
    const size = await stat(path).then(
      (file) => file.size,
      () => 0,
    );
    if (size >= BALLAST_BYTES || freeBytesOf(folder) < FREE_BYTES_MIN) return;
    // Zeros would take no room on a file system that compresses.
    await writeFile(path, Array<Buffer>(BALLAST_BLOCKS).fill(randomBytes(BLOCK_BYTES)), { mode: 0o600 });
  };
  const check = (): void => {
    // A disk that fails is reported by the commits.
    writing ??= write()
      .catch(() => {})
      .finally(() => (writing = undefined));
  };
  const timer = setInterval(check, checkMs).unref();
  return async () => {
    clearInterval(timer);
    await writing;
  };
}
