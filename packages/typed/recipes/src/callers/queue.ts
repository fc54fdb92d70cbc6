/** A queue of jobs, each of which is delivered until a worker finishes it (docs/typed/recipes.md). */

import type { HandleOptions, MachineCallOptions } from '@gaios/handles/internal';
import type { WatchedEvent, WatchOptions } from '@gaios/machine/caller';
import type { Delivery, QueueMachine, StoredJob } from '../machines/queue-machine.ts';
import type { JobSettings, JobStatus, QueueLimits } from '../machines/queue-state.ts';
import type { QueueEvent } from '../machines/replay/queue-machine.ts';
import { QUEUE_SM_ID } from '../shared/ids.ts';
import type { Caller } from './link/caller.ts';
import { inSteps, unlessFull } from './link/errors.ts';
import { linkTo, type Link } from './link/link.ts';
import { CALL, checked, checkText, COMMAND, pageCall, type PageOptions } from './link/options.ts';
import type { WaitOptions } from './link/wait.ts';
import { mapEvents } from './link/events.ts';
import { Takes } from './takes.ts';
import { VISIBILITY_DEFAULT_MS, work, type RunningJob, type WorkOptions } from './work.ts';

interface Delay {
  /** How long until the job can be taken, ms. Default 0. */
  readonly delayMs?: number | undefined;
}

export interface AddOptions extends JobSettings, Delay, MachineCallOptions {}

export interface NewJob<Body> extends JobSettings, Delay {
  readonly body: Body;
}

export interface RepeatOptions extends JobSettings, MachineCallOptions {
  /** Such as `Europe/Warsaw`. Default: UTC. */
  readonly timeZone?: string | undefined;
}

export interface JobSchedule<Body> {
  readonly name: string;
  readonly cron: string;
  readonly timeZone: string;
  readonly body: Body;
  /** When it adds its next job, in ms since 1970. */
  readonly nextMs: number | undefined;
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
  /** Gives the job back, to be delivered again after `delayMs`, or else after its backoff. */
  fail(options?: Delay & MachineCallOptions): Promise<boolean>;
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

export interface QueuePage {
  readonly queues: readonly (Omit<QueueCounts, 'cursor'> & {
    readonly name: string;
    readonly waiters: number;
  })[];
  readonly hasMore: boolean;
}

export interface QueueUsage {
  readonly jobs: number;
  readonly bytes: number;
  readonly waiters: number;
  readonly leases: number;
  readonly limits: Readonly<QueueLimits>;
}

/** The settings that only the command `addAll` takes. */
const OF_ADD_ALL = ['priority', 'deduplicationId', 'backoffMs', 'backoffMaxMs'] as const;

/** Lists the queues of a group, and manages their limits. */
export class Queues {
  readonly #link: Link<QueueMachine>;

  constructor(caller: Caller, where?: HandleOptions) {
    this.#link = linkTo(caller, QUEUE_SM_ID, where);
  }

  /** One page of the queues that have jobs, schedules or waiting workers, in order of their names. */
  async list(prefix = '', options: PageOptions = {}): Promise<QueuePage> {
    return this.#link.machine.list(...pageCall(prefix, options));
  }

  /** What all queues of this group use, and may use. */
  async usage(options?: MachineCallOptions): Promise<QueueUsage> {
    const { cursor: _, ...usage } = await this.#link.machine.usage(options);
    return usage;
  }

  /** Changes the limits that you name, for the whole group. The cluster stores them. */
  setLimits(limits: Partial<QueueLimits>, options?: MachineCallOptions): Promise<void> {
    return this.#link.machine.configure(limits, options);
  }
}

export class Queue<Body = unknown> {
  readonly #link: Link<QueueMachine>;
  readonly #name: string;
  readonly #takes: Takes;

  constructor(caller: Caller, name: string, where?: HandleOptions) {
    checkText('the name of a queue', name);
    this.#link = linkTo(caller, QUEUE_SM_ID, where);
    this.#name = name;
    this.#takes = new Takes(this.#link, name);
  }

  // Producers

