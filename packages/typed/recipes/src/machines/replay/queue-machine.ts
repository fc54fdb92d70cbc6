/** Version 1, which never changes. Queues by name. A job is delayed, ready, taken or dead, and leaves only when it is finished or discarded. */

import { Machine } from '@gaios/machine/internal';
import { reject } from '@gaios/handles/internal';
import type { CommandContext } from '@gaios/machine/caller';
import { QUEUE_SM_ID } from '../../shared/ids.ts';
import { reserve } from './capacity.ts';
import { data, DATA_BYTES_MAX, duration, integer, object, optional, sizeOf, text } from '../parts/schemas.ts';

export interface StoredJob<Body = unknown> {
  readonly id: number;
  readonly body: Body;
  /** How often it was taken. */
  attempt: number;
  readonly attemptsMax: number;
}

export interface QueueEvent {
  readonly queue: string;
  readonly id: number;
  readonly type: 'delayed' | 'ready' | 'taken' | 'finished' | 'dead' | 'discarded';
}

interface Lists {
  readonly name: string;
  /** By id. */
  readonly delayed: Map<number, StoredJob>;
  /** By position, from `head` on without gaps. */
  readonly ready: Map<number, StoredJob>;
  head: number;
  /** By receipt, which is new for each attempt, so that a worker that is too late cannot end the next one. */
  readonly taken: Map<number, StoredJob>;
  /** By id. */
  readonly dead: Map<number, StoredJob>;
}

const ATTEMPTS_DEFAULT = 5;
const DEAD_LETTERS_MAX = 100;
const delay = optional(duration(0));
const byId = object({ queue: text, id: integer(1) });

/** Version 1 of the queues. It only replays old data, as the base of a subclass that a newer class names as `previous` (CHANGELOG.md, "Classes of 0.2.0"). */
export class QueueMachine extends Machine<QueueEvent> {
  static readonly smId: number = QUEUE_SM_ID;
  static readonly smName: string = 'queues';
  state = { lastId: 0, lastReceipt: 0, queues: new Map<string, Lists>(), usage: { count: 0, bytes: 0 } };

  add = this.command(
    object({ queue: text, body: data, delayMs: delay, attemptsMax: optional(integer(1)) }),
    ({ queue: name, body, delayMs = 0, attemptsMax = ATTEMPTS_DEFAULT }, at) => {
      if (!reserve(this.state.usage, 1, sizeOf([name, body]))) return reject('FULL');
      const lists = this.state.queues.get(name) ?? emptyLists(name);
      this.state.queues.set(name, lists);
      const job = { id: ++this.state.lastId, body, attempt: 0, attemptsMax };
      this.#offer(lists, job, delayMs, at);
      return job.id;
    },
  );

  /** Undefined if no job is ready. */
  take = this.command(object({ queue: text, visibilityMs: duration(1) }), ({ queue, visibilityMs }, at) => {
    const lists = this.state.queues.get(queue);
    const job = lists?.ready.get(lists.head);
    if (lists === undefined || job === undefined) return undefined;
    // With the time in it, a receipt from before a restore names no later attempt.
    const receipt = (this.state.lastReceipt = Math.max(this.state.lastReceipt + 1, at.nowMs * 1000));
    lists.ready.delete(lists.head++);
    lists.taken.set(receipt, job);
    this.timeOut.set(String(receipt), at.nowMs + visibilityMs, { queue, receipt });
    this.emit({ queue, id: job.id, type: 'taken' });
    return { id: job.id, body: job.body, attempt: ++job.attempt, receipt };
  });

  /** This and the next three return false if the attempt is over. */
  extend = this.command(
    object({ queue: text, receipt: integer(1), visibilityMs: duration(1) }),
    ({ queue, receipt, visibilityMs }, at) => {
      if (this.state.queues.get(queue)?.taken.has(receipt) !== true) return false;
      this.timeOut.set(String(receipt), at.nowMs + visibilityMs, { queue, receipt });
      return true;
    },
  );

