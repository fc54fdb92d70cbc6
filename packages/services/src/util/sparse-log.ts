/** A log that leaves out repeats, for failures that a client or an outage can cause any number of times. */

import type { Clock, Logger, LogLevel } from '@gaios/sm-base';

/** Each message is logged once in this time, ms. */
const LOG_EVERY_MS = 10_000;

interface SparseLogPorts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly telemetry: Logger;
}

export class SparseLog {
  readonly #ports: SparseLogPorts;
  /** By message, so a client must not be able to choose one. */
  readonly #loggedMs = new Map<string, number>();

  constructor(ports: SparseLogPorts) {
    this.#ports = ports;
  }

  write(level: LogLevel, message: string, facts: () => Readonly<Record<string, unknown>>): void {
    const nowMs = this.#ports.clock.monotonicMs();
    if (nowMs - (this.#loggedMs.get(message) ?? -Infinity) < LOG_EVERY_MS) return;
    this.#loggedMs.set(message, nowMs);
    this.#ports.telemetry.log(level, message, facts());
  }
}
