/** A queue of jobs, each of which is delivered until a worker finishes it (docs/recipes.md). */

import type {
  Handle,
  HandleOptions,
  MachineCallOptions,
  WatchedEvent,
  WatchOptions,
} from '@gaios/machine/caller';
import type { QueueEvent, QueueMachine, StoredJob } from '../machines/queue-machine.ts';
import { QUEUE_SM_ID } from '../shared/ids.ts';
import { isOutage, orUndo, unlessFull, waiting, type Caller, type WaitOptions } from './caller.ts';
import { filtered } from './filtered.ts';
import { CALL, checked, checkText } from './options.ts';
import { Wakeups } from './wakeups.ts';

export interface AddOptions extends MachineCallOptions {
  /** How long until the job can be taken, ms. Default 0. */
  readonly delayMs?: number | undefined;
  /** After this many attempts have failed or timed out, the job is a dead letter. Default 5. */
  readonly attemptsMax?: number | undefined;
}

export interface TakeOptions extends WaitOptions {
  /** How long you have for the job, ms. Then it is delivered again. Default 30,000. */
  readonly visibilityMs?: number | undefined;
}

/** One attempt at a job. Its methods resolve with false if the attempt is over, so that another worker may have it. */
export interface Job<Body> {
  readonly id: number;
  readonly body: Body;
  /** From 1. */
  readonly attempt: number;
  finish(options?: MachineCallOptions): Promise<boolean>;
  /** Gives the job back, to be delivered again after `delayMs`. */
  fail(options?: Omit<AddOptions, 'attemptsMax'>): Promise<boolean>;
  /** Gives you this much time from now. */
  extend(visibilityMs: number, options?: MachineCallOptions): Promise<boolean>;
}

export interface QueueCounts {
  readonly delayed: number;
  readonly ready: number;
  readonly taken: number;
  readonly dead: number;
  /** For `watch`. */
  readonly cursor: string;
}

const VISIBILITY_DEFAULT_MS = 30_000;

export class Queue<Body = unknown> {
  readonly #machine: Handle<QueueMachine>;
  readonly #caller: Caller;
  readonly #name: string;
  readonly #wakeups: Wakeups<QueueEvent>;

  constructor(caller: Caller, name: string, where?: HandleOptions) {
    checkText('the name of a queue', name);
    this.#machine = caller.machine<QueueMachine>(QUEUE_SM_ID, where);
    this.#caller = caller;
    this.#name = name;
    this.#wakeups = new Wakeups(this.#machine, caller.timing.clock, ({ queue, type }) =>
      type === 'ready' ? queue : undefined,
    );
  }

  /** Resolves with the job's id. */
  async add(body: Body, options: AddOptions = {}): Promise<number> {
    const { delayMs, attemptsMax, ...call } = checked(options, 'delayMs', 'attemptsMax', ...CALL);
    return unlessFull(await this.#machine.add({ queue: this.#name, body, delayMs, attemptsMax }, call));
  }

  /** Waits for the oldest job that is ready. */
  async take(options: TakeOptions = {}): Promise<Job<Body>> {
    const { visibilityMs = VISIBILITY_DEFAULT_MS } = checked(options, 'visibilityMs', ...CALL);
    return waiting(this.#caller.timing, options, async (signal) => {
      const attempt = (): Promise<Job<Body> | undefined> => this.#takeNow(visibilityMs, signal);
      // A queue that has work needs no watcher.
      const job = await attempt().catch((error: unknown) =>
        isOutage(error) ? undefined : Promise.reject(error),
      );
      return job ?? this.#wakeups.until(this.#name, signal, Infinity, attempt);
    });
  }

  counts(options?: MachineCallOptions): Promise<QueueCounts> {
    return this.#machine.counts({ queue: this.#name }, options);
  }

  /** The oldest jobs that have used up their attempts; 100 at most. */
  deadLetters(options?: MachineCallOptions): Promise<readonly StoredJob<Body>[]> {
    return this.#machine.deadLetters({ queue: this.#name }, options) as Promise<StoredJob<Body>[]>;
  }

  /** Gives a dead letter its attempts again. Resolves with false if there is none with this id. */
  revive(id: number, options?: MachineCallOptions): Promise<boolean> {
    return this.#machine.revive({ queue: this.#name, id }, options);
  }

  /** Deletes a dead letter. Resolves with false if there is none with this id. */
  discard(id: number, options?: MachineCallOptions): Promise<boolean> {
    return this.#machine.discard({ queue: this.#name, id }, options);
  }

  /** What becomes of each job. */
  watch(options?: WatchOptions): AsyncIterableIterator<WatchedEvent<QueueEvent>> {
    return filtered(this.#machine.watch(options), ({ queue }) => queue === this.#name);
  }

  async #takeNow(visibilityMs: number, signal: AbortSignal): Promise<Job<Body> | undefined> {
    const machine = this.#machine;
    const queue = this.#name;
    const taken = await orUndo(
      machine.take({ queue, visibilityMs }),
      signal,
      (late) => late && machine.putBack({ queue, receipt: late.receipt }),
    );
    if (taken === undefined) return undefined;
    const attempt = { queue, receipt: taken.receipt };
    return {
      id: taken.id,
      body: taken.body as Body,
      attempt: taken.attempt,
      finish: (options) => machine.finish(attempt, options),
      fail: async (options = {}) => {
        const { delayMs, ...call } = checked(options, 'delayMs', ...CALL);
        return machine.fail({ ...attempt, delayMs }, call);
      },
      extend: (forMs, options) => machine.extend({ ...attempt, visibilityMs: forMs }, options),
    };
  }
}
