/** The state of the queues' machine, and the lists in which a job can be. */

import type { Backoff } from '../shared/backoff.ts';
import { LEASES_DEFAULT, type Lease } from './leasing-machine.ts';
import { MIB, type Usage } from './parts/limits.ts';
import { append, emptyList, itemsOf, unlink, UNLINKED, type Linked, type List } from './parts/linked-list.ts';
import type { Owned } from './parts/owners.ts';
import { pack, type Packed } from './parts/packed.ts';
import type { QueueMachine as QueueMachineV1 } from './replay/queue-machine.ts';

export type JobStatus = 'delayed' | 'ready' | 'taken' | 'dead';

export interface JobSettings extends Backoff {
  /** After this many attempts have failed or timed out, the job is a dead letter. Default 5. */
  readonly attemptsMax?: number | undefined;
  /** From -100 to 100. Jobs with a higher one are taken first. Default 0. */
  readonly priority?: number | undefined;
  /** While a job with this id is delayed, ready or taken, no other is added to the queue. */
  readonly deduplicationId?: string | undefined;
}

export interface Job extends JobSettings, Linked<number> {
  readonly id: number;
  readonly queue: string;
  readonly body: Packed;
  readonly attemptsMax: number;
  status: JobStatus;
  /** How often it was taken. */
  attempt: number;
  /** New for each attempt, so that a worker that is too late cannot end the next one. */
  receipt?: number;
  /** Of the take that has it. A dead job keeps it if its worker has never answered. */
  ticket?: string | undefined;
  /** Why a worker has failed it last. */
  error?: string;
}

/** A worker's request for one job. It waits in its queue until it has one. With a job, it may outlast its lease. */
export interface Take extends Linked<string>, Owned {
  readonly queue: string;
  /** Undefined: the attempt lasts as long as the lease. */
  readonly visibilityMs: number | undefined;
  jobId: number | undefined;
  /** The job is only reserved. The worker has yet to ask for it, and until then the attempt does not count. */
  isOffer: boolean;
}

export interface Schedule {
  readonly cron: string;
  readonly timeZone: string;
  readonly offsets: Packed;
  readonly body: Packed;
  readonly settings: JobSettings;
  nextMs: number | undefined;
}

/** It exists while it has jobs, schedules or waiters. */
export interface Queue {
  readonly usage: Usage;
  readonly delayed: List<number>;
  /** By priority. None of the lists is empty. If there is one while anybody waits, the timer `handOverReady` is due. */
  readonly ready: Map<number, List<number>>;
  readonly taken: List<number>;
  readonly dead: List<number>;
  readonly waiters: List<string>;
  /** The ids of jobs by their `deduplicationId`. */
  unique?: Map<string, number>;
  /** Dead letters that came back while another job had their `deduplicationId`. They get it next. */
  twins?: Map<string, Set<number>>;
  schedules?: Map<string, Schedule>;
}

export interface QueueLimits {
  /** The number of jobs and schedules in all queues of the group. Default 250,000. */
  jobsMax: number;
  /** Their size. Default 160 MiB. */
  bytesMax: number;
  /** The number in each queue. It is lower, so that one queue cannot use up the room of all. Default 200,000. */
  queueJobsMax: number;
  /** Their size in each queue. Default 128 MiB. */
  queueBytesMax: number;
  /** The number of workers that wait for a job. Default 100,000. */
  waitersMax: number;
  /** A client has one lease for each `visibilityMs` of `work`, and one for `take`. Default 100,000. */
  leasesMax: number;
}

export interface QueueState {
  lastId: number;
  lastReceipt: number;
  readonly queues: Map<string, Queue>;
  readonly jobs: Map<number, Job>;
  /** The ids of the jobs that are taken, by receipt. */
  readonly attempts: Map<number, number>;
  /** By ticket. */
  readonly takes: Map<string, Take>;
  waiters: number;
  readonly leases: Map<string, Lease>;
  readonly usage: Usage;
  readonly limits: QueueLimits;
}

export const initialState = (): QueueState => ({
  lastId: 0,
  lastReceipt: 0,
  queues: new Map(),
  jobs: new Map(),
  attempts: new Map(),
  takes: new Map(),
  waiters: 0,
  leases: new Map(),
  usage: { count: 0, bytes: 0 },
  limits: {
    jobsMax: 250_000,
    bytesMax: 160 * MIB,
    queueJobsMax: 200_000,
    queueBytesMax: 128 * MIB,
    waitersMax: 100_000,
    leasesMax: LEASES_DEFAULT,
  },
});

export const bytesOfJob = ({
  queue,
  body,
  deduplicationId = '',
}: Pick<Job, 'queue' | 'body' | 'deduplicationId'>): number =>
  Buffer.byteLength(queue) + body.length + Buffer.byteLength(deduplicationId);

