/**
 * Runs the calls of a key function that arrive together under one time limit. Each limit starts a thread, which
 * takes longer than most calls. The busier a node is, the more calls share that cost.
 */

import type { Clock } from '@gaios/sm-base';

/** No further call begins after this time, so that each has nearly all of the limit, ms. */
const BATCH_MS = 10;

interface Job {
  readonly body: () => unknown;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** Runs `body` under the time limit. @throws if it was stopped */
type Limit = (body: () => void) => void;

export class LimitedBatches {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'defer'>;
  readonly #waiting = new Map<string, Job[]>();

  constructor(clock: Pick<Clock, 'monotonicMs' | 'defer'>) {
    this.#clock = clock;
  }

  /** `key` names the function. The batch is closed at the end of this turn of the event loop. */
  add<T>(key: string, body: () => T, limit: Limit): Promise<Awaited<T>> {
    if (!this.#waiting.has(key)) {
      this.#waiting.set(key, []);
      this.#clock.defer(() => this.#run(key, limit));
    }
    return new Promise((resolve, reject) => this.#waiting.get(key)!.push({ body, resolve, reject } as Job));
  }

  #run(key: string, limit: Limit): void {
    const jobs = this.#waiting.get(key)!;
    this.#waiting.delete(key);
    let next = 0;
    // The limit can stop this at any point, so `next` is its only state.
    const runSome = (): void => {
      const endMs = this.#clock.monotonicMs() + BATCH_MS;
      for (let job = jobs[next]; job !== undefined; job = jobs[next]) {
        try {
          job.resolve(job.body());
        } catch (error) {
          job.reject(error);
        }
        next++;
        if (this.#clock.monotonicMs() >= endMs) return;
      }
    };
    while (next < jobs.length) {
      try {
        limit(runSome);
      } catch (stopped) {
        jobs[next++]?.reject(stopped);
      }
    }
  }
}
