/**
 * The queries that the main thread has for one worker. A message costs far more than a quick query, so the queries that begin
 * together for one machine cross in one message. Each is still answered by itself, through the `AnswerRing`.
 */

import { afterPromises, systemClock } from '@gaios/engine/internal';
import { GaiosError, type QueryContext, type Timer } from '@gaios/sm-base';
import { unpackedError } from './channel.ts';
import type { QueryBatch, Request } from './messages.ts';
import type { Answer, AnswerRing } from './answer-ring.ts';
import { fromBytes } from './answer-bytes.ts';

/** A worker sends one message when it has answered a whole batch. Until then, the main thread looks for answers this often, ms. */
const COLLECT_MS = 4;

/** The machine that a query is for. */
export type Target = Pick<Request, 'incarnation' | 'smId'>;

interface Waiting {
  readonly query: unknown;
  readonly at: QueryContext;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export class QueryBatches {
  /** How many answers have arrived. Each shows that the worker is not blocked. */
  received = 0;
  readonly #call: (request: Request) => Promise<unknown>;
  readonly #ring: AnswerRing;
  /** The queries that have yet to be sent. */
  readonly #gathered = new Map<Target, Waiting[]>();
  /** The queries of the batches under way, by their ids. */
  readonly #unanswered = new Map<number, Waiting>();
  #nextId = 0;
  #messagesUnderWay = 0;
  #timer: Timer | undefined;

  constructor(call: (request: Request) => Promise<unknown>, ring: AnswerRing) {
    this.#call = call;
    this.#ring = ring;
  }

  /** Use one `target` object for each machine. A query goes at once if the worker has no other. */
  ask(target: Target, query: unknown, at: QueryContext): Promise<unknown> {
    if (this.#messagesUnderWay + this.#gathered.size === 0) return this.#sendAlone(target, query, at);
    if (this.#gathered.size === 0) afterPromises(this.flush);
    const batch = this.#gathered.get(target) ?? [];
    this.#gathered.set(target, batch);
    return new Promise((resolve, reject) => void batch.push({ query, at, resolve, reject }));
  }

  /** Sends what has gathered. Call it before any other request, so that none overtakes a query. */
  readonly flush = (): void => {
    if (this.#gathered.size === 0) return;
    const gathered = [...this.#gathered];
    this.#gathered.clear();
    for (const [target, batch] of gathered)
      if (batch.length === 1) this.#sendApart(target, batch[0]!);
      else this.#send(target, batch);
  };

  /** Takes an answer from the ring, or one for which the ring had no room. */
  answered({ id, isError, bytes }: Answer): void {
    const waiting = this.#unanswered.get(id);
    this.#unanswered.delete(id);
    this.received++;
    try {
      if (isError) waiting?.reject(unpackedError(bytes));
      else waiting?.resolve(fromBytes(bytes));
    } catch (error) {
      waiting?.reject(error);
    }
  }

  #sendAlone({ incarnation, smId }: Target, query: unknown, at: QueryContext): Promise<unknown> {
    const answer = this.#call({ incarnation, smId, method: 'query', given: [query, at] });
    this.#messagesUnderWay++;
    answer.then(this.#returned, this.#returned);
    return answer;
  }

  #sendApart(target: Target, { query, at, resolve, reject }: Waiting): void {
    this.#sendAlone(target, query, at).then(resolve, reject);
  }

  #send(target: Target, batch: readonly Waiting[]): void {
    const firstId = this.#nextId;
    this.#nextId = (firstId + batch.length) | 0;
    for (const [index, waiting] of batch.entries()) this.#unanswered.set((firstId + index) | 0, waiting);
    this.#messagesUnderWay++;
    this.#timer ??= systemClock.setTimer(COLLECT_MS, this.#poll);
    const ended = (error?: unknown): void => {
      this.#returned();
      this.#collect();
      // Only a batch that has failed has queries without an answer.
      for (const [index, waiting] of batch.entries()) {
        if (!this.#unanswered.delete((firstId + index) | 0)) continue;
        // Some query could not be copied, and it must fail alone.
        if (error instanceof GaiosError && error.code === 'INVALID_ARGUMENT')
          this.#sendApart(target, waiting);
        else waiting.reject(error);
      }
      if (this.#unanswered.size > 0) return;
      this.#timer?.cancel();
      this.#timer = undefined;
    };
    const sent: QueryBatch = {
      firstId,
      queries: batch.map(({ query }) => query),
      contexts: batch.map(({ at }) => at),
    };
    this.#call({ ...target, method: 'queries', given: [sent] }).then(ended, ended);
  }

  readonly #returned = (): void => void this.#messagesUnderWay--;

  readonly #poll = (): void => {
    this.#collect();
    this.#timer = this.#unanswered.size > 0 ? systemClock.setTimer(COLLECT_MS, this.#poll) : undefined;
  };

  #collect(): void {
    for (let answer = this.#ring.take(); answer !== undefined; answer = this.#ring.take())
      this.answered(answer);
  }
}
