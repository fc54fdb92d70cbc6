/** Follows each job through the log (verify/README.md, R8, R10 and R12). */

import { violated } from '@gaios/testkit-base/internal';
import { after, Leases, type Lifetime } from './lifetimes.ts';
import type { Argument, Log, QueueStep } from './log.ts';
import type { Seen } from './seen.ts';

type Delivery = NonNullable<QueueStep['events'][number]['job']>;

interface Followed {
  readonly attemptsMax: number;
  readonly priority: number;
  readonly deduplicationId: string | undefined;
  isReady: boolean;
  /** The attempts that count. */
  attempts: number;
  /** The last one that was sent to a worker, while it counts. */
  last: { readonly receipt: number; readonly ticket: string | undefined } | undefined;
  /** While it is with a worker. An offer has none. */
  isOver: Lifetime | undefined;
  isDead: boolean;
}

/**
 * A job stays until its latest attempt finishes it or it is cancelled, and is with one worker at a time. It dies only after
 * all its attempts, of which a worker has seen the last, unless that worker has died.
 */
export const checkQueue = ({ queue, machines }: Log, seen: Seen): void => {
  const jobs = new Jobs();
  for (const step of queue) jobs.follow(step);
  for (const [id, { attempts, last, isDead }] of jobs.open) {
    if (!machines.queue.state.jobs.has(id)) violated('queue', `job ${id} is lost`);
    const taker = seen.incarnationOf(last?.ticket);
    if (isDead && taker?.end === undefined && taker !== undefined && !seen.attempts.has(`${id}/${attempts}`))
      violated(
        'queue',
        `job ${id} is a dead letter, and its worker lives and has never seen the last attempt`,
      );
  }
};

class Jobs {
  readonly open = new Map<number, Followed>();
  readonly #leases = new Leases();
  /** By ticket. */
  readonly #visibilities = new Map<string, number | undefined>();

  follow(step: QueueStep): void {
    const { name, argument, result, events } = step;
    this.#leases.follow(step);
    if (name === 'add') this.#add(result as number, argument);
    if (name === 'addAll')
      for (const [at, id] of (result as number[]).entries()) this.#add(id, argument.jobs[at] as Argument);
    if (name === 'take' && argument.ticket !== undefined)
      this.#visibilities.set(argument.ticket, argument.visibilityMs);
    const finished = this.#answer(step);
    for (const { id, type, ticket, job: delivery } of events) {
      const job = this.open.get(id) ?? violated('queue', `job ${id} is ${type} after its end`);
      job.isReady = type === 'ready';
      if (type === 'finished' && job !== finished)
        violated('queue', `job ${id} is finished by an attempt that is over`);
      if (type === 'discarded' && name !== 'cancel') violated('queue', `job ${id} is lost`);
      if (type === 'finished' || type === 'discarded') this.open.delete(id);
      else if (type !== 'taken') this.#returned(step, id, job, type === 'dead');
      else if (delivery !== undefined) this.#delivered(step, delivery, ticket);
    }
    const taken =
      name === 'take' && (argument.ticket === undefined ? result : (result as { job?: Delivery }).job);
    if (taken) this.#delivered(step, taken as Delivery, argument.ticket);
    for (const { id, type } of events) if (type === 'taken') this.#checkPriority(id);
  }

  /** A duplicate has the id of a job that is open. */
  #add(id: number, { attemptsMax, priority = 0, deduplicationId }: Argument): void {
    if (this.open.has(id)) return;
    for (const [twin, job] of this.open)
      if (deduplicationId !== undefined && job.deduplicationId === deduplicationId && !job.isDead)
        violated('queue', `job ${id} is added although job ${twin} has its deduplication id`);
    const state = { attempts: 0, last: undefined, isOver: undefined, isReady: false, isDead: false };
    this.open.set(id, { attemptsMax, priority, deduplicationId, ...state });
  }

  /** Called at the end of the step in which the job was taken. */
  #checkPriority(id: number): void {
    const { priority } = this.open.get(id) as Followed;
    for (const [other, job] of this.open)
      if (job.isReady && job.priority > priority)
        violated('queue', `job ${id} is taken while job ${other} is ready with a higher priority`);
  }

  /** Applies what a worker says of its attempt. Returns the job if that finishes it. */
  #answer(step: QueueStep): Followed | undefined {
    const { name, argument, result } = step;
    const outcome =
      name === 'take' ? argument.previous : name === 'report' || result === true ? argument : undefined;
    if (outcome?.receipt === undefined) return undefined;
    const job = [...this.open.values()].find(
      ({ last, isOver }) => isOver !== undefined && last?.receipt === outcome.receipt,
    );
    if (job === undefined)
      return result === true ? violated('queue', `${name} succeeds for an attempt that is over`) : undefined;
    job.isOver = name === 'extend' ? after(argument.visibilityMs ?? 0, step) : undefined;
    if (name === 'putBack') job.attempts--;
    return ['finish', 'take', 'report'].includes(name) && outcome.error === undefined ? job : undefined;
  }

  #returned(step: QueueStep, id: number, job: Followed, isDead: boolean): void {
    const { ticket } = job.last ?? {};
    const isAskedAgain = job.isDead && step.name === 'take' && step.argument.ticket === ticket;
    const isUnseen =
      (job.isOver !== undefined || job.isDead) && (this.#leases.isLeft(ticket) || isAskedAgain);
    if (isUnseen) job.attempts--;
    else if (job.isOver?.(step) === false)
      violated('queue', `job ${id} comes back while its worker still has time`);
    if (isDead !== job.attempts >= job.attemptsMax)
      violated(
        'queue',
        `job ${id} is ${isDead ? 'dead' : 'alive'} after ${job.attempts} of ${job.attemptsMax} attempts`,
      );
    Object.assign(job, { isOver: undefined, isDead });
  }

  #delivered(step: QueueStep, { id, attempt, receipt }: Delivery, ticket: string | undefined): void {
    const job = this.open.get(id);
    const isRepeat = job?.isOver !== undefined && job.last?.receipt === receipt && job.last.ticket === ticket;
    if (
      job === undefined ||
      job.isDead ||
      (!isRepeat && (job.isOver !== undefined || attempt !== ++job.attempts))
    )
      return violated('queue', `job ${id} is delivered while it is finished, dead or with another worker`);
    const visibilityMs = ticket === undefined ? step.argument.visibilityMs : this.#visibilities.get(ticket);
    job.last = { receipt, ticket };
    job.isOver =
      visibilityMs === undefined ? this.#leases.lifetimeOf(ticket ?? '') : after(visibilityMs, step);
  }
}
