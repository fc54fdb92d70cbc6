/**
 * Paces one long job of a group's state machines: making a checkpoint, computing a hash or loading a state. The
 * machines do such a job in small steps (sm-base slices.ts). The steps share the node's time slice with the operations
 * of all groups.
 */

import { GaiosError, type Slices } from '@gaios/sm-base';
import type { TimeSlice } from '../util/time-slice.ts';

export interface SlicedWorkParts {
  readonly slice: TimeSlice;
  /** `executeSliceCount` limits the steps in one time slice, as it limits the operations. */
  readonly limits: { readonly executeSliceCount: number };
  /** Called after each step. */
  readonly progressed: () => void;
  /** Called when a machine blocks or unblocks the group, and when the work ends. */
  readonly changed: () => void;
}

/**
 * The work pauses after at most this many steps. So it also pauses under a simulated clock, and at the same steps in
 * every run.
 */
const STEPS_MAX = 16;
/** This many first steps run even if the time slice is used up, so that a small snapshot never blocks its group. */
const STEPS_UNTIMED = 8;

export class SlicedWork {
  /** How many steps all machines together have made so far. */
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

  /** Returns the `pause` and `hold` functions that a machine uses during this work. Each machine needs its own pair. */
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

  /** Ends the work, and unblocks the group. A machine that is still working gets the error ABORTED at its next step. */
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
        // Start the new time slice now, so that the time of the next step counts against it.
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
