/** The worker threads of a node (docs/threads.md). Each group has all its machines on one of them. */

import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { systemClock, type EngineOptions, type Telemetry } from '@gaios/engine/internal';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import { moduleUrl } from './machine-module.ts';
import type { Description, Incarnation, WorkerData } from './messages.ts';
import { ThreadMachine } from './thread-machine.ts';
import { EXIT_MS, Thread } from './thread.ts';

/** The most threads for groups that have ended another one. Further such groups share these threads. */
const APART_MAX = 8;

const ENDED = 'a thread has ended; the machines of its groups are started again';
const BLOCKED =
  'the code of this group blocks its thread, and the other groups of that thread wait; handlerLimitMs ends a thread that an operation or a query blocks';
const HELD =
  'its machines cannot be started again, because their thread is stuck in native code, such as a transaction of a store. If that does not end, kill the process and start it again';
const CTX_LEFT_OUT =
  'an operation is executed without its SMCtx, because only plain data can pass to a thread';

export interface ThreadPoolParts {
  readonly threads: NonNullable<EngineOptions['threads']>;
  readonly dataDir: string | undefined;
  readonly telemetry: Telemetry;
  /** The option `handlerLimitMs`, or 0 while no limit applies. */
  readonly limitMs: () => number;
  /** Starts a worker that runs a `WorkerSide`. */
  readonly startWorker: (data: WorkerData) => Worker;
}

export class ThreadPool {
  readonly #parts: ThreadPoolParts;
  readonly #url: string;
  readonly #count: number;
  /** A thread is started when a group first needs it. */
  readonly #threads = new Map<number, Thread>();
  /** The groups that have ended a thread, with the numbers of the threads on which they run since. */
  readonly #apart = new Map<number, number>();
  /** The threads that were given up before they had exited, with their numbers. */
  readonly #stuck = new Map<Thread, number>();
  #description: Description = { shapes: [], code: undefined };
  readonly #warned = new Set<string>();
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
    const request = {
      incarnation: this.#incarnationOf(0, '', 0),
      smId: 0,
      method: 'describe',
      given: [],
    } as const;
    this.#description = await this.#threadOf(0).call(request);
  }

  /** Lines for the status. */
  get notices(): readonly string[] {
    const held = [...this.#stuck.keys()].flatMap(({ heldGroups }) => [...heldGroups]);
    return [
      ...Array.from(
        this.#apart.keys(),
        (groupIdx) =>
          `group ${groupIdx}: its code has ended a worker thread, so it runs apart from the other groups until this node restarts. The log has the error`,
      ),
      ...held.map((groupIdx) => `group ${groupIdx}: ${HELD}`),
    ];
  }

  machinesFor(groupIdx: number, kind: string, life: number): StateMachine[] {
    const incarnation = this.#incarnationOf(groupIdx, kind, life);
    const thread = (): Thread => this.#threadOf(groupIdx);
    const ctxLeftOut = (): void => this.#warnOnce(CTX_LEFT_OUT);
    return this.#description.shapes.map(
      (shape) => new ThreadMachine({ incarnation, shape, thread, ctxLeftOut }),
    );
  }

  /** Ends all workers. Nothing can interrupt native code, so this waits for it. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const all = new Map(this.#stuck);
    for (const [number, thread] of this.#threads) all.set(thread, number);
    await Promise.all([...all].map(([thread, number]) => this.#end(number, thread)));
  }

  async #end(number: number, thread: Thread): Promise<void> {
    const detail =
      'the node cannot close until a thread has returned from native code, such as that of a store; if it never does, kill the process';
    const warn = (): void => this.#parts.telemetry.log('warn', detail, { thread: number });
    const timer = systemClock.setTimer(EXIT_MS, warn);
    await thread.close().finally(() => timer.cancel());
  }

  #incarnationOf(groupIdx: number, kind: string, life: number): Incarnation {
    const { dataDir } = this.#parts;
    const directory = dataDir === undefined ? '' : join(resolve(dataDir), 'machines', `${groupIdx}-${life}`);
    return { groupIdx, kind, life, directory };
  }

  #threadOf(groupIdx: number): Thread {
    if (this.#isClosed) throw new GaiosError('CLOSED');
    for (const thread of this.#stuck.keys()) {
      if (thread.heldGroups.has(groupIdx)) throw new GaiosError('UNAVAILABLE', `group ${groupIdx}: ${HELD}`);
      if (thread.heldGroups.size === 0) this.#stuck.delete(thread);
    }
    const number = this.#apart.get(groupIdx) ?? groupIdx % this.#count;
    const running = this.#threads.get(number);
    if (running?.hasEnded === false) return running;
    const thread = this.#start(number);
    this.#threads.set(number, thread);
    return thread;
  }

  #start(number: number): Thread {
    const { threads, telemetry, limitMs, startWorker } = this.#parts;
    const { code } = this.#description;
    const data = { url: this.#url, options: threads.options, code, hasLimit: limitMs() > 0 };
    const thread = new Thread({
      start: ({ cells }, { memory }) => startWorker({ activity: cells, answers: memory, ...data }),
      isApart: number >= this.#count,
      limitMs,
      blocked: (groupIdx) => telemetry.log('warn', BLOCKED, { thread: number, groupIdx }),
    });
    thread.onEnd.add((error) => {
      const groupIdx = thread.end?.culprit;
      if (thread.heldGroups.size > 0) this.#stuck.set(thread, number);
      if (groupIdx !== undefined && !this.#apart.has(groupIdx))
        this.#apart.set(groupIdx, this.#count + (this.#apart.size % APART_MAX));
      telemetry.log('error', ENDED, { thread: number, groupIdx, error });
    });
    return thread;
  }

  #warnOnce(message: string): void {
    if (!this.#warned.has(message)) this.#parts.telemetry.log('warn', message, {});
    this.#warned.add(message);
  }
}
