/** Queues by name. A job is delayed, ready, taken or dead, and leaves only when it is finished or discarded. */

import { asResult, isRejection, reject } from '@gaios/handles/internal';
import { featuresInForce } from '@gaios/machine/internal';
import { markEncodedField } from '@gaios/schemas/internal';
import type { StrictContext } from '@gaios/machine/caller';
import { backoffAfter, WORK_BACKOFF_MS } from '../shared/backoff.ts';
import { QUEUE_SM_ID } from '../shared/ids.ts';
import {
  addressTo,
  canAttach,
  id as clientId,
  leaseOf,
  LeasingMachine,
  toOwnTickets,
  toSend,
  withoutDrafts,
} from './leasing-machine.ts';
import type { Addressed, Ending } from './leasing-machine.ts';
import { nextRunMs, type Offset } from './parts/cron.ts';
import { changeLimits, checkLimit, free, hasRoom, reserve, type Usage } from './parts/limits.ts';
import { append, unlink, UNLINKED } from './parts/linked-list.ts';
import { mayUse, ownedBy, type Called } from './parts/owners.ts';
import { pack, unpack, type Packed } from './parts/packed.ts';
import { PAGE_MAX, pageFields, pageOf, sortedNames } from './parts/pages.ts';
import * as is from './queue-arguments.ts';
import {
  bytesOfJob,
  countsOf,
  delist,
  dropIfEmpty,
  enlist,
  firstReady,
  freeDeduplicationId,
  fromVersion1,
  holdDeduplicationId,
} from './queue-state.ts';
import { initialState, jobsOf, queueIn } from './queue-state.ts';
import type { Job, JobSettings, QueueState, Schedule, Take } from './queue-state.ts';
import { object } from './parts/schemas.ts';
import {
  QueueMachine as QueueMachineV1,
  type QueueEvent,
  type StoredJob as JobOfV1,
} from './replay/queue-machine.ts';

export interface StoredJob<Body = unknown> extends JobOfV1<Body> {
  /** The message of the last error that the handler of `work` threw, cut to 200 characters. */
  readonly error?: string;
}

export interface Delivery {
  readonly id: number;
  readonly body: unknown;
  readonly attempt: number;
  readonly receipt: number;
}

/** The answer to a ticket. Without `job`, the ticket waits. */
export interface Taken {
  readonly revision: number;
  readonly job: Delivery | undefined;
}

/**
 * The event that hands a job to a worker. With a ticket and without `job`, it is only an offer, and the waiter must ask
 * again.
 */
export type HandOver = QueueEvent & Addressed & { readonly job?: Delivery };

const ATTEMPTS_DEFAULT = 5;
const DEAD_LETTERS_MAX = 100;
/** A larger body in an event would crowd out other events. */
const HAND_OVER_BYTES_MAX = 4_096;
/** A job that is handed to a waiter who has died stays away for its visibility time. */
const HAND_OVER_VISIBILITY_MAX_MS = 30_000;
const OFFER_MS = 5_000;

const storedJobOf = ({ id, body, attempt, attemptsMax, error }: Job): StoredJob => ({
  id,
  body: unpack(body),
  attempt,
  attemptsMax,
  ...(error !== undefined && { error }),
});

const deliveryOf = (machine: object, { id, body, attempt, receipt = 0 }: Job): Delivery => ({
  id,
  body: toSend(machine, body),
  attempt,
  receipt,
});

/** An error's message counts in a page, too. */
const bytesInPage = ({ body, error = '' }: Job): number => body.length + 3 * error.length;

const bytesOfSchedule = (queue: string, name: string, { cron, offsets, body, settings }: Schedule): number =>
  bytesOfJob({ queue, body, ...settings }) + Buffer.byteLength(name + cron) + offsets.length;

export class QueueMachine extends LeasingMachine<{ event: HandOver }> {
  static readonly smId: number = QUEUE_SM_ID;
  static readonly smName: string = 'queues';
  static readonly version: number = 2;
  static readonly previous: new () => object = QueueMachineV1;

  static migrate(this: void, old: QueueMachineV1['state']): QueueState {
    return fromVersion1(old);
  }

  state = initialState();

  // Producers

