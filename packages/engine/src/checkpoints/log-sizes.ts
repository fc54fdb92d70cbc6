/**
 * Knows roughly how many bytes each stretch of a group's log has, so that it can be kept by size. Nothing is stored:
 * what this process executes is counted on the way, and older log is read, backwards, when its size matters.
 */

import { decodeBatch, type LogRecord } from '@gaios/sm-base';

/** `bytes` counts the log up to and including the instance, from an arbitrary origin. */
interface Mark {
  instanceId: number;
  bytes: number;
}

/** Older log is read in pages of about this size, and of at most so many instances. */
const PAGE_BYTES = 4 * 1024 * 1024;
const PAGE_INSTANCES = 2_000;

type Read = (range: { from: number; to: number; bytesMax: number }) => Promise<readonly LogRecord[]>;

/** The time of an instance. A no-op has none, so it gets that of the next value. What is deleted counts as old. */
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
  /** Ascending. Between two marks, all instances count as equally large. */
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
   * The first instance from which the log up to `upTo` has at most `bytesMax`. Undefined: all that is measured of it is
   * within this bound.
   */
  firstWithin(upTo: number, bytesMax: number): number | undefined {
    if (bytesMax === 0) return upTo + 1;
    if (upTo <= this.unmeasuredUpTo) return undefined;
    const bytes = this.#interpolate('instanceId', upTo, 'bytes') - bytesMax;
    if (bytes < this.#marks[0].bytes) return undefined;
    return Math.ceil(this.#interpolate('bytes', bytes, 'instanceId')) + 1;
  }

  /** Reads one page of the log before what is measured, but nothing below `floor`. Rejects as `read` does. */
  async measure(read: Read, floor: number): Promise<void> {
    const [first] = this.#marks;
    const to = first.instanceId;
    const from = Math.max(floor, to + 1 - this.#pageInstances);
    const records = await read({ from, to, bytesMax: PAGE_BYTES });
    if (this.#marks[0] !== first) return;
    // The page ended early, and its end is needed first.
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
