/**
 * One incarnation of a node's process. Every callback of the process goes through `enter`, in order and one at a time. So the
 * process can pause, run slowly, or die: at a given time, or in the middle of a turn before its n-th port call.
 */

import type { Timer } from '@gaios/sm-base';
import type { VirtualClock } from '../../ports/virtual-clock.ts';

export class Process {
  readonly #clock: VirtualClock;
  readonly #died: () => void;
  readonly #waiting: (() => void)[] = [];
  #timer: Timer | undefined;
  #busyUntilMs = 0;
  #dead = false;
  /** The machine sleeps. */
  #asleep = false;
  #callsLeft = Infinity;
  /** Time that each callback takes, ms. Above 0, the node is slow. */
  costMs = 0;
  /** Time that each operation and query of a state machine takes, ms. */
  machineMs = 0;
  /** Time that each operation of a state machine waits for a store of its own, ms. The thread is free meanwhile. */
  machineWaitMs = 0;

  /** `died` is called when the process dies because of `dieAfter`. */
  constructor(clock: VirtualClock, died: () => void) {
    this.#clock = clock;
    this.#died = died;
  }

  get isDead(): boolean {
    return this.#dead;
  }

  /** Pauses the process for this time. Callbacks wait until it is over. */
  pause(ms: number): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#clock.monotonicMs() + ms);
  }

  /** Suspends the process with its machine. Only `wake` ends this, whatever other faults end before. */
  sleep(): void {
    this.#asleep = true;
  }

  wake(): void {
    this.#asleep = false;
    if (this.#waiting.length > 0 && this.#timer === undefined) this.#arm();
  }

  /** The process is paused, asleep or slow. */
  get isHindered(): boolean {
    return (
      this.#asleep || this.costMs > 0 || this.machineMs > 0 || this.#clock.monotonicMs() < this.#busyUntilMs
    );
  }

  /** Ends a pause and restores the normal speed. */
  resume(): void {
    this.costMs = 0;
    this.#busyUntilMs = 0;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#waiting.length > 0) this.#arm();
  }

  /** Kills the process just before its port call number `calls` from now; 1 is the next call. */
  dieAfter(calls: number): void {
    this.#callsLeft = calls - 1;
  }

  /** Whether the next `call` will return true. */
  get survivesCall(): boolean {
    return !this.#dead && this.#callsLeft > 0;
  }

  kill(): void {
    this.#dead = true;
    this.#waiting.length = 0;
  }

  /**
   * Called before a port call takes effect. Returns false if the process is dead, so that the call must have no effect.
   */
  call(): boolean {
    if (this.#dead) return false;
    if (this.#callsLeft-- > 0) return true;
    this.kill();
    this.#died();
    return false;
  }

  enter(callback: () => void): void {
    if (this.#dead) return;
    const isFree = !this.#asleep && this.#clock.monotonicMs() >= this.#busyUntilMs;
    if (this.#waiting.length === 0 && isFree) return this.#run(callback);
    this.#waiting.push(callback);
    if (this.#timer === undefined) this.#arm();
  }

  #run(callback: () => void): void {
    if (this.costMs > 0) this.#busyUntilMs = this.#clock.monotonicMs() + this.costMs;
    callback();
  }

  #arm(): void {
    this.#timer = this.#clock.setTimer(this.#busyUntilMs - this.#clock.monotonicMs(), () => {
      this.#timer = undefined;
      if (this.#dead || this.#asleep) return;
      if (this.#clock.monotonicMs() >= this.#busyUntilMs) {
        const next = this.#waiting.shift();
        if (next !== undefined) this.#run(next);
      }
      if (this.#waiting.length > 0 && this.#timer === undefined) this.#arm();
    });
  }
}
