/**
 * Keeps a descriptor open while another thread is to sync it. Otherwise the next file that the process opens would get
 * its number, and the sync would take an error that the owner of that file must see.
 */

import { closeSync } from 'node:fs';

/** By descriptor. Descriptors belong to the process, and a sync may outlast its store. */
const held = new Map<number, { syncs: number; isReleased: boolean }>();

/** Returns the function to call when the sync has ended. */
export function holdDescriptor(descriptor: number): () => void {
  const hold = held.get(descriptor) ?? { syncs: 0, isReleased: false };
  held.set(descriptor, hold);
  hold.syncs++;
  return () => {
    if (--hold.syncs > 0) return;
    held.delete(descriptor);
    try {
      if (hold.isReleased) closeSync(descriptor);
    } catch {
      // Nothing depends on a sync whose file was given up, and a failed close frees the descriptor all the same.
    }
  };
}

/** Closes the descriptor now, or when its syncs have ended. */
export function releaseDescriptor(descriptor: number): void {
  const hold = held.get(descriptor);
  if (hold === undefined) closeSync(descriptor);
  else hold.isReleased = true;
}
