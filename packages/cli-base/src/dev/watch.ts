/** Notices that a file of the module has changed. It polls, which also works in containers and after a rename. */

import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Stamps } from './protocol.ts';

const LOOK_EVERY_MS = 100;

export const stampOf = (path: string): string => {
  try {
    const { mtimeMs, size } = statSync(path);
    return `${mtimeMs}/${size}`;
  } catch {
    return 'missing';
  }
};

/** Resolves with a file that has changed, once the files have stayed as they are for a moment. Rejects after an abort. */
export const nextChange = async (stamps: Stamps, signal: AbortSignal): Promise<string> => {
  const paths = Object.keys(stamps);
  for (let last: string[] = []; ;) {
    await sleep(LOOK_EVERY_MS, undefined, { signal });
    const now = paths.map(stampOf);
    const changed = paths.find((path, at) => now[at] !== stamps[path]);
    if (changed !== undefined && now.join() === last.join()) return changed;
    last = now;
  }
};
