/**
 * The clock of one machine, as its processes see it. It drifts, jumps and stops as told, and outlives the process. Its
 * monotonic time never goes back, and no timer fires before its local time.
 */

import type { Clock, Timer } from '@gaios/sm-base';
import type { VirtualClock } from '../../ports/virtual-clock.ts';
import type { Process } from './process.ts';

/** A clock with a larger error makes timeouts meaningless. */
const SOUND_ERROR = 0.01;
const UPTIME_STEP_MS = 10;

interface Alarm extends Timer {
  readonly dueMs: number;
  readonly process: Process;
  readonly callback: () => void;
  /** Its timer in true time. */
  timer: Timer | undefined;
  isCancelled: boolean;
}

export class MachineClock {
  readonly #clock: VirtualClock;
  readonly #alarms = new Set<Alarm>();
  /** The local time was `#localMs` at the true time `#trueMs`. */
  #localMs: number;
  #trueMs: number;
  #rate = 1;
  /** Number of `sleep` calls without `wake`. During sleep, the monotonic clock stops and the uptime continues. */
  #sleepers = 0;
  /** Uptime minus monotonic time, not counting the present sleep. */
  #sleptMs = 0;
  #latestMs = 0;
  /** The local time until which the present callback has worked (`work`). */
  #workedUntilMs = 0;
  #wallOffsetMs = 0;
  /** Number of jumps so far. */
  jumps = 0;
  /** Number of sleeps so far. */
  sleeps = 0;
  /** The most by which the time of day has been ahead so far. */
  furthestAheadMs = 0;
  furthestBehindMs = 0;

  /** `startMs`: the monotonic clocks of different machines are unrelated. */
  constructor(clock: VirtualClock, startMs: number) {
    this.#clock = clock;
    this.#localMs = startMs;
    this.#trueMs = clock.monotonicMs();
  }

  wallMs(): number {
    return Math.floor(this.#clock.wallMs() + this.#wallOffsetMs);
  }

  /** The clock port of a process on this machine. */
  of(process: Process): Clock {
    return {
      monotonicMs: () => Math.max(this.monotonicMs(), this.#workedUntilMs),
      uptimeMs: () => this.#uptimeMs(),
      wallMs: () => this.wallMs(),
      setTimer: (delayMs, callback) => this.#setTimer(delayMs + this.#aheadMs, process, callback),
      defer: (callback) => this.#clock.defer(() => process.enter(callback)),
    };
  }

  /** The timers that a process has set, and that have neither fired nor been cancelled. */
  timersOf(process: Process): readonly Pick<Alarm, 'callback'>[] {
    return [...this.#alarms].filter((alarm) => alarm.process === process);
  }

  monotonicMs(): number {
    const nowMs = this.#localMs + this.#passedMs * this.#pace;
    if (nowMs > this.#latestMs) this.#latestMs = nowMs;
    return this.#latestMs;
  }

  /** The clock runs at nearly its normal rate. */
  get isSound(): boolean {
    return !this.isAsleep && Math.abs(this.#rate - 1) < SOUND_ERROR;
  }

  get isAsleep(): boolean {
    return this.#sleepers > 0;
  }

  /** With 1, the clock follows true time. With 0, it stops. */
  setRate(rate: number): void {
    this.#rebase(this.monotonicMs());
    this.#rate = rate;
    this.#rearm();
  }

  /** Suspends the machine until `wake`. The caller must suspend its process as well. */
  sleep(): void {
    this.#rebase(this.monotonicMs());
    this.#sleepers++;
    this.sleeps++;
    this.#rearm();
  }

  wake(): void {
    this.#rebase(this.monotonicMs());
    this.#sleepers--;
    this.#rearm();
  }

  /** Jumps forwards, as after a suspension that the operating system includes in monotonic time. */
  jump(ms: number): void {
    this.jumps++;
    this.#rebase(this.monotonicMs() + ms);
    this.#rearm();
  }

  /**
   * Lets time pass within a callback. True time cannot, so the process reads a later time until true time has caught up.
   * Returns how long that takes; the caller must pause the process for so long.
   */
  work(ms: number): number {
    this.#workedUntilMs = this.monotonicMs() + this.#aheadMs + ms;
    return this.#aheadMs;
  }

  get #aheadMs(): number {
    return Math.max(0, this.#workedUntilMs - this.monotonicMs());
  }

  /** Changes the time of day, forwards or back. */
  setWallOffset(ms: number): void {
    this.#wallOffsetMs = ms;
    this.furthestAheadMs = Math.max(this.furthestAheadMs, ms);
    this.furthestBehindMs = Math.max(this.furthestBehindMs, -ms);
  }

  /** In steps of a hundredth of a second, as Linux reports it. */
  #uptimeMs(): number {
    const asleepMs = this.isAsleep ? this.#passedMs * this.#rate : 0;
    const uptimeMs = this.monotonicMs() + this.#aheadMs + this.#sleptMs + asleepMs;
    return Math.floor(uptimeMs / UPTIME_STEP_MS) * UPTIME_STEP_MS;
  }

  /** True time since the rate last changed. */
  get #passedMs(): number {
    return this.#clock.monotonicMs() - this.#trueMs;
  }

  get #pace(): number {
    return this.isAsleep ? 0 : this.#rate;
  }

  #rebase(localMs: number): void {
    if (this.isAsleep) this.#sleptMs += this.#passedMs * this.#rate;
    this.#localMs = localMs;
    this.#trueMs = this.#clock.monotonicMs();
  }

  #setTimer(delayMs: number, process: Process, callback: () => void): Timer {
    if (Number.isNaN(delayMs)) throw new RangeError('delayMs is not a number');
    const dueMs = this.monotonicMs() + Math.max(0, delayMs);
    if (dueMs === Infinity) return { cancel: () => {} };
    const cancel = (): void => {
      alarm.isCancelled = true;
      alarm.timer?.cancel();
      this.#alarms.delete(alarm);
    };
    const alarm: Alarm = { dueMs, process, callback, timer: undefined, isCancelled: false, cancel };
    this.#alarms.add(alarm);
    this.#arm(alarm);
    return alarm;
  }

  #arm(alarm: Alarm): void {
    alarm.timer?.cancel();
    alarm.timer = undefined;
    if (this.#pace <= 0) return;
    const waitMs = Math.max(0, alarm.dueMs - this.monotonicMs()) / this.#pace;
    alarm.timer = this.#clock.setTimer(waitMs, () => {
      this.#alarms.delete(alarm);
      // Because of rounding, the local time may be slightly before the due time.
      this.#latestMs = Math.max(this.monotonicMs(), alarm.dueMs);
      // A process that is paused may cancel the timer before it gets to it.
      alarm.process.enter(() => void (alarm.isCancelled || alarm.callback()));
    });
  }

  #rearm(): void {
    for (const alarm of this.#alarms) this.#arm(alarm);
  }
}

/** True time, for parts of the machine that do not depend on its clock, such as the disk. */
export const trueClock = (clock: VirtualClock, process: Process): Clock => ({
  monotonicMs: () => clock.monotonicMs(),
  wallMs: () => clock.wallMs(),
  setTimer: (delayMs, callback) => clock.setTimer(delayMs, () => process.enter(callback)),
  defer: (callback) => clock.defer(() => process.enter(callback)),
});
