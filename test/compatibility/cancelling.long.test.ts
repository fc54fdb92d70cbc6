/** A client that cancels commands, beside nodes of another version. */

import { join } from 'node:path';
import { expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { run, thisCheckout } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

const timesPaid = async (ofClient, ofNodes) => {
  const program = join(thisCheckout, 'test/compatibility/cancelling.mjs');
  return JSON.parse((await run(process.execPath, [program, ofClient, ofNodes])).stdout);
};

needs('git')(
  'a client of this build pays once on nodes of 0.8.0, and a client of 0.8.0 does no worse on this build',
  async () => {
    const release = await buildRelease(COMMITS['0.8.0']);
    expect(await timesPaid(thisCheckout, release)).toEqual([1, 1, 1, 1]);
    const before = await timesPaid(release, release);
    expect(Math.max(...before)).toBe(2);
    for (const [at, times] of (await timesPaid(release, thisCheckout)).entries())
      expect([1, before[at]]).toContain(times);
  },
  600_000,
);
