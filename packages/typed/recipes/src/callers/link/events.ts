/** Shows the events of a feed as the caller knows them. */

import type { WatchedEvent } from '@gaios/machine/caller';

type Events<Event> = AsyncIterableIterator<WatchedEvent<Event>>;

/** Not a generator, whose `return` would wait for the next event. */
export const mapEvents = <Event, Shown>(
  events: Events<Event>,
  show: (event: Event) => Shown,
): Events<Shown> => ({
  [Symbol.asyncIterator]() {
    return this;
  },
  async next() {
    const result = await events.next();
    if (result.done === true) return result;
    return { done: false, value: { event: show(result.value.event), cursor: result.value.cursor } };
  },
  async return() {
    await events.return?.();
    return { done: true, value: undefined };
  },
});