  add = this.command(is.Add, ({ queue, body, delayMs, ...settings }, at) => {
    const job = { queue, body: pack(body), deduplicationId: settings.deduplicationId };
    withoutDrafts(this, () => this.#hasRoom(queue, { count: 1, bytes: bytesOfJob(job) }));
    const id = this.#add(queue, job.body, settings, delayMs, at);
    this.#handOverReady(queue, at);
    return id;
  });

  addAll = this.command(is.AddAll, ({ queue, jobs }, at) => {
    const packed = jobs.map(({ body, delayMs, ...settings }) => ({ body: pack(body), delayMs, settings }));
    const bytes = packed.reduce(
      (sum, { body, settings }) => sum + bytesOfJob({ queue, body, ...settings }),
      0,
    );
    withoutDrafts(this, () => this.#hasRoom(queue, { count: jobs.length, bytes }));
    const ids = packed.map(({ body, delayMs, settings }) => this.#add(queue, body, settings, delayMs, at));
    this.#handOverReady(queue, at);
    return ids;
  });

  /** Adds or replaces a schedule. Returns the time of its first job. */
  repeat = this.command(is.Repeat, ({ queue, name, cron, timeZone, offsets, body, ...settings }, at) => {
    this.#removeSchedule(queue, name, at);
    const schedule: Schedule = {
      cron,
      timeZone,
      offsets: pack(offsets),
      body: pack(body),
      settings,
      nextMs: undefined,
    };
    this.#reserve(queue, bytesOfSchedule(queue, name, schedule));
    (queueIn(this.state, queue).schedules ??= new Map()).set(name, schedule);
    this.#plan(queue, name, schedule, at);
    return schedule.nextMs;
  });

  stopRepeating = this.command(is.BySchedule, ({ queue, name }, at) => this.#removeSchedule(queue, name, at));

  // Workers

  /**
   * Ends the `previous` attempt, and takes the next job. Without a ticket, it returns that job, or undefined. A ticket waits
   * if no job is ready, and gets one by an event. A repeat with the same ticket returns the job that it has got.
   */
  take = this.command(is.Take, ({ queue, visibilityMs, ticket, seen = 0, previous }, at) => {
    withoutDrafts(this, () => ticket === undefined || this.#canWait(ticket, seen, at));
    if (previous !== undefined) this.#settle(previous, at);
    if (ticket !== undefined) return this.#takeOrWait(ticket, seen, { queue, visibilityMs }, at);
    const job = this.#takeNow(queue, undefined);
    if (job !== undefined) this.#hideFor(job, visibilityMs as number);
    return job && deliveryOf(this, job);
  });

  /** Ends an attempt, and takes no other job. */
  report = this.command(is.Report, ({ seen, ...outcome }, at) => {
    withoutDrafts(this);
    this.#settle(outcome, at);
    return { revision: this.revise(leaseOf(outcome.ticket), seen, at) };
  });

  /** This and the next three return false if the attempt is over. */
  extend = this.command(is.Extend, (of) => this.#ifTaken(of, (job) => this.#hideFor(job, of.visibilityMs)));
  finish = this.command(is.Attempt, (of) => this.#ifTaken(of, (job) => this.#finish(job)));
  fail = this.command(is.Fail, (of, at) => this.#ifTaken(of, (job) => this.#fail(job, of.delayMs, at)));
  /** Gives back a job that its worker has not looked at. The attempt does not count. */
  putBack = this.command(is.Attempt, (of, at) => this.#ifTaken(of, (job) => this.#putBack(job, at)));

  // Operators

  /** Gives a dead job all its attempts again. */
  revive = this.command(is.ById, (of, at) =>
    this.#ifThere(of, 'dead', (job) => {
      this.#takeOut(job);
      job.attempt = 0;
      this.#place(job, 0, at);
    }),
  );

  discard = this.command(is.ById, (of) => this.#ifThere(of, 'dead', (job) => this.#discard(job)));
  cancel = this.command(is.ById, (of) => this.#ifThere(of, undefined, (job) => this.#discard(job)));

  /** Discards one page of the jobs that are not taken. While `hasMore`, call it again with the `upToId` that it returns. */
  purge = this.command(is.Purge, ({ queue, status, upToId = this.state.lastId }) => {
    const all =
      status === undefined
        ? jobsOf(this.state, queue, 'delayed', 'ready', 'dead')
        : jobsOf(this.state, queue, status);
    const { items, hasMore } = pageOf(upTo(upToId, all));
    for (const job of items) this.#discard(job);
    return { count: items.length, hasMore, upToId };
  });

  configure = this.command(is.Limits, (limits) => changeLimits(this.state.limits, limits));

  // Views and feeds

  counts = this.view(is.ByQueue, ({ queue }, { cursor }) => ({
    ...countsOf(this.state.queues.get(queue)),
    cursor,
  }));

  /** The oldest of them. */
  deadLetters = this.view(is.ByQueue, ({ queue }) =>
    pageOf(jobsOf(this.state, queue, 'dead'), DEAD_LETTERS_MAX, bytesInPage).items.map(storedJobOf),
  );

  jobs = this.view(is.Jobs, ({ queue, status, limit }) =>
    pageOf(jobsOf(this.state, queue, status), limit, bytesInPage).items.map(storedJobOf),
  );

  schedules = this.view(is.Schedules, ({ queue, after }) => {
    const all = this.state.queues.get(queue)?.schedules ?? new Map<string, Schedule>();
    const named = sortedNames(all.keys(), { prefix: '', after }).map((name) => ({
      name,
      ...(all.get(name) as Schedule),
    }));
    const { items, hasMore } = pageOf(named, undefined, (each) => bytesOfSchedule(queue, each.name, each));
    const schedules = items.map(({ name, cron, timeZone, body, nextMs }) => ({
      name,
      cron,
      timeZone,
      body: unpack(body),
      nextMs,
    }));
    return { schedules, hasMore };
  });

  /** One page of the queues that have jobs, schedules or waiters. */
  list = this.view(object(pageFields), (page) => {
    const { queues } = this.state;
    const { items, hasMore } = pageOf(sortedNames(queues.keys(), page), page.limit, (name) =>
      Buffer.byteLength(name),
    );
    const waiters = (name: string): number => queues.get(name)?.waiters.size ?? 0;
    return {
      queues: items.map((name) => ({ name, ...countsOf(queues.get(name)), waiters: waiters(name) })),
      hasMore,
    };
  });

  usage = this.view(({ cursor }) => {
    const { usage, waiters, leases, limits } = this.state;
    return { jobs: usage.count, bytes: usage.bytes, waiters, leases: leases.size, limits, cursor };
  });

  changes = this.feed(is.ByQueue, { by: ({ queue }) => queue, key: ({ queue }) => queue });
  handOvers = this.feed(object({ client: clientId }), toOwnTickets);

  // Timers

  timeOut = this.timer<{ receipt: number }>(({ receipt }, at) =>
    this.#abandon(this.#attempt(receipt) as Job, at),
  );

  becomeReady = this.timer<{ id: number }>(({ id }, at) => {
    const job = this.state.jobs.get(id) as Job;
    this.#takeOut(job);
    this.#place(job, 0, at);
  });

  /**
   * Hands the ready jobs of a queue to its waiters. This timer fires after all other timers that were due when it was
   * set, so it sees all the jobs that they make ready.
   */
  handOverReady = this.timer<{ queue: string }>(({ queue }, at) => this.#handOverReady(queue, at));

  /** Times that have passed during an outage give one job together. */
  addScheduled = this.timer<{ queue: string; name: string }>(({ queue, name }, at) => {
    const schedule = this.state.queues.get(queue)?.schedules?.get(name) as Schedule;
    this.#plan(queue, name, schedule, at);
    this.#addScheduled(queue, schedule, at);
  });

  constructor() {
    super();
    markEncodedField('body', this.add, this.addAll);
  }

  /** Called within the command that finishes a job. A subclass may add an effect here. */
  protected finished?(queue: string, job: StoredJob): void;

  protected ended(ticket: string, ending: Ending, at: StrictContext): void {
    const { state } = this;
    const take = state.takes.get(ticket);
    if (take === undefined) return;
    const job = this.#jobOf(ticket);
    if (job === undefined) {
      this.#stopWaiting(take);
      state.takes.delete(ticket);
      dropIfEmpty(state, take.queue);
    } else if (ending === 'left') this.#putBack(job, at);
    else if (take.isOffer || take.visibilityMs === undefined) this.#abandon(job, at);
  }

  protected override ownerOfTicket(ticket: string): string | undefined {
    return this.state.takes.get(ticket)?.owner ?? super.ownerOfTicket(ticket);
  }

  /** Old entries replay by the rules of Gaios 0.3.0 (docs/internals/machines.md, "Revisions"). */
  get #hasOldRules(): boolean {
    return !featuresInForce(this).revisedRecipes;
  }

  // The life of a job

  #add(
    queue: string,
    body: Packed,
    settings: JobSettings,
    delayMs: number | undefined,
    at: StrictContext,
  ): number {
    const { state } = this;
    const { deduplicationId, attemptsMax = ATTEMPTS_DEFAULT } = settings;
    const twin =
      deduplicationId === undefined ? undefined : state.queues.get(queue)?.unique?.get(deduplicationId);
    if (twin !== undefined) return twin;
    this.#reserve(queue, bytesOfJob({ queue, body, deduplicationId }));
    const job: Job = {
      id: ++state.lastId,
      queue,
      body,
      status: 'ready',
      attempt: 0,
      ...UNLINKED,
      ...settings,
      attemptsMax,
    };
    state.jobs.set(job.id, job);
    holdDeduplicationId(state, job);
    this.#place(job, delayMs ?? 0, at);
    return job.id;
  }

  /** Puts a job that is in no list where it belongs. A waiter gets it later, since a higher priority may follow at once. */
  #place(job: Job, delayMs: number, at: StrictContext): void {
    const { id, queue } = job;
    const type = job.attempt >= job.attemptsMax ? 'dead' : delayMs > 0 ? 'delayed' : 'ready';
    this.emit({ queue, id, type });
    const { waiters, ready } = queueIn(this.state, queue);
    if (type === 'ready' && waiters.first !== undefined) {
      if (this.#hasOldRules) return this.#handOver(job, waiters.first);
      if (ready.size === 0) this.handOverReady.set(queue, at.nowMs, { queue });
    }
    enlist(this.state, job, type);
    if (type === 'delayed') this.becomeReady.set(String(id), at.nowMs + delayMs, { id });
    if (type === 'dead') freeDeduplicationId(this.state, job);
    else if (job.deduplicationId !== undefined && !this.#hasOldRules) holdDeduplicationId(this.state, job);
  }

  /** Gives the first ready jobs to the first waiters, one page at a time. */
  #handOverReady(queue: string, at: StrictContext): void {
    for (let count = 0; count < PAGE_MAX; count++) {
      const ticket = this.state.queues.get(queue)?.waiters.first;
      const job = ticket === undefined ? undefined : firstReady(this.state, queue);
      if (ticket === undefined || job === undefined)
        return void (count > 0 && this.handOverReady.cancel(queue));
      delist(this.state, job);
      this.#handOver(job, ticket);
    }
    this.handOverReady.set(queue, at.nowMs, { queue });
  }

  /** The waiter may have died. So only a first attempt that is not the last goes out at once, and any other is offered. */
  #handOver(job: Job, ticket: string): void {
    const take = this.state.takes.get(ticket) as Take;
    const isSmall =
      job.body.length <= HAND_OVER_BYTES_MAX && (take.visibilityMs ?? 0) <= HAND_OVER_VISIBILITY_MAX_MS;
    const isDirect = isSmall && job.attempt === 0 && job.attemptsMax > 1;
    this.#stopWaiting(take);
    this.#begin(job, ticket);
    if (isDirect) this.#confirm(job, take);
    else {
      take.isOffer = true;
      this.#hideFor(job, OFFER_MS);
    }
    this.emit({
      queue: job.queue,
      id: job.id,
      type: 'taken',
      ...addressTo(ticket, this.ownerOfTicket(ticket)),
      ...(isDirect && { job: deliveryOf(this, job) }),
    });
  }

  /** Whether `#takeOrWait` is sure to succeed, also after `#settle`. */
  #canWait(ticket: string, seen: number, at: Called): boolean {
    const { leases, takes, waiters, limits } = this.state;
    return canAttach(leases, ticket, seen, at) && !takes.has(ticket) && waiters < limits.waitersMax;
  }

  #takeOrWait(
    ticket: string,
    seen: number,
    terms: Pick<Take, 'queue' | 'visibilityMs'>,
    at: StrictContext & Called,
  ): Taken {
    const { state } = this;
    // oxlint-disable-next-line typescript/only-throw-error -- a strict handler may throw its rejection
    if (!mayUse(this.ownerOfTicket(ticket), at)) throw asResult(reject('LEASE_GONE'));
    if (this.#jobOf(ticket)?.status === 'dead') this.ended(ticket, 'left', at);
    const revision = this.attach(ticket, seen, at);
    if (!state.takes.has(ticket)) {
      state.takes.set(ticket, {
        jobId: undefined,
        isOffer: false,
        ...terms,
        ...UNLINKED,
        ...ownedBy(this, at),
      });
      if (this.#takeNow(terms.queue, ticket) === undefined) {
        checkLimit(state.limits, 'waitersMax', ++state.waiters);
        append(state.takes, queueIn(state, terms.queue).waiters, ticket);
      }
    }
    const job = this.#jobOf(ticket);
    if (job !== undefined) this.#confirm(job, state.takes.get(ticket) as Take);
    return { revision, job: job && deliveryOf(this, job) };
  }

  #takeNow(queue: string, ticket: string | undefined): Job | undefined {
    const job = firstReady(this.state, queue);
    if (job === undefined) return undefined;
    delist(this.state, job);
    this.#begin(job, ticket);
    this.emit({ queue, id: job.id, type: 'taken' });
    return job;
  }

  #begin(job: Job, ticket: string | undefined): void {
    const { state } = this;
    // With the time in it, a receipt from before a restore names no later attempt. It must stay a safe integer.
    job.receipt = state.lastReceipt = Math.max(state.lastReceipt + 1, Math.min(Date.now() * 1000, 2 ** 52));
    job.ticket = ticket;
    job.attempt++;
    state.attempts.set(job.receipt, job.id);
    enlist(state, job, 'taken');
    if (ticket !== undefined) (state.takes.get(ticket) as Take).jobId = job.id;
  }

  #confirm(job: Job, take: Take): void {
    if (take.visibilityMs !== undefined) this.#hideFor(job, take.visibilityMs);
    else if (take.isOffer) this.timeOut.cancel(String(job.receipt));
    take.isOffer = false;
  }

  #hideFor({ receipt = 0 }: Job, durationMs: number): void {
    this.timeOut.after(String(receipt), durationMs, { receipt });
  }

  /** An outcome names no queue that `authorize` could check, and receipts are easy to guess. So the ticket must fit. */
  #settle({ ticket, receipt, error }: is.Outcome, at: StrictContext & Called): void {
    if (!mayUse(this.ownerOfTicket(ticket), at)) return;
    const job = this.#attempt(receipt);
    if (job === undefined || (job.ticket !== ticket && !this.#hasOldRules)) {
      this.detach(ticket);
      // After a restore, the ticket may wait again, or have another job.
      if (this.#jobOf(ticket)?.status !== 'dead') this.ended(ticket, 'left', at);
    } else if (error === undefined) this.#finish(job);
    else {
      job.error = error;
      const { attempt, backoffMs = WORK_BACKOFF_MS, backoffMaxMs } = job;
      this.#fail(job, backoffAfter(attempt, { backoffMs, backoffMaxMs }, at.random), at);
    }
  }

  #finish(job: Job): void {
    this.#remove(job, 'finished');
    this.finished?.(job.queue, storedJobOf(job));
  }

  #fail(job: Job, delayMs: number | undefined, at: StrictContext): void {
    this.#takeOut(job);
    this.#place(job, delayMs ?? backoffAfter(job.attempt, job, at.random), at);
  }

  #putBack(job: Job, at: StrictContext): void {
    this.#takeOut(job);
    job.attempt--;
    this.#place(job, 0, at);
  }

