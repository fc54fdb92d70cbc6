/**
 * For which group a worker is working, in memory that it shares with the main thread. So the main thread can tell whom to
 * blame even if the worker loops for ever, or has run out of memory.
 */

export interface Work {
  /** Undefined: the code belongs to no call, such as a timer that the module has set. */
  readonly groupIdx: number | undefined;
  /** Whether `handlerLimitMs` applies. Loading the module, a store or a checkpoint may take any time. */
  readonly isLimited: boolean;
}

export class Activity {
  /** The index of the group plus 1, and whether the work is limited. */
  readonly cells: Int32Array;

  constructor(cells: Int32Array = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT))) {
    this.cells = cells;
  }

  /** The work that was begun or continued last. */
  get work(): Work {
    const group = Atomics.load(this.cells, 0);
    return { groupIdx: group === 0 ? undefined : group - 1, isLimited: Atomics.load(this.cells, 1) === 1 };
  }

  set work({ groupIdx = -1, isLimited }: Work) {
    Atomics.store(this.cells, 0, groupIdx + 1);
    Atomics.store(this.cells, 1, Number(isLimited));
  }
}