  finish = this.command(object({ queue: text, receipt: integer(1) }), ({ queue, receipt }) =>
    this.#endAttempt(queue, receipt, (lists, job) => {
      this.#remove(lists, job, 'finished');
      this.finished(queue, job);
    }),
  );

  fail = this.command(object({ queue: text, receipt: integer(1), delayMs: delay }), (failure, at) =>
    this.#endAttempt(failure.queue, failure.receipt, (lists, job) =>
      this.#offer(lists, job, failure.delayMs ?? 0, at),
    ),
  );

  /** Gives back a job that its worker has not looked at. The attempt does not count. */
  putBack = this.command(object({ queue: text, receipt: integer(1) }), ({ queue, receipt }, at) =>
    this.#endAttempt(queue, receipt, (lists, job) =>
      this.#offer(lists, { ...job, attempt: job.attempt - 1 }, 0, at),
    ),
  );

  /** Gives a dead job all its attempts again. */
  revive = this.command(byId, ({ queue, id }, at) =>
    this.#takeOut(queue, 'dead', id, (lists, job) => this.#offer(lists, { ...job, attempt: 0 }, 0, at)),
  );

  discard = this.command(byId, ({ queue, id }) =>
    this.#takeOut(queue, 'dead', id, (lists, job) => this.#remove(lists, job, 'discarded')),
  );

  counts = this.view(object({ queue: text }), ({ queue }, { cursor }) => {
    const { delayed, ready, taken, dead } = this.state.queues.get(queue) ?? emptyLists(queue);
    return { delayed: delayed.size, ready: ready.size, taken: taken.size, dead: dead.size, cursor };
  });

  /** The oldest of them. */
  deadLetters = this.view(object({ queue: text }), ({ queue }) => {
    const jobs: StoredJob[] = [];
    let bytes = 0;
    for (const job of this.state.queues.get(queue)?.dead.values() ?? []) {
      bytes += sizeOf(job.body);
      if (jobs.push(job) === DEAD_LETTERS_MAX || bytes > 2 * DATA_BYTES_MAX) break;
    }
    return jobs;
  });

  timeOut = this.timer<{ queue: string; receipt: number }>(({ queue, receipt }, at) => {
    this.#endAttempt(queue, receipt, (lists, job) => this.#offer(lists, job, 0, at));
  });

  becomeReady = this.timer<{ queue: string; id: number }>(({ queue, id }, at) => {
    this.#takeOut(queue, 'delayed', id, (lists, job) => this.#offer(lists, job, 0, at));
  });

  /** Called within the command that finishes a job. A subclass may add an effect here. */
  protected finished(_queue: string, _job: StoredJob): void {}

  #offer(lists: Lists, job: StoredJob, delayMs: number, at: CommandContext): void {
    const where = { queue: lists.name, id: job.id };
    const type = job.attempt >= job.attemptsMax ? 'dead' : delayMs > 0 ? 'delayed' : 'ready';
    lists[type].set(type === 'ready' ? lists.head + lists.ready.size : job.id, job);
    if (type === 'delayed') this.becomeReady.set(String(job.id), at.nowMs + delayMs, where);
    this.emit({ ...where, type });
  }

  #endAttempt(queue: string, receipt: number, next: (lists: Lists, job: StoredJob) => void): boolean {
    return this.#takeOut(queue, 'taken', receipt, (lists, job) => {
      this.timeOut.cancel(String(receipt));
      next(lists, job);
    });
  }

  #takeOut(
    queue: string,
    list: 'delayed' | 'taken' | 'dead',
    key: number,
    next: (lists: Lists, job: StoredJob) => void,
  ): boolean {
    const lists = this.state.queues.get(queue);
    const job = lists?.[list].get(key);
    if (lists === undefined || job === undefined) return false;
    lists[list].delete(key);
    next(lists, job);
    return true;
  }

  #remove(
    { name, delayed, ready, taken, dead }: Lists,
    job: StoredJob,
    type: 'finished' | 'discarded',
  ): void {
    reserve(this.state.usage, -1, -sizeOf([name, job.body]));
    if (delayed.size + ready.size + taken.size + dead.size === 0) this.state.queues.delete(name);
    this.emit({ queue: name, id: job.id, type });
  }
}

const emptyLists = (name: string): Lists => ({
  name,
  delayed: new Map(),
  ready: new Map(),
  head: 0,
  taken: new Map(),
  dead: new Map(),
});
