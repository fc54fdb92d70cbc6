/** The machine of the rows `threads/…`. The same class runs with and without threads. */

import { StateMachine } from 'gaios/engine';
import { spin } from '../harness/spin.ts';
import { median } from '../harness/statistics.ts';

export const BUSY = 1;
const STEPS_TIMED = 20_000;

/** How many steps take a millisecond of CPU time. */
export const stepsPerMs = (): number => {
  const times = Array.from({ length: 10 }, () => {
    const before = process.cpuUsage();
    spin(STEPS_TIMED);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1000;
  });
  return Math.round(STEPS_TIMED / median(times));
};

/** A value is the number of steps for which `execute` keeps its core busy, as text. An empty one takes no time. */
export class Busy extends StateMachine<number> {
  readonly smId = BUSY;

  execute(value: Uint8Array): number {
    return value.length === 0 ? 0 : spin(Number(Buffer.from(value).toString()));
  }
}
