/**
 * Estimates how many bytes each range of a group's log has, so that the log can be limited by size. Nothing is stored
 * on disk. The instances that this process executes are counted as they pass. Older log is read backwards when its size
 * matters.
 */

import { decodeBatch, type LogRecord } from '@gaios/sm-base';

/**
 * A point in the log. `bytes` is the size of the log up to and including this instance, counted from an arbitrary
 * origin.
 */
interface Mark {
  instanceId: number;
  bytes: number;
}

/** Older log is read in pages of about this size, and of at most so many instances. */
const PAGE_BYTES = 4 * 1024 * 1024;
const PAGE_INSTANCES = 2_000;

type Read = (range: { from: number; to: number; bytesMax: number }) => Promise<readonly LogRecord[]>;

/**
 * Returns the time at which an instance was proposed. A no-op has no time, so it gets the time of the next value up to
 * `upTo`, or Infinity if there is none. For a deleted instance, the result is 0.
 */
export const timeFrom = async (log: { read: Read }, instanceId: number, upTo: number): Promise<number> => {
  for (let at = instanceId; at <= upTo; at++) {
    const [record] = await log.read({ from: at, to: at, bytesMax: 0 });
    if (record === undefined) return 0;
    const { timeMs } = decodeBatch(record.value);
    if (timeMs > 0) return timeMs;
  }
  return Infinity;
};

export class LogSizes {
  readonly #grainBytes: number;
  /** The known points, in ascending order. All instances between two marks are assumed to be equally large. */
  readonly #marks: [Mark, ...Mark[]];
  #pageInstances = 1;

  /** Marks are about `grainBytes` apart. The log up to `start` is not measured yet. */
  constructor(grainBytes: number, start: Mark) {
    this.#grainBytes = grainBytes;
    this.#marks = [start];
  }

  /** The log up to this instance is not measured. */
  get unmeasuredUpTo(): number {
    return this.#marks[0].instanceId;
  }

  executed(instanceId: number, bytes: number): void {
    const last = this.#marks.at(-1) ?? this.#marks[0];
    const before = this.#marks.at(-2);
    if (instanceId <= last.instanceId) return;
    if (before === undefined || bytes - before.bytes > this.#grainBytes) {
      this.#marks.push({ instanceId, bytes });
      return;
    }
    last.instanceId = instanceId;
    last.bytes = bytes;
  }

  truncated(minChosen: number): void {
    const kept = this.#marks.findLastIndex(({ instanceId }) => instanceId < minChosen);
    if (kept > 0) this.#marks.splice(0, kept);
  }

  /**
   * Returns the first instance from which the log up to `upTo` has at most `bytesMax` bytes. Returns undefined if all
   * the measured log up to `upTo` fits within that size.
   */
  firstWithin(upTo: number, bytesMax: number): number | undefined {
    if (bytesMax === 0) return upTo + 1;
    if (upTo <= this.unmeasuredUpTo) return undefined;
    const bytes = this.#interpolate('instanceId', upTo, 'bytes') - bytesMax;
    if (bytes < this.#marks[0].bytes) return undefined;
    return Math.ceil(this.#interpolate('bytes', bytes, 'instanceId')) + 1;
  }

  /**
   * Extends the measured range backwards by reading one page of older log, but nothing below `floor`. Rejects as `read`
   * does.
   */
  async measure(read: Read, floor: number): Promise<void> {
    const [first] = this.#marks;
    const to = first.instanceId;
    const from = Math.max(floor, to + 1 - this.#pageInstances);
    const records = await read({ from, to, bytesMax: PAGE_BYTES });
    if (this.#marks[0] !== first) return;
    // If the page did not reach `to`, try a smaller range next time. The measured range grows backwards, so the page's
    // end is needed first.
    if (records.length > 0 && records.at(-1)?.instanceId !== to) {
      this.#pageInstances = Math.ceil((to + 1 - from) / 4);
      return;
    }
    const bytes = records.reduce((sum, { value }) => sum + value.length, 0);
    this.#marks.unshift({ instanceId: from - 1, bytes: first.bytes - bytes });
    const fitting = Math.floor((PAGE_BYTES * (to + 1 - from)) / Math.max(1, bytes));
    this.#pageInstances = Math.max(1, Math.min(fitting, PAGE_INSTANCES));
  }

  #interpolate(given: keyof Mark, at: number, wanted: keyof Mark): number {
    const index = this.#marks.findLastIndex((mark) => mark[given] <= at);
    const low = this.#marks[index] ?? this.#marks[0];
    const high = this.#marks[index + 1];
    if (high === undefined) return low[wanted];
    return low[wanted] + ((high[wanted] - low[wanted]) * (at - low[given])) / (high[given] - low[given]);
  }
}
