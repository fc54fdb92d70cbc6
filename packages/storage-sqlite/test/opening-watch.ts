/**
 * Simulates crashes in the middle of an opening that itself follows a crash. It knows what that first crash left in the
 * kernel's memory and what of it is on the disk. Each sync and each transaction of the index is a possible moment for a
 * crash.
 */

import { statSync } from 'node:fs';
import type { SeededRandom } from '@gaios/testkit';
import { Tables } from '../src/tables/tables.ts';
import { mixed } from './chance-disk.ts';
import type { ChanceDisk, Files } from './chance-disk.ts';

export interface OpeningWatchParts {
  readonly disk: ChanceDisk;
  readonly random: SeededRandom;
  /** What is on the disk when the opening begins. */
  readonly before: Files;
  /**
   * A sync has failed before. The kernel has reported the error and now considers the pages written, so only what is
   * written again reaches the disk.
   */
  readonly isForgotten: boolean;
  /** Opens a copy of these files. */
  readonly look: (when: string, files: Files) => void;
}

/** Modification time of the files that the test provides for an opening, ms. */
export const untouchedMs = 1000;

/** Returns the function that ends the watch. */
export function watchOpening(parts: OpeningWatchParts): () => void {
  const { disk, random, before, isForgotten, look } = parts;
  const synced = new Set<string>();
  let isIndexed = false;
  let isLooking = false;

  const onDisk = (name: string, now: Buffer): Buffer => {
    const old = before.get(name);
    if (synced.has(name) || name === 'gaios.marker') return now;
    // SQLite syncs what it commits, but those syncs are not seen here.
    if (name.startsWith('gaios.db')) return isIndexed ? now : (old ?? now);
    if (name.startsWith('gaios.journal')) return old ?? now;
    return mixed(random, old ?? Buffer.alloc(0), now, random.below(3) / 2);
  };

  const consider = (when: string, share: number): void => {
    if (isLooking || !random.chance(share)) return;
    isLooking = true;
    const now = disk.files();
    const isKilled = random.chance(0.2);
    const files = isKilled ? now : new Map([...now].map(([name, bytes]) => [name, onDisk(name, bytes)]));
    look(when, files);
    isLooking = false;
  };

  disk.whileOpening = (name, path) => {
    const share = name.startsWith('gaios.segment') ? 0.01 : 0.2;
    consider('before a sync', share);
    if (!isForgotten || statSync(path).mtimeMs > untouchedMs) synced.add(name);
    consider('after a sync', share);
  };
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its object, and put back
  const { transaction } = Tables.prototype;
  Tables.prototype.transaction = function <T>(this: Tables, body: () => T): T {
    const result = transaction.call(this, body) as T;
    if (!isLooking) {
      isIndexed = true;
      consider('after a transaction', 0.2);
    }
    return result;
  };
  return () => {
    Tables.prototype.transaction = transaction;
  };
}
