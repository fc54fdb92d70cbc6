/** At the leader: proposes a tick when a timer of the machine is due, one at a time (docs/typed/timers.md). */

import type { Due } from '@gaios/engine/internal';
import type { LocalMachine } from '../machines/local-machine.ts';

/** The wall clock may be set forward during a wait, ms. */
const WAIT_MAX_MS = 5_000;
/** The wait after a tick that failed, or while the leader does not know the time, ms. */
const RETRY_MS = 50;

export class Ticker implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #machine: LocalMachine;
  /** The time of the timer for which the deadline is set. */
  #timerMs = Infinity;
  #isUnderWay = false;
  #isStopped = false;

  constructor(machine: LocalMachine) {
    this.#machine = machine;
  }

  /** Called when the state or the leader may have changed. It only sets a deadline, as the group may be in its turn. */
  review(): void {
    const timerMs = this.#nextTimerMs();
    if (timerMs !== this.#timerMs) this.#wait(timerMs);
  }

  onDue(): void {
    const timerMs = this.#nextTimerMs();
    if (timerMs !== Infinity && this.#untilMs(timerMs) === 0) void this.#tick();
    else this.#wait(timerMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#wait(Infinity);
  }

  #nextTimerMs(): number {
    const machine = this.#machine;
    if (this.#isUnderWay || this.#isStopped || !machine.group.leads) return Infinity;
    return machine.peek((replica, groupIdx) => replica.nextTimerMs(groupIdx)) ?? Infinity;
  }

  /** How long to wait, by the time that the leader would give to a proposal now. Its own clock may be ahead of that. */
  #untilMs(timerMs: number): number {
    const stampMs = this.#machine.group.timestamps.next();
    if (stampMs === undefined) return RETRY_MS;
    return Math.min(WAIT_MAX_MS, Math.max(0, Math.ceil(timerMs) - stampMs));
  }

  #wait(timerMs: number): void {
    const { clock, deadlines } = this.#machine.shared;
    this.#timerMs = timerMs;
    if (timerMs === Infinity) return deadlines.remove(this);
    deadlines.set(this, clock.monotonicMs() + this.#untilMs(timerMs));
  }

  async #tick(): Promise<void> {
    const machine = this.#machine;
    const { clock, deadlines } = machine.shared;
    this.#isUnderWay = true;
    this.#timerMs = Infinity;
    try {
      // Callers that wait for room would otherwise keep every tick out.
      await machine.submit({ kind: 'tick' }, { waitForRoom: true }, true);
      this.#isUnderWay = false;
      this.onDue();
    } catch {
      this.#isUnderWay = false;
      // Otherwise `review` would end the wait with the next instance, and a busy group would get a tick for each.
      this.#timerMs = this.#nextTimerMs();
      if (!this.#isStopped) deadlines.set(this, clock.monotonicMs() + RETRY_MS);
    }
  }
}
