/** Gets jobs of one queue for `take` and `work`. */

import type { MachineCallOptions } from '@gaios/handles/internal';
import type { Outcome } from '../machines/queue-arguments.ts';
import type { Delivery, HandOver, QueueMachine, Taken } from '../machines/queue-machine.ts';
import { hasCode, unlessFull } from './link/errors.ts';
import type { Link } from './link/link.ts';
import type { Ticket } from './link/ticket.ts';
import type { Wait } from './link/wait.ts';

export interface Attempt {
  readonly job: Delivery;
  readonly ticket: Ticket;
}

/** An attempt that has ended, of which the machine is yet to hear. */
export interface Ended {
  readonly ticket: Ticket;
  readonly outcome: Outcome;
}

/** How long a `take` of a client that has died stays in line, ms. */
const WAITER_TTL_MS = 30_000;

export class Takes {
  readonly #link: Link<QueueMachine>;
  readonly #queue: string;

  constructor(link: Link<QueueMachine>, queue: string) {
    this.#link = link;
    this.#queue = queue;
  }

  /** A job that comes back after `visibilityMs`. */
  async forAWhile(wait: Wait, visibilityMs: number): Promise<Delivery> {
    const { job, ticket } = await this.#link.untilDone(wait, () =>
      this.#take(wait, this.#link.ticket(WAITER_TTL_MS), visibilityMs),
    );
    ticket.forget();
    return job;
  }

  /** A job that lasts as long as its ticket's lease. The same command reports the `previous` one, if it can. */
  async underLease(wait: Wait, ttlMs: number, previous: Ended | undefined): Promise<Attempt> {
    const unreported = { ended: previous };
    const report = (): Promise<void> | undefined => {
      const { ended } = unreported;
      unreported.ended = undefined;
      return ended && this.#report(ended);
    };
    const current = (): Promise<Attempt> => {
      const ticket = this.#link.ticket(ttlMs);
      previous?.ticket.forget();
      return this.#take(wait, ticket, undefined, unreported);
    };
    try {
      return await this.#link.untilDone(wait, current);
    } finally {
      await report();
    }
  }

  async #take(
    wait: Wait,
    ticket: Ticket,
    visibilityMs: number | undefined,
    unreported?: { ended: Ended | undefined },
  ): Promise<Attempt> {
    const command = (fields: object): Promise<Taken> => {
      const argument = { queue: this.#queue, visibilityMs, previous: unreported?.ended?.outcome, ...fields };
      return this.#link.machine.take(argument) as Promise<Taken>;
    };
    try {
      for (;;) {
        const taken = unlessFull(await wait.retry(() => ticket.send(command)));
        if (unreported !== undefined) unreported.ended = undefined;
        const job = taken.job ?? ((await ticket.handOver(wait)) as HandOver | undefined)?.job;
        if (ticket.ending !== undefined) throw ticket.ending;
        if (job !== undefined) return { job, ticket };
      }
    } catch (error) {
      const left = ticket.leave();
      // A process may exit as soon as its work has ended.
      if (unreported !== undefined) await left;
      throw error;
    }
  }

  #report({ ticket, outcome }: Ended): Promise<void> {
    const { machine, cleanup } = this.#link;
    const report = async (options?: MachineCallOptions): Promise<void> => {
      try {
        await ticket.lease.send((seen) => machine.report({ seen, ...outcome }, options));
      } catch (error) {
        // The `finished` of a subclass has thrown. The job must not stay with the lease.
        if (!hasCode(error, 'COMMAND_FAILED')) throw error;
        await ticket.leave();
      }
    };
    ticket.forget();
    return cleanup.owe(report, ticket.lease.ttlMs);
  }
}
