/** The worker threads of a node (docs/threads.md). Each group has all its machines on one of them. */

import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import { systemClock } from '../adapters/system-ports.ts';
import type { EngineOptions } from '../api/engine-options.ts';
import type { Telemetry } from '../api/telemetry.ts';
import { moduleUrl } from './machine-module.ts';
import type { Place, Shape } from './messages.ts';
import { ThreadMachine } from './thread-machine.ts';
import { Thread } from './thread.ts';

/** A worker that runs JavaScript ends well within this time. */
const SLOW_END_MS = 5000;

export interface ThreadPoolParts {
  readonly threads: NonNullable<EngineOptions['threads']>;
  readonly dataDir: string | undefined;
  readonly telemetry: Telemetry;
  /** Starts a worker that runs a `WorkerSide` for the module at this URL. */
  readonly startWorker: (url: string) => Worker;
}

export class ThreadPool {
  readonly #parts: ThreadPoolParts;
  readonly #url: string;
  readonly #count: number;
  /** A thread is started when a group first needs it. */
  readonly #threads = new Map<number, Thread>();
  #shapes: readonly Shape[] = [];
  #hasWarned = false;
  #isClosed = false;

  constructor(parts: ThreadPoolParts) {
    this.#parts = parts;
    this.#url = moduleUrl(parts.threads.module);
    this.#count = parts.threads.count ?? availableParallelism();
  }

  /**
   * Makes the machines of group 0, which every node runs, and learns from them what those of all groups are like. Rejects
   * with INVALID_OPTIONS, or with what the module or a constructor throws.
   */
  async start(): Promise<void> {
    const request = { place: this.#placeOf(0, 0), smId: 0, method: 'describe', given: [] } as const;
    this.#shapes = await this.#threadOf(0).call(request);
  }

  machinesFor(groupIdx: number, life: number): StateMachine[] {
    const place = this.#placeOf(groupIdx, life);
    const thread = (): Thread => this.#threadOf(groupIdx);
    const ctxLeftOut = (): void => this.#warnOfCtx();
    return this.#shapes.map((shape) => new ThreadMachine({ place, shape, thread, ctxLeftOut }));
  }

  /** Ends all workers. Nothing can interrupt native code, so this waits for it. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#threads].map(([number, thread]) => this.#end(number, thread)));
  }

  async #end(number: number, thread: Thread): Promise<void> {
    const detail =
      'the node cannot close until a thread has returned from native code, such as that of a store; if it never does, kill the process';
    const warn = (): void => this.#parts.telemetry.log('warn', detail, { thread: number });
    const timer = systemClock.setTimer(SLOW_END_MS, warn);
    await thread.close().finally(() => timer.cancel());
  }

  #placeOf(groupIdx: number, life: number): Place {
    const { dataDir } = this.#parts;
    const directory = dataDir === undefined ? '' : join(resolve(dataDir), 'machines', `${groupIdx}-${life}`);
    return { groupIdx, life, directory };
  }

  #threadOf(groupIdx: number): Thread {
    if (this.#isClosed) throw new GaiosError('CLOSED');
    const number = groupIdx % this.#count;
    const running = this.#threads.get(number);
    if (running?.hasEnded === false) return running;
    const thread = new Thread(this.#parts.startWorker(this.#url));
    const detail = 'a thread has ended; the machines of its groups are started again';
    thread.onEnd.add((error) => this.#parts.telemetry.log('error', detail, { thread: number, error }));
    this.#threads.set(number, thread);
    return thread;
  }

  #warnOfCtx(): void {
    const detail = 'an operation is executed without its SMCtx, because only plain data can pass to a thread';
    if (!this.#hasWarned) this.#parts.telemetry.log('warn', detail, {});
    this.#hasWarned = true;
  }
}
