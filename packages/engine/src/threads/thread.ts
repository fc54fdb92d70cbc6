/** One worker, from its start to its end, as the main thread sees it. */

import type { Worker } from 'node:worker_threads';
import { GaiosError } from '@gaios/sm-base';
import { reasonOf } from '../util/errors.ts';
import { Channel } from './channel.ts';
import type { Loan, LoanRequest, Request } from './messages.ts';

export class Thread {
  /** Called if the worker ends by itself, after its calls have failed. */
  readonly onEnd = new Set<(error: GaiosError) => void>();
  readonly #worker: Worker;
  readonly #channel: Channel<Request, LoanRequest>;
  readonly #loans = new Map<number, Loan>();
  #lastLoan = 0;

  constructor(worker: Worker) {
    this.#worker = worker;
    this.#channel = new Channel(worker, ([number, method]) => {
      const loan = this.#loans.get(number);
      if (loan === undefined) throw new GaiosError('ABORTED');
      return loan[method]?.();
    });
    let cause: unknown;
    worker.on('error', (error) => (cause = error));
    worker.on('exit', (code) => {
      if (this.hasEnded) return;
      const why = cause === undefined ? `it has exited with the code ${code}` : reasonOf(cause);
      const error = new GaiosError('UNAVAILABLE', `the thread of the machine has ended: ${why}`, { cause });
      this.#channel.end(error);
      for (const listener of this.onEnd) listener(error);
    });
  }

  get hasEnded(): boolean {
    return this.#channel.hasEnded;
  }

  call<T>(request: Request): Promise<T> {
    return this.#channel.call(request);
  }

  /** Returns the number by which the worker asks for the loan. */
  lend(loan: Loan): number {
    this.#loans.set(++this.#lastLoan, loan);
    return this.#lastLoan;
  }

  /** Work that goes on gets ABORTED at its next pause. */
  takeBack(loan: number): void {
    this.#loans.delete(loan);
  }

  async close(): Promise<void> {
    this.#channel.end(new GaiosError('CLOSED'));
    await this.#worker.terminate();
  }
}
