/** Lets the watchers of a machine that wait behind the same cursor share one request, so that a node holds one for all. */

import { GaiosError } from '@gaios/sm-base';
import type { AttemptOptions, EventPage } from '@gaios/handles/internal';

type Request = (options: AttemptOptions) => Promise<EventPage>;

interface Poll {
  readonly page: Promise<EventPage>;
  readonly stop: AbortController;
  watchers: number;
}

export class SharedPolls {
  /** Those under way. */
  readonly #polls = new Map<string, Poll>();

  /** Requests with the same `key` must ask for the same events. One is aborted when its last watcher has left. */
  join(key: string, request: Request, { timeoutMs, signal }: AttemptOptions): Promise<EventPage> {
    if (signal?.aborted === true) return Promise.reject(new GaiosError('ABORTED'));
    const poll = this.#polls.get(key) ?? this.#begin(key, request, timeoutMs);
    poll.watchers++;
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        reject(new GaiosError('ABORTED'));
        if (--poll.watchers > 0) return;
        this.#forget(key, poll);
        poll.stop.abort();
      };
      signal?.addEventListener('abort', leave);
      void poll.page.finally(() => signal?.removeEventListener('abort', leave)).then(resolve, reject);
    });
  }

  #begin(key: string, request: Request, timeoutMs: number): Poll {
    const stop = new AbortController();
    const page = request({ timeoutMs, signal: stop.signal }).finally(() => this.#forget(key, poll));
    const poll: Poll = { page, stop, watchers: 0 };
    this.#polls.set(key, poll);
    return poll;
  }

  #forget(key: string, poll: Poll): void {
    if (this.#polls.get(key) === poll) this.#polls.delete(key);
  }
}
