/** Runs the loops of a soak, and counts how their steps end. */

import { setTimeout as sleep } from 'node:timers/promises';

export interface Tally {
  done: number;
  /** Steps that have failed, by error code. A busy machine may cause some, so they decide nothing. */
  readonly failed: Record<string, number>;
  /** Those of them that may have taken effect. */
  unknown: number;
}

export type Tallies = Record<string, Tally>;

export const merged = (all: readonly Tallies[]): Tallies => {
  const sums: Tallies = {};
  for (const [name, { done, failed, unknown }] of all.flatMap((each) => Object.entries(each))) {
    const sum = (sums[name] ??= { done: 0, failed: {}, unknown: 0 });
    sum.done += done;
    sum.unknown += unknown;
    for (const [code, count] of Object.entries(failed)) sum.failed[code] = (sum.failed[code] ?? 0) + count;
  }
  return sums;
};

const AFTER_FAILURE_MS = 100;

export class Activities {
  readonly tallies: Tallies = {};
  readonly #stop = new AbortController();
  readonly #loops: Promise<void>[] = [];

  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** Repeats `step` in `count` loops, without a pause. */
  repeat(name: string, count: number, step: () => Promise<unknown>): void {
    const loop = async (): Promise<void> => {
      while (!this.signal.aborted) await this.count(name, step).catch(() => sleep(AFTER_FAILURE_MS));
    };
    for (let made = 0; made < count; made++) this.#loops.push(loop());
  }

  async count<T>(name: string, step: () => Promise<T>): Promise<T> {
    try {
      const result = await step();
      this.ended(name);
      return result;
    } catch (error) {
      const { code = String(error), outcome } = error as { code?: string; outcome?: string };
      this.ended(name, code, outcome !== 'not-executed');
      throw error;
    }
  }

  ended(name: string, failure?: string, isUnknown = false): void {
    const tally = (this.tallies[name] ??= { done: 0, failed: {}, unknown: 0 });
    if (failure === undefined) tally.done++;
    else tally.failed[failure] = (tally.failed[failure] ?? 0) + 1;
    if (isUnknown) tally.unknown++;
  }

  /** Lets the steps under way end. */
  async stop(): Promise<Tallies> {
    this.#stop.abort();
    await Promise.all(this.#loops);
    return this.tallies;
  }
}
