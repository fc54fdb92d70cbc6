/**
 * A checkpoint, a hash or a load of one group, which state machines do in slices (sm-base slices.ts). It shares the
 * node's time slice with the operations of all groups.
 */

import { GaiosError, type Slices } from '@gaios/sm-base';
import type { TimeSlice } from '../util/time-slice.ts';

export interface SlicedWorkParts {
  readonly slice: TimeSlice;
  /** A step counts as an operation. */
  readonly limits: { readonly executeSliceCount: number };
  /** Called after each step. */
  readonly progressed: () => void;
  /** Called when a machine blocks or unblocks the group, and when the work ends. */
  readonly changed: () => void;
}

/** A slice has at most this many steps, so that work pauses in virtual time, too, and alike in every run. */
const STEPS_MAX = 16;
/** The first steps run even if the time is up, so that a small snapshot never blocks its group. */
const STEPS_UNTIMED = 8;

export class SlicedWork {
  /** Those of all machines so far. */
  steps = 0;
  readonly #parts: SlicedWorkParts;
  readonly #blockers = new Set<object>();
  readonly #paused = new Set<() => void>();
  #isOver = false;

  constructor(parts: SlicedWorkParts) {
    this.#parts = parts;
  }

  /** Whether the group must wait, because a machine has called `Slices.hold`. */
  get isBlocking(): boolean {
    return this.#blockers.size > 0;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** For one machine. */
  slices(): Slices {
    const { slice, limits, progressed } = this.#parts;
    const stepsMax = Math.min(STEPS_MAX, limits.executeSliceCount);
    let steps = 0;
    const pause = (): Promise<void> | undefined => {
      if (this.#isOver) throw new GaiosError('ABORTED');
      this.steps++;
      progressed();
      slice.mayWork();
      slice.read();
      const isDue = ++steps % stepsMax === 0 || (steps >= STEPS_UNTIMED && slice.isOver);
      return isDue ? this.#nextSlice() : undefined;
    };
    return { pause, hold: () => this.#block() };
  }

  /** Lets the group go on. A machine that is still at work gets ABORTED at its next step. */
  end(): void {
    this.#isOver = true;
    this.#blockers.clear();
    for (const resume of this.#paused) resume();
    this.#parts.changed();
  }

  #nextSlice(): Promise<void> {
    return new Promise((resolve) => {
      const resume = (): void => {
        this.#paused.delete(resume);
        // The time of the next step counts, too.
        this.#parts.slice.mayWork();
        resolve();
      };
      this.#paused.add(resume);
      void this.#parts.slice.next().then(resume);
    });
  }

  #block(): () => void {
    const blocker = {};
    if (!this.#isOver) this.#blockers.add(blocker);
    this.#parts.changed();
    return () => {
      if (this.#blockers.delete(blocker)) this.#parts.changed();
    };
  }
}
