/**
 * The clients: closed loops, each with one pending call. The loop allocates nothing except for the call itself and one
 * async frame per client. Its own cost is measured too (`loopCostNs`), so that it can be told apart.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { Histogram } from './histogram.ts';
import { usageOf } from './usage.ts';

export interface LoadOptions {
  readonly clients: number;
  /** Each call goes to a random group from 0 to groups - 1, as hashed keys do. */
  readonly groups: number;
  readonly warmMs: number;
  readonly measureMs: number;
  /** The processes whose CPU time and writes are counted. */
  readonly pids: readonly number[];
}

export interface LoadResult {
  /** The calls that were answered within the measured time. */
  readonly calls: number;
  /** All calls that were answered, also before and after that time. */
  readonly answered: number;
  readonly elapsedMs: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  readonly cpuMs: number;
  readonly writtenBytes: number;
  readonly errors: number;
  readonly firstError: string;
}

export type Call = (groupIdx: number, client: number) => Promise<unknown>;

/** A client waits after a failed call, so that failing is not the fastest thing to do. */
const AFTER_ERROR_MS = 20;

class Window {
  readonly histogram = new Histogram();
  isOpen = false;
  isOver = false;
  answered = 0;
  errors = 0;
  firstError = '';

  failed(error: unknown): Promise<void> {
    if (this.errors++ === 0) this.firstError = String(error);
    return sleep(AFTER_ERROR_MS);
  }
}

const client = async (call: Call, window: Window, index: number, { groups }: LoadOptions): Promise<void> => {
  while (!window.isOver) {
    const startMs = performance.now();
    try {
      await call(Math.floor(Math.random() * groups), index);
      window.answered++;
      if (window.isOpen) window.histogram.record(performance.now() - startMs);
    } catch (error) {
      await window.failed(error);
    }
  }
};

export const runLoad = async (call: Call, options: LoadOptions): Promise<LoadResult> => {
  const window = new Window();
  const { histogram } = window;
  const running = Array.from({ length: options.clients }, (_, index) => client(call, window, index, options));
  await sleep(options.warmMs);
  const before = usageOf(options.pids);
  window.isOpen = true;
  const startMs = performance.now();
  await sleep(options.measureMs);
  window.isOpen = false;
  const elapsedMs = performance.now() - startMs;
  const after = usageOf(options.pids);
  window.isOver = true;
  await Promise.all(running);
  return {
    calls: histogram.count,
    answered: window.answered,
    elapsedMs,
    p50Ms: histogram.percentileMs(0.5),
    p99Ms: histogram.percentileMs(0.99),
    maxMs: histogram.maxMs,
    cpuMs: after.cpuMs - before.cpuMs,
    writtenBytes: after.writtenBytes - before.writtenBytes,
    errors: window.errors,
    firstError: window.firstError,
  };
};

/** Throws unless a server has executed as much as it has acknowledged. A call that has failed may count or not. */
export const checkExecuted = (
  { answered, errors }: Pick<LoadResult, 'answered' | 'errors'>,
  executed: number,
): void => {
  if (errors === 0 && executed !== answered)
    throw new Error(`${answered} calls were acknowledged, but ${executed} were executed`);
};

/** A load of writes. `executed` asks the server how many it has executed so far. */
export const runWrites = async (
  call: Call,
  executed: () => number | Promise<number>,
  options: LoadOptions,
): Promise<LoadResult> => {
  const before = await executed();
  const result = await runLoad(call, options);
  checkExecuted(result, (await executed()) - before);
  return result;
};

/** The time that a client's loop takes per call if calls are answered at once, ns. */
export const loopCostNs = async (clients: number, calls: number): Promise<number> => {
  const window = new Window();
  window.isOpen = true;
  const answered = Promise.resolve();
  let left = calls;
  const call = (): Promise<void> => {
    if (--left <= 0) window.isOver = true;
    return answered;
  };
  const options = { clients, groups: 1, warmMs: 0, measureMs: 0, pids: [] };
  const startMs = performance.now();
  await Promise.all(Array.from({ length: clients }, (_, index) => client(call, window, index, options)));
  return ((performance.now() - startMs) * 1e6) / window.histogram.count;
};
