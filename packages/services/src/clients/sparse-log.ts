/** The log of the client port. A client can cause a failure as often as it likes, so repeats are left out. */

import type { Clock, LogLevel } from '@gaios/sm-base';

type Facts = Readonly<Record<string, unknown>>;

export type Log = (level: LogLevel, message: string, facts: Facts) => void;

/** Each message is logged once in this time, ms. */
const LOG_EVERY_MS = 10_000;

export class SparseLog {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #log: Log;
  /** By message, so a client must not be able to choose one. */
  readonly #loggedMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'monotonicMs'>, log: Log) {
    this.#clock = clock;
    this.#log = log;
  }

  write(level: LogLevel, message: string, facts: () => Facts): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - (this.#loggedMs.get(message) ?? -Infinity) < LOG_EVERY_MS) return;
    this.#loggedMs.set(message, nowMs);
    this.#log(level, message, facts());
  }
}
