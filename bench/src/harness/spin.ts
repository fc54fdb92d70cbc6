/** Work that takes a known CPU time. */

import { createHash } from 'node:crypto';

const BLOCK = new Uint8Array(8 * 1024);

/**
 * Keeps a core busy. A loop that watched the clock would end in time even without a core. The work is native code, because
 * a loop of JavaScript is six times as fast under one of V8's compilers as under another, and the node need not use the
 * same one as the process that has timed it.
 */
export const spin = (steps: number): number => {
  const hash = createHash('sha256');
  for (let step = 0; step < steps; step++) hash.update(BLOCK);
  return hash.digest().readUInt8();
};
