/**
 * Runs the store's work between commits in steps, so that no commit waits for it. The work is a generator. Each step
 * may name a file that has to be synced before the next one. Normally another thread does that sync; a caller that cannot
 * go on until the work is done syncs on the spot.
 */

import type { SyncedFile } from '../folder/files.ts';
import type { SyncCalls } from '../journal/sync.ts';

/** A file that must be durable before the next step. Undefined: a pause in which others may run. */
export type Step = Pick<SyncedFile, 'onThread' | 'onTheSpot'> | undefined;
export type Work = Generator<Step, void>;

export class Background {
  readonly #calls: Pick<SyncCalls, 'now' | 'later'>;
  readonly #durable: boolean;
  readonly #failed: (error: unknown) => void;
  #work: Work | undefined;
  /** The file that another thread is syncing for the work. */
  #waitsFor: Step;
  /**
   * Stays set if the work is finished on the spot meanwhile. The next work must wait for the end of that sync, which
   * could otherwise take the error of a later write from the descriptor.
   */
  #isSyncing = false;
  /** Set while the work goes on without waiting for commits. */
  #hurried: (() => void) | undefined;

  /** `failed` receives errors of the work or of a sync while nobody waits for it. No work is running then. */
  constructor(calls: Pick<SyncCalls, 'now' | 'later'>, durable: boolean, failed: (error: unknown) => void) {
    this.#calls = calls;
    this.#durable = durable;
    this.#failed = failed;
  }

  get isBusy(): boolean {
    return this.#work !== undefined;
  }

  /** Whether the next step can run now. */
  get isReady(): boolean {
    return this.isBusy && !this.#isSyncing;
  }

  /** Begins a piece of work. Only one can run at a time. */
  begin(work: Work): void {
    this.#work = work;
  }

  /** Throws what the work throws. */
  step(): void {
    let file = this.#next();
    while (file === undefined && this.#hurried !== undefined) file = this.#next();
    if (file === undefined) return;
    this.#waitsFor = file;
    this.#isSyncing = true;
    this.#calls.later(file.onThread, (error) => {
      const isAwaited = this.#waitsFor !== undefined;
      this.#waitsFor = undefined;
      this.#isSyncing = false;
      if (!isAwaited && this.#hurried === undefined) return;
      try {
        if (error && isAwaited) throw error;
        const ended = this.#hurried;
        this.step();
        if (!this.isBusy) ended?.();
      } catch (thrown) {
        this.giveUp();
        this.#failed(thrown);
      }
    });
  }

  /**
   * Lets the present work go on without pauses, since there may be no further commit to drive it. Calls `ended` if it
   * ends later than this call. Throws what the work throws.
   */
  hurry(ended: () => void): void {
    if (!this.isBusy) return;
    this.#hurried = ended;
    if (this.isReady) this.step();
  }

  /** Blocks until all of the work is done. Throws what the work throws. */
  finish(): void {
    try {
      while (this.#work !== undefined) {
        const file = this.#waitsFor ?? this.#next();
        this.#waitsFor = undefined;
        if (file !== undefined) this.#calls.now(file.onTheSpot);
      }
    } finally {
      this.giveUp();
    }
  }

  /** Abandons the work. */
  giveUp(): void {
    this.#work = undefined;
    this.#waitsFor = undefined;
    this.#hurried = undefined;
  }

  #next(): Step {
    const step = this.#work?.next();
    if (step?.done !== false) this.giveUp();
    return this.#durable && step?.done === false ? step.value : undefined;
  }
}
