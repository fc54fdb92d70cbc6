/** Notices that this process has paused, or that its computer has slept. What it knows of its peers is then stale. */

import type { Clock } from '@gaios/sm-base';
import { SLEEP_SLACK_MS } from '../api/limits.ts';
import type { Telemetry } from '../api/telemetry.ts';

interface PausesParts {
  readonly clock: Pick<Clock, 'monotonicMs' | 'uptimeMs'>;
  readonly telemetry: Pick<Telemetry, 'emit'>;
  readonly limits: { readonly heartbeatIntervalMs: number; readonly electionTimeoutMs: number };
}

/** A gap counts as a pause if it exceeds the heartbeat interval by this share of the election timeout. */
const PAUSE_SHARE = 1 / 4;

export class Pauses {
  /** When this process was last seen running. */
  lastSeenMs: number;
  /**
   * The end of the grace period after a pause. Until then, this node withdraws its support from no peer, and starts no
   * election. If there was no pause, the time is in the past.
   */
  graceUntilMs = 0;
  readonly #parts: PausesParts;
  /** Uptime minus monotonic time, at the start or after the last sleep. */
  #sleptMs: number;

  constructor(parts: PausesParts) {
    this.#parts = parts;
    // Read the uptime first. A pause between the two readings then looks like a sleep, whereas in the other order it
    // would hide a sleep.
    const uptimeMs = parts.clock.uptimeMs?.() ?? 0;
    this.lastSeenMs = parts.clock.monotonicMs();
    this.#sleptMs = uptimeMs - this.lastSeenMs;
  }

  /**
   * Detects a pause of this process from the gap since the last call, and starts the grace period. It must be called at
   * least once per heartbeat interval.
   */
  observe(nowMs: number): void {
    const { heartbeatIntervalMs, electionTimeoutMs } = this.#parts.limits;
    const gapMs = nowMs - this.lastSeenMs;
    if (gapMs < 0) return;
    this.lastSeenMs = nowMs;
    if (gapMs <= heartbeatIntervalMs + electionTimeoutMs * PAUSE_SHARE) return;
    this.graceUntilMs = nowMs + heartbeatIntervalMs;
    this.#parts.telemetry.emit('paused', { durationMs: Math.round(gapMs) });
  }

  /** Whether the computer has slept since the last `takeSleep`. */
  get hasSlept(): boolean {
    return this.#sleepMs > SLEEP_SLACK_MS;
  }

  /** Returns whether the computer has slept, and reports each sleep once. */
  takeSleep(): boolean {
    const sleepMs = this.#sleepMs;
    if (sleepMs <= SLEEP_SLACK_MS) return false;
    this.#parts.telemetry.emit('paused', { durationMs: Math.round(sleepMs) });
    this.#sleptMs += sleepMs;
    return true;
  }

  /** How much the uptime has gained on the monotonic clock, which stops during a sleep. */
  get #sleepMs(): number {
    const { clock } = this.#parts;
    return clock.uptimeMs === undefined ? 0 : clock.uptimeMs() - clock.monotonicMs() - this.#sleptMs;
  }
}