/** Makes the queue if there is none. */
export const queueIn = ({ queues }: QueueState, name: string): Queue => {
  if (!queues.has(name)) {
    const lists = { delayed: emptyList<number>(), taken: emptyList<number>(), dead: emptyList<number>() };
    queues.set(name, { usage: { count: 0, bytes: 0 }, ready: new Map(), waiters: emptyList(), ...lists });
  }
  return queues.get(name) as Queue;
};

export const dropIfEmpty = ({ queues }: QueueState, name: string): void => {
  const queue = queues.get(name) as Queue;
  if (queue.usage.count === 0 && queue.waiters.size === 0) queues.delete(name);
};

/** Puts a job that is in no list at the end of the list for `status`. */
export const enlist = (state: QueueState, job: Job, status: JobStatus): void => {
  const queue = queueIn(state, job.queue);
  const { priority = 0 } = job;
  if (status === 'ready' && !queue.ready.has(priority)) queue.ready.set(priority, emptyList());
  job.status = status;
  append(state.jobs, listOf(queue, job), job.id);
};

export const delist = (state: QueueState, job: Job): void => {
  const queue = state.queues.get(job.queue) as Queue;
  const list = listOf(queue, job);
  unlink(state.jobs, list, job);
  if (job.status === 'ready' && list.size === 0) queue.ready.delete(job.priority ?? 0);
};

const listOf = (queue: Queue, { status, priority = 0 }: Job): List<number> =>
  status === 'ready' ? (queue.ready.get(priority) as List<number>) : queue[status];

/** From now on, no job with the `deduplicationId` of this one is added. */
export const holdDeduplicationId = (state: QueueState, { id, queue: name, deduplicationId }: Job): void => {
  if (deduplicationId === undefined) return;
  const queue = queueIn(state, name);
  const holder = (queue.unique ??= new Map()).get(deduplicationId);
  if (holder === undefined) queue.unique.set(deduplicationId, id);
  else if (holder !== id) {
    const twins = (queue.twins ??= new Map()).get(deduplicationId) ?? new Set<number>();
    queue.twins.set(deduplicationId, twins.add(id));
  }
};

export const freeDeduplicationId = (state: QueueState, { id, queue, deduplicationId }: Job): void => {
  if (deduplicationId === undefined) return;
  const { unique, twins } = queueIn(state, queue);
  const others = twins?.get(deduplicationId);
  if (unique?.get(deduplicationId) === id) {
    const [heir] = others ?? [];
    if (heir === undefined) return void unique.delete(deduplicationId);
    unique.set(deduplicationId, heir);
    others?.delete(heir);
  } else others?.delete(id);
  if (others?.size === 0) twins?.delete(deduplicationId);
};

/** The oldest of those with the highest priority. */
export const firstReady = ({ queues, jobs }: QueueState, name: string): Job | undefined => {
  const ready = queues.get(name)?.ready;
  return ready && jobs.get(ready.get(Math.max(...ready.keys()))?.first ?? 0);
};

/** Ready jobs come in the order in which they would be taken. */
export function* jobsOf(
  { queues, jobs }: QueueState,
  name: string,
  ...statuses: JobStatus[]
): Generator<Job> {
  const queue = queues.get(name);
  if (queue === undefined) return;
  for (const status of statuses) {
    if (status !== 'ready') yield* itemsOf(jobs, queue[status]);
    else
      for (const priority of [...queue.ready.keys()].toSorted((a, b) => b - a))
        yield* itemsOf(jobs, queue.ready.get(priority));
  }
}

export const countsOf = (queue: Queue | undefined): Record<JobStatus, number> => ({
  delayed: queue?.delayed.size ?? 0,
  ready: [...(queue?.ready.values() ?? [])].reduce((sum, { size }) => sum + size, 0),
  taken: queue?.taken.size ?? 0,
  dead: queue?.dead.size ?? 0,
});

export const fromVersion1 = ({ lastId, lastReceipt, queues }: QueueMachineV1['state']): QueueState => {
  const state = { ...initialState(), lastId, lastReceipt };
  for (const [queue, lists] of queues) {
    for (const status of ['delayed', 'ready', 'taken', 'dead'] as const) {
      for (const [key, { id, body, attempt, attemptsMax }] of lists[status]) {
        const job: Job = { id, queue, body: pack(body), attemptsMax, status, attempt, ...UNLINKED };
        state.jobs.set(id, job);
        enlist(state, job, status);
        if (status === 'taken') state.attempts.set((job.receipt = key), id);
        for (const usage of [state.usage, queueIn(state, queue).usage]) {
          usage.count++;
          usage.bytes += bytesOfJob(job);
        }
      }
    }
  }
  return state;
};
