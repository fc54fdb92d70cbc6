/** What code that counts a time to live on its own clock must know, as the holder of a lock does. */

import type { Random } from '@gaios/sm-base';
import type { CallerClock } from './call.ts';

export interface Timing {
  /** Virtual in tests and simulations. Its timers do not keep a process alive. */
  readonly clock: CallerClock;
  /** Seeded in tests and simulations. */
  readonly random: Random;
  /** How far the agreed time may be from the median of the voters' clocks, ms. */
  readonly maxClockSkewMs: number;
  /** How much each monotonic clock may drift against true time, in parts per million. */
  readonly maxClockDriftPpm: number;
}
