/**
 * Measures how fast the host's cores are while a load runs. On a shared host, the same work can take twice the CPU time from one
 * second to the next. The measure is CPU time, so a load that wastes the cores does not make the host look slower.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { spin } from '../harness/spin.ts';

/** A sample takes about a hundredth of the time between two samples. */
const STEPS = 30;
const EVERY_MS = 100;

/** Waits for `afterMs`, and then resolves with the mean speed during `forMs`, in steps per µs. */
export const hostSpeed = async (afterMs: number, forMs: number): Promise<number> => {
  await sleep(afterMs);
  const speeds: number[] = [];
  for (const endMs = performance.now() + forMs; performance.now() < endMs; await sleep(EVERY_MS)) {
    const before = process.cpuUsage();
    spin(STEPS);
    const { user, system } = process.cpuUsage(before);
    speeds.push(STEPS / Math.max(1, user + system));
  }
  return speeds.reduce((sum, each) => sum + each, 0) / speeds.length;
};