  /** The worker has not answered. If the job dies of that, it keeps its take: the worker may yet say that it never got it. */
  #abandon(job: Job, at: StrictContext): void {
    const { ticket } = job;
    const take = ticket === undefined ? undefined : this.state.takes.get(ticket);
    if (take?.isOffer === true) return this.#putBack(job, at);
    this.#fail(job, undefined, at);
    if (job.status === 'dead' && take !== undefined)
      this.state.takes.set((job.ticket = ticket as string), take);
  }

  #discard(job: Job): void {
    const take = job.ticket === undefined ? undefined : this.state.takes.get(job.ticket);
    // Only a worker that runs the job under its lease listens for this.
    if (take?.isOffer === false && take.visibilityMs === undefined) this.revoke(job.ticket as string);
    this.#remove(job, 'discarded');
  }

  #remove(job: Job, type: 'finished' | 'discarded'): void {
    const { id, queue } = job;
    this.#takeOut(job);
    freeDeduplicationId(this.state, job);
    this.state.jobs.delete(id);
    this.#free(queue, bytesOfJob(job));
    this.emit({ queue, id, type });
  }

  /** Takes a job out of its list, and ends its timer and its attempt. */
  #takeOut(job: Job): void {
    const { state } = this;
    const { status, receipt = 0, ticket } = job;
    delist(state, job);
    if (status === 'delayed') this.becomeReady.cancel(String(job.id));
    if (status === 'taken') {
      state.attempts.delete(receipt);
      this.timeOut.cancel(String(receipt));
    }
    if (ticket === undefined) return;
    state.takes.delete(ticket);
    this.detach(ticket);
    job.ticket = undefined;
  }

  #stopWaiting(take: Take): void {
    unlink(this.state.takes, queueIn(this.state, take.queue).waiters, take);
    this.state.waiters--;
  }

  // Finding jobs

  #jobOf(ticket: string): Job | undefined {
    return this.state.jobs.get(this.state.takes.get(ticket)?.jobId ?? 0);
  }

  #attempt(receipt: number): Job | undefined {
    return this.state.jobs.get(this.state.attempts.get(receipt) ?? 0);
  }

  #ifTaken({ queue, receipt }: { queue: string; receipt: number }, act: (job: Job) => void): boolean {
    withoutDrafts(this);
    return this.#ifThere({ queue, id: this.state.attempts.get(receipt) ?? 0 }, undefined, act);
  }

  #ifThere(
    { queue, id }: { queue: string; id: number },
    status: 'dead' | undefined,
    act: (job: Job) => void,
  ): boolean {
    const job = this.state.jobs.get(id);
    if (job?.queue !== queue || (status !== undefined && job.status !== status)) return false;
    act(job);
    return true;
  }

  // Schedules, and room

  #plan(queue: string, name: string, schedule: Schedule, at: StrictContext): void {
    const nextMs = (schedule.nextMs = nextRunMs(
      schedule.cron,
      unpack(schedule.offsets) as Offset[],
      at.nowMs,
    ));
    if (nextMs !== undefined) this.addScheduled.set(JSON.stringify([queue, name]), nextMs, { queue, name });
  }

  /** A time at which the queue is full gives no job. */
  #addScheduled(queue: string, { body, settings }: Schedule, at: StrictContext): void {
    try {
      this.#add(queue, body, settings, 0, at);
    } catch (error) {
      if (!isRejection(error)) throw error;
    }
  }

  /**
   * Removes a schedule, but first adds the job that it may still owe. That can happen because only so many timers fire
   * before a command.
   */
  #removeSchedule(queue: string, name: string, at: StrictContext): boolean {
    const schedules = this.state.queues.get(queue)?.schedules;
    const schedule = schedules?.get(name);
    if (schedule === undefined) return false;
    if ((schedule.nextMs ?? Infinity) <= at.nowMs && !this.#hasOldRules)
      this.#addScheduled(queue, schedule, at);
    schedules?.delete(name);
    this.addScheduled.cancel(JSON.stringify([queue, name]));
    this.#free(queue, bytesOfSchedule(queue, name, schedule));
    return true;
  }

  #hasRoom(queue: string, growth: Usage): boolean {
    const { usage, limits, queues } = this.state;
    const own = queues.get(queue)?.usage ?? { count: 0, bytes: 0 };
    return (
      hasRoom(usage, growth, limits.jobsMax, limits.bytesMax) &&
      hasRoom(own, growth, limits.queueJobsMax, limits.queueBytesMax)
    );
  }

  /** Changes nothing if it rejects. */
  #reserve(queue: string, bytes: number): void {
    const { usage, limits } = this.state;
    const own = queueIn(this.state, queue).usage;
    checkLimit(limits, 'queueJobsMax', own.count + 1);
    checkLimit(limits, 'queueBytesMax', own.bytes + bytes);
    reserve(usage, { count: 1, bytes }, limits, ['jobsMax', 'bytesMax']);
    own.count++;
    own.bytes += bytes;
  }

  #free(queue: string, bytes: number): void {
    free(this.state.usage, bytes);
    free(queueIn(this.state, queue).usage, bytes);
    dropIfEmpty(this.state, queue);
  }
}

function* upTo(lastId: number, jobs: Iterable<Job>): Generator<Job> {
  for (const job of jobs) if (job.id <= lastId) yield job;
}