  /** Resolves with the id of the new job. For a duplicate, it resolves with the id of the existing job. */
  async add(body: Body, options: AddOptions = {}): Promise<number> {
    const { timeoutMs, signal, idempotencyKey, ...settings } = checked(
      options,
      'delayMs',
      'attemptsMax',
      ...OF_ADD_ALL,
      ...COMMAND,
    );
    const { delayMs, attemptsMax } = settings;
    const [queue, call] = [this.#name, { timeoutMs, signal, idempotencyKey }];
    if (OF_ADD_ALL.every((name) => settings[name] === undefined))
      return unlessFull(await this.#link.machine.add({ queue, body, delayMs, attemptsMax }, call));
    const adding = this.#link.machine.addAll({ queue, jobs: [{ body, ...settings }] }, call);
    return unlessFull(await adding)[0] as number;
  }

  /** Adds all of the jobs or none: up to 1,000, and 1 MiB in total. Resolves with their ids. */
  async addAll(jobs: readonly NewJob<Body>[], options?: MachineCallOptions): Promise<readonly number[]> {
    return unlessFull(await this.#link.machine.addAll({ queue: this.#name, jobs }, options));
  }

  /** Adds a job whenever the cron pattern matches. Replaces the schedule with this name. Resolves with the first time. */
  async repeat(
    name: string,
    cron: string,
    body: Body,
    options: RepeatOptions = {},
  ): Promise<number | undefined> {
    const { timeoutMs, signal, idempotencyKey, ...settings } = checked(
      options,
      'timeZone',
      'attemptsMax',
      ...OF_ADD_ALL,
      ...COMMAND,
    );
    const schedule = { queue: this.#name, name, cron, body, ...settings };
    const repeating = this.#link.machine.repeat(schedule, { timeoutMs, signal, idempotencyKey });
    return unlessFull(await repeating);
  }

  /** Resolves with false if there is no schedule with this name. The jobs that it has added stay. */
  stopRepeating(name: string, options?: MachineCallOptions): Promise<boolean> {
    return this.#link.machine.stopRepeating({ queue: this.#name, name }, options);
  }

  // Workers

  /**
   * Calls the handler for each job. The job is finished when the handler returns, and fails if it throws. Resolves when
   * `signal` has aborted or the client has closed, and the running handlers have ended.
   */
  work(handler: (job: RunningJob<Body>) => unknown, options: WorkOptions = {}): Promise<void> {
    return work({ link: this.#link, queue: this.#name, takes: this.#takes, handler }, options);
  }

  /** Waits for the next job that is ready. */
  async take(options: TakeOptions = {}): Promise<Job<Body>> {
    const { visibilityMs = VISIBILITY_DEFAULT_MS } = checked(options, 'visibilityMs', ...CALL);
    return this.#link.wait(options, async (wait) =>
      this.#jobOf(await this.#takes.forAWhile(wait, visibilityMs), visibilityMs),
    );
  }

  // Operators

  /** The number of jobs with each status. */
  counts(options?: MachineCallOptions): Promise<QueueCounts> {
    return this.#link.machine.counts({ queue: this.#name }, options);
  }

  /** The first jobs with a status; by default and at most 1,000, and fewer if they are large. */
  async jobs(
    status: JobStatus,
    options: Omit<PageOptions, 'after'> = {},
  ): Promise<readonly StoredJob<Body>[]> {
    const { limit, ...call } = checked(options, 'limit', ...CALL);
    const listing = this.#link.machine.jobs({ queue: this.#name, status, limit }, call);
    return listing as Promise<StoredJob<Body>[]>;
  }

  /** The schedules that `repeat` has made, in order of their names. */
  async schedules(options?: MachineCallOptions): Promise<readonly JobSchedule<Body>[]> {
    const all: JobSchedule<Body>[] = [];
    for (;;) {
      const listing = this.#link.machine.schedules({ queue: this.#name, after: all.at(-1)?.name }, options);
      const { schedules, hasMore } = await listing;
      all.push(...(schedules as JobSchedule<Body>[]));
      if (!hasMore) return all;
    }
  }

  /** The oldest jobs that have used up their attempts; 100 at most. */
  deadLetters(options?: MachineCallOptions): Promise<readonly StoredJob<Body>[]> {
    return this.#link.machine.deadLetters({ queue: this.#name }, options) as Promise<StoredJob<Body>[]>;
  }

  /** Gives a dead letter its attempts again. Resolves with false if there is none with this id. */
  revive(id: number, options?: MachineCallOptions): Promise<boolean> {
    return this.#link.machine.revive({ queue: this.#name, id }, options);
  }

  /** Deletes a dead letter. Resolves with false if there is none with this id. */
  discard(id: number, options?: MachineCallOptions): Promise<boolean> {
    return this.#link.machine.discard({ queue: this.#name, id }, options);
  }

  /** Deletes a job, whatever its status. Resolves with false if there is none with this id. */
  cancel(id: number, options?: MachineCallOptions): Promise<boolean> {
    return this.#link.machine.cancel({ queue: this.#name, id }, options);
  }

  /** Deletes all jobs that are not taken, or those with one status, 1,000 in each command. Resolves with their number. */
  async purge(
    options: MachineCallOptions & { readonly status?: Exclude<JobStatus, 'taken'> | undefined } = {},
  ): Promise<number> {
    const { status, ...call } = checked(options, 'status', ...CALL);
    let upToId: number | undefined;
    return inSteps(async () => {
      const page = await this.#link.machine.purge({ queue: this.#name, status, upToId }, call);
      upToId = page.upToId;
      return page;
    });
  }

  /** What becomes of each job. */
  watch(options: WatchOptions = {}): AsyncIterableIterator<WatchedEvent<QueueEvent>> {
    const argument = { queue: this.#name };
    const changes = this.#link.machine.watch('changes', { argument, ...checked(options, 'after', 'signal') });
    return mapEvents(changes, ({ queue, id, type }) => ({ queue, id, type }));
  }

  /** A job that is still open when the client closes fails at once, since nobody can finish it any more. */
  #jobOf({ id, body, attempt, receipt }: Delivery, visibilityMs: number): Job<Body> {
    const { machine, cleanup } = this.#link;
    const of = { queue: this.#name, receipt };
    const giveBack = (): void => void cleanup.owe((options) => machine.fail(of, options), visibilityMs);
    const ended = (wasOpen: boolean): boolean => {
      cleanup.notAtClose(giveBack);
      return wasOpen;
    };
    cleanup.atClose(giveBack, visibilityMs);
    return {
      id,
      body: body as Body,
      attempt,
      finish: (options) => machine.finish(of, options).then(ended),
      fail: async (options = {}) => {
        const { delayMs, ...call } = checked(options, 'delayMs', ...COMMAND);
        return ended(await machine.fail({ ...of, delayMs }, call));
      },
      extend: async (forMs, options) => {
        const isOpen = await machine.extend({ ...of, visibilityMs: forMs }, options);
        if (isOpen) cleanup.atClose(giveBack, forMs);
        return isOpen;
      },
    };
  }
}
