/** Some of a machine's events. Not a generator, whose `return` would wait for the next event. */

import type { WatchedEvent } from '@gaios/machine/caller';

type Events<Event> = AsyncIterableIterator<WatchedEvent<Event>>;

export const filtered = <Event>(events: Events<Event>, keeps: (event: Event) => boolean): Events<Event> => ({
  [Symbol.asyncIterator]() {
    return this;
  },
  async next() {
    for (;;) {
      const next = await events.next();
      if (next.done === true || keeps(next.value.event)) return next;
    }
  },
  async return() {
    await events.return?.();
    return { done: true, value: undefined };
  },
});
