/** The loop of a worker: takes jobs, keeps them while the handler runs, and finishes or fails them (docs/typed/recipes.md). */

import type { Delivery, QueueMachine } from '../machines/queue-machine.ts';
import { ERROR_LENGTH_MAX } from '../shared/backoff.ts';
import { failure, hasCode } from './link/errors.ts';
import { checkTtl } from './link/lease.ts';
import type { Link } from './link/link.ts';
import { checked, invalid } from './link/options.ts';
import type { Wait } from './link/wait.ts';
import type { Ended, Takes } from './takes.ts';

export interface WorkOptions {
  /** How many jobs run at a time. Default 1. */
  readonly concurrency?: number | undefined;
  /** If this worker dies, its jobs are delivered again after this time, ms. A handler may take longer. Default 30,000. */
  readonly visibilityMs?: number | undefined;
  /** Ends the work, once the handlers that are running have ended. */
  readonly signal?: AbortSignal | undefined;
}

export interface RunningJob<Body> {
  readonly id: number;
  readonly body: Body;
  /** From 1. */
  readonly attempt: number;
  /** Aborts if the job is no longer yours: it was cancelled, this client was cut off for too long, or it has closed. */
  readonly signal: AbortSignal;
}

export interface WorkParts<Body> {
  readonly link: Link<QueueMachine>;
  readonly queue: string;
  readonly takes: Takes;
  readonly handler: (job: RunningJob<Body>) => unknown;
}

export const VISIBILITY_DEFAULT_MS = 30_000;
const CONCURRENCY_MAX = 10_000;

export const work = async <Body>(parts: WorkParts<Body>, options: WorkOptions): Promise<void> => {
  const { link, handler } = parts;
  const {
    concurrency = 1,
    visibilityMs = VISIBILITY_DEFAULT_MS,
    signal,
  } = checked(options, 'concurrency', 'visibilityMs', 'signal');
  if (typeof handler !== 'function') throw invalid('work takes a function first, and then options');
  if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > CONCURRENCY_MAX)
    throw invalid(`concurrency must be an integer from 1 to ${CONCURRENCY_MAX}`);
  checkTtl('visibilityMs', visibilityMs, link.timing);
  const waits: Wait[] = [];
  let fault: { readonly error: unknown } | undefined;
  const run = (wait: Wait): Promise<never> => {
    waits.push(wait);
    return loop(parts, wait, visibilityMs);
  };
  const stopAll = (error: unknown): void => {
    if (fault !== undefined || hasCode(error, 'ABORTED', 'CLOSED')) return;
    fault = { error };
    for (const wait of waits) wait.end(failure('ABORTED'));
  };
  await Promise.all(Array.from({ length: concurrency }, () => link.wait({ signal }, run).catch(stopAll)));
  if (fault !== undefined) throw fault.error;
};

const loop = async <Body>(parts: WorkParts<Body>, wait: Wait, visibilityMs: number): Promise<never> => {
  for (let previous: Ended | undefined; ;) {
    const { job, ticket } = await parts.takes.underLease(wait, visibilityMs, previous);
    const controller = new AbortController();
    ticket.onEnd = () => lose(controller);
    if (ticket.ending !== undefined) lose(controller);
    const error = await handle(parts, job, controller);
    ticket.onEnd = undefined;
    previous = { ticket, outcome: { ticket: ticket.id, receipt: job.receipt, error } };
  }
};

const lose = (controller: AbortController): void =>
  controller.abort(failure('ABORTED', 'the job is no longer yours'));

/** Returns why the handler has failed, if it has. */
const handle = async <Body>(
  { handler }: WorkParts<Body>,
  { id, body, attempt }: Delivery,
  controller: AbortController,
): Promise<string | undefined> => {
  try {
    await handler({
      id,
      body: body as Body,
      attempt,
      // Node.js makes the signal when it is first read, which is slow.
      get signal() {
        return controller.signal;
      },
    });
    return undefined;
  } catch (error) {
    const message = (error as Partial<Error> | null | undefined)?.message ?? error;
    return typeof message === 'string' ? message.slice(0, ERROR_LENGTH_MAX) : 'the handler threw no Error';
  }
};
