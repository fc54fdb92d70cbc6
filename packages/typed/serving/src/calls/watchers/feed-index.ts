/** The subscriptions of one feed, by their keys or prefixes. */

import { decodeState } from '@gaios/codec';
import type { Feed, Header, Store } from '@gaios/machine';
import { PageOfFeed, type Found, type Subscription } from './subscription.ts';

/** A search ends its page after this much work, so that it holds up nothing. An event counts its bytes if it is decoded. */
const SEARCH_WORK_MAX = 512 * 1024;
const WORK_OF_DECODING = 256;
const WORK_OF_COMPARING = 8;

export class FeedIndex {
  readonly feed: Feed;
  /** All subscriptions to the feed, by id. */
  readonly subscriptions = new Map<string, Subscription>();
  readonly #byKey = new Map<string, Set<Subscription>>();
  /** How many prefixes have each length. An event is looked up once for each length, however many prefixes there are. */
  readonly #lengths = new Map<number, number>();
  /**
   * Caches the keys of events that were searched, by event number. After a fail-over, all watchers search the same
   * events.
   */
  readonly #keys = new Map<number, readonly string[]>();

  constructor(feed: Feed) {
    this.feed = feed;
  }

  add(subscription: Subscription): void {
    const { id, key } = subscription;
    const others = this.#byKey.get(key);
    if (others === undefined) this.#countLength(key, 1);
    this.#byKey.set(key, (others ?? new Set()).add(subscription));
    this.subscriptions.set(id, subscription);
  }

  delete(subscription: Subscription): void {
    const { id, key } = subscription;
    const all = this.#byKey.get(key) as Set<Subscription>;
    this.subscriptions.delete(id);
    all.delete(subscription);
    if (all.size > 0) return;
    this.#byKey.delete(key);
    this.#countLength(key, -1);
  }

  /** The subscriptions whose key or prefix the event has, each once. @throws GaiosError MACHINE_QUERY_FAILED */
  candidatesFor(event: unknown): Iterable<Subscription> {
    const found: Set<Subscription>[] = [];
    const look = (key: string): void => {
      const subscriptions = this.#byKey.get(key);
      if (subscriptions !== undefined) found.push(subscriptions);
    };
    for (const key of this.feed.keysOf(event)) {
      if (!this.feed.isByPrefix) look(key);
      else for (const length of this.#lengths.keys()) if (length <= key.length) look(key.slice(0, length));
    }
    return found.length > 1 ? new Set(found.flatMap((each) => [...each])) : (found[0] ?? []);
  }

  /**
   * Looks among the machine's own events, for those behind `after` that are older than the subscription.
   * @throws GaiosError MACHINE_QUERY_FAILED, unless events have passed before the one at which the feed fails
   */
  search(
    { key, watcher, from }: Subscription,
    after: number,
    store: Store,
    header: Header,
  ): Found | 'compacted' {
    if (after < header.eventsEmitted - header.events) return 'compacted';
    if (this.#keys.size > 2 * header.events) this.#keys.clear();
    const { feed } = this;
    const isOwn = (each: string): boolean => (feed.isByPrefix ? each.startsWith(key) : each === key);
    const page = new PageOfFeed();
    let [number, work] = [after, 0];
    for (; number < from && work < SEARCH_WORK_MAX && !page.isFull; number++) {
      work += WORK_OF_COMPARING;
      let keys = this.#keys.get(number + 1);
      if (keys?.some(isOwn) === false) continue;
      const bytes = store.event(number + 1);
      const event = decodeState(bytes);
      work += WORK_OF_DECODING + bytes.length;
      try {
        this.#keys.set(number + 1, (keys ??= feed.keysOf(event)));
        if (keys.some(isOwn) && feed.passes(event, watcher)) page.add(number + 1, bytes);
      } catch (error) {
        if (page.events.length === 0) throw error;
        break;
      }
    }
    return page.end(number, false);
  }

  #countLength({ length }: string, by: 1 | -1): void {
    const count = (this.#lengths.get(length) ?? 0) + by;
    if (count === 0) this.#lengths.delete(length);
    else this.#lengths.set(length, count);
  }
}
