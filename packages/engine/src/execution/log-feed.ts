/**
 * Gives the executor its next value, from memory or from the log. The log is needed after a start, and when memory was
 * too small.
 */

import type { LogRecord } from '@gaios/sm-base';
import { repairableOf } from '../recovery/log-repair.ts';
import type { ByteBudget } from '../util/byte-budget.ts';
import { ExecutionQueue, type QueuedValue } from './execution-queue.ts';

/** The size of a page while the node's budget is used up. */
const SMALL_PAGE_BYTES = 64 * 1024;

export interface LogFeedHost {
  /** What the feeds of all groups may hold. */
  readonly budget?: ByteBudget;
  /** Reads the log, and repairs what is damaged. */
  readonly logRepair: {
    read(range: {
      readonly from: number;
      readonly to: number;
      readonly bytesMax: number;
    }): Promise<readonly LogRecord[]>;
  };
  /** There may be a new value to take. */
  wake(): void;
  /** The log cannot be read. */
  stop(error: unknown): void;
}

export interface LogFeedLimits {
  readonly executeQueueBytes: number;
  readonly executePageBytes: number;
}

export class LogFeed {
  readonly #host: LogFeedHost;
  readonly #limits: LogFeedLimits;
  readonly #queue: ExecutionQueue;
  #fetching = false;
  #restores = 0;
  #stopped = false;

  constructor(host: LogFeedHost, limits: LogFeedLimits, chosenUpTo: number) {
    this.#host = host;
    this.#limits = limits;
    this.#queue = new ExecutionQueue(limits.executeQueueBytes, 0, chosenUpTo, host.budget);
  }

  /** The last instance that is chosen and on this node's disk. */
  get availableUpTo(): number {
    return this.#queue.availableUpTo;
  }

  add(value: QueuedValue): void {
    if (!this.#stopped) this.#queue.add(value);
  }

  /** A restore is about to follow, so the page that is being read is of no use. */
  discardPage(): void {
    this.#restores++;
    this.#fetching = false;
  }

  /** Execution continues behind this instance. A page that is being read belongs to the part that was skipped. */
  restore(executedUpTo: number): void {
    this.discardPage();
    this.#queue.restore(executedUpTo);
  }

  /**
   * Returns undefined if no value is in memory. If the log has the next one, it is being read, and `wake` is called
   * afterwards.
   */
  take(): QueuedValue | undefined {
    const next = this.#queue.take();
    if (next === undefined && !this.#fetching && this.#queue.missing !== undefined)
      void this.#fetch(this.#queue.missing);
    return next;
  }

  stop(): void {
    this.#stopped = true;
    // Gives its share of the budget back.
    while (this.#queue.take() !== undefined);
  }

  async #fetch(missing: { readonly from: number; readonly to: number }): Promise<void> {
    this.#fetching = true;
    const restores = this.#restores;
    try {
      const page = await this.#read(missing);
      if (this.#isOver(restores)) return;
      this.#fetching = false;
      this.#queue.page(page);
      this.#host.wake();
    } catch (error) {
      if (this.#isOver(restores)) return;
      this.#fetching = false;
      // No peer could repair the damaged value yet. The next `take` tries again.
      if (repairableOf(error) === undefined) this.#host.stop(error);
      else this.#host.wake();
    }
  }

  /** The page counts while it is being read, since all groups read at once after a start. */
  async #read(missing: { readonly from: number; readonly to: number }): Promise<readonly LogRecord[]> {
    const { logRepair, budget = { used: 0, isUsedUp: false } } = this.#host;
    const bytesMax = Math.min(this.#limits.executePageBytes, budget.isUsedUp ? SMALL_PAGE_BYTES : Infinity);
    budget.used += bytesMax;
    try {
      return await logRepair.read({ ...missing, bytesMax });
    } finally {
      budget.used -= bytesMax;
    }
  }

  /**
   * Whether the page that was read is of no use any more. If so, wakes the host, because there may be another one to
   * read.
   */
  #isOver(restores: number): boolean {
    if (this.#stopped) return true;
    if (restores === this.#restores) return false;
    this.#host.wake();
    return true;
  }
}
