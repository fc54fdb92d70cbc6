/** The machine of the rows `threads/…`. The same class runs with and without threads. */

import { performance } from 'node:perf_hooks';
import { StateMachine } from 'gaios/engine';
import { spin } from '../harness/spin.ts';

export const BUSY = 1;
const STEPS_TIMED = 20_000;

/** How many steps take a millisecond of CPU time. */
export const stepsPerMs = (): number => {
  const times = Array.from({ length: 10 }, () => {
    const beganMs = performance.now();
    spin(STEPS_TIMED);
    return performance.now() - beganMs;
  });
  return Math.round(STEPS_TIMED / Math.min(...times));
};

/** A value is the number of steps for which `execute` keeps its core busy, as text. An empty one takes no time. */
export class Busy extends StateMachine<number> {
  readonly smId = BUSY;

  execute(value: Uint8Array): number {
    return value.length === 0 ? 0 : spin(Number(Buffer.from(value).toString()));
  }
}
