/** Runs many seeds on worker processes. Each worker takes another seed when it has finished one. */

import { fork, type ChildProcess } from 'node:child_process';
import type { SimulationReport } from '@gaios/verify/sim/run';
import { Coverage } from './coverage.ts';
import { kindOf, kinds, type Order } from './kinds.ts';
import { SEARCH_WORKER, type WorkerAnswer } from './search-worker.ts';
import { consecutiveSeeds, FairSeeds, type Seeds } from './seeds.ts';
import { Totals } from './totals.ts';

export interface SearchOptions {
  /** The order for the first run. The others differ only in their seeds. */
  readonly first: Order;
  readonly jobs: number;
  /** The search ends when either limit is reached. */
  readonly runs: number;
  readonly minutes: number;
  /** End the search at the first failure. */
  readonly once: boolean;
  readonly failed: (order: Order, message: string) => void;
}

/** Runs make many short-lived objects. A larger young generation saves about 8 % of their time. */
const WORKER_FLAGS = ['--min-semi-space-size=64'];

/** The slowest sound runs take a few minutes. A run that never ends would keep its core for the rest of the search. */
const RUN_MINUTES_MAX = 10;

export class Search {
  readonly totals = new Totals();
  readonly coverage: Coverage;
  readonly #options: SearchOptions;
  readonly #seeds: Seeds;
  readonly #endMs: number;
  #taken = 0;

  constructor(options: SearchOptions) {
    const { first, minutes } = options;
    const isAny = first.workload === 'any';
    this.#options = options;
    this.coverage = new Coverage(isAny ? kinds : [kindOf(first)]);
    // With a number of runs, the same command must take the same seeds on every machine.
    this.#seeds = isAny && minutes < Infinity ? new FairSeeds(first.seed) : consecutiveSeeds(first.seed);
    this.#endMs = Date.now() + minutes * 60_000;
  }

  async run(): Promise<void> {
    await Promise.all(Array.from({ length: this.#options.jobs }, () => this.#work()));
  }

  #take(): Order | undefined {
    const { first, runs, once } = this.#options;
    if (this.#taken >= runs || Date.now() >= this.#endMs || (once && this.totals.failed.length > 0))
      return undefined;
    this.#taken++;
    return { ...first, seed: this.#seeds.take() };
  }

  /** Keeps one worker busy. A worker that dies or hangs is replaced, and its seed counts as failed. */
  async #work(): Promise<void> {
    const execArgv = [...process.execArgv, ...WORKER_FLAGS];
    for (let order = this.#take(); order !== undefined; order = this.#take())
      await this.#feed(fork(process.argv[1] ?? '', [SEARCH_WORKER], { execArgv }), order);
  }

  /** Resolves when the worker has ended. */
  #feed(worker: ChildProcess, first: Order): Promise<void> {
    let order: Order | undefined = first;
    let sentMs = Date.now();
    let overdue: string | undefined;
    const limit = setTimeout(() => {
      overdue = `the run has not ended after ${RUN_MINUTES_MAX} minutes`;
      worker.kill('SIGKILL');
    }, RUN_MINUTES_MAX * 60_000);
    worker.on('message', ({ report, cpuMs }: WorkerAnswer) => {
      this.#ran(order as Order, cpuMs, report);
      [order, sentMs] = [this.#take(), Date.now()];
      limit.refresh();
      if (order === undefined) worker.disconnect();
      else worker.send(order);
    });
    worker.send(first);
    return new Promise((resolve) =>
      worker.once('exit', (code, signal) => {
        clearTimeout(limit);
        if (order !== undefined)
          this.#ran(order, Date.now() - sentMs, overdue ?? `the worker ended with ${signal ?? code}`);
        resolve();
      }),
    );
  }

  /** Records the end of a run. `end` is its report, or a message if the run has ended its worker. */
  #ran(order: Order, cpuMs: number, end: SimulationReport | string): void {
    const report = typeof end === 'string' ? undefined : end;
    this.#seeds.ran(order.seed, cpuMs);
    this.coverage.add(kindOf(order), cpuMs, report);
    if (report === undefined) this.totals.addCrash(order.seed);
    else this.totals.add(report);
    const message = typeof end === 'string' ? end : end.failure?.message;
    if (message !== undefined) this.#options.failed(order, message);
  }
}
