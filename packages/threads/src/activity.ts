/**
 * What a worker is doing, in memory that it shares with the main thread. So the main thread can tell whom to blame even if the
 * worker loops for ever, or has run out of memory.
 */

export interface Work {
  /** Undefined: the code belongs to no call, such as a timer that the module has set. */
  readonly groupIdx: number | undefined;
  /** How many times `handlerLimitMs` it may take. 0: any time, as for loading the module, a store or a checkpoint. */
  readonly limits: number;
}

/**
 * A batch may take one limit for each of its operations, but no more than this many. Otherwise an endless loop in a batch of a
 * thousand would block its thread for a thousand limits.
 */
export const BATCH_LIMITS_MAX = 8;

const [GROUP, LIMITS, LAST_CALL, IS_EXITING, CELLS] = [0, 1, 2, 3, 4];

export class Activity {
  readonly cells: Int32Array;

  constructor(
    cells: Int32Array = new Int32Array(new SharedArrayBuffer(CELLS * Int32Array.BYTES_PER_ELEMENT)),
  ) {
    this.cells = cells;
  }

  /** The work that was begun or continued last. */
  get work(): Work {
    const group = Atomics.load(this.cells, GROUP);
    return { groupIdx: group === 0 ? undefined : group - 1, limits: Atomics.load(this.cells, LIMITS) };
  }

  set work({ groupIdx = -1, limits }: Work) {
    Atomics.store(this.cells, GROUP, groupIdx + 1);
    Atomics.store(this.cells, LIMITS, limits);
  }

  /** Whether the worker has begun to exit by itself. */
  get isExiting(): boolean {
    return Atomics.load(this.cells, IS_EXITING) === 1;
  }

  exit(): void {
    Atomics.store(this.cells, IS_EXITING, 1);
  }

  /** The worker begins the call with this id. It takes its calls in order. */
  begin(callId: number): void {
    Atomics.store(this.cells, LAST_CALL, callId);
  }

  /** The cell has only the lower 32 bits of an id, so this compares by the difference. */
  hasBegun(callId: number): boolean {
    return ((callId - Atomics.load(this.cells, LAST_CALL)) | 0) <= 0;
  }
}
