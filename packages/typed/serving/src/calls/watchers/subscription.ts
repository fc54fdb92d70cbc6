/** The events that have passed a feed for one key, or for one watcher if the feed has a filter, until they are fetched. */

import { PAGE_BYTES_MAX, PAGE_EVENTS_MAX } from '@gaios/machine';

export interface Found {
  readonly events: readonly Uint8Array[];
  /** The number of each event. Present only for a feed. */
  readonly numbers?: readonly number[];
  /** The number of the last event that was looked at. */
  readonly upTo: number;
  /** There is nothing further to look at. */
  readonly isAll: boolean;
}

/** Collects a page of a feed. */
export class PageOfFeed {
  readonly events: Uint8Array[] = [];
  readonly numbers: number[] = [];
  #bytes = 0;

  get isFull(): boolean {
    return this.events.length >= PAGE_EVENTS_MAX || this.#bytes >= PAGE_BYTES_MAX;
  }

  add(number: number, event: Uint8Array): void {
    this.events.push(event);
    this.numbers.push(number);
    this.#bytes += event.length;
  }

  end(upTo: number, isAll: boolean): Found {
    return { events: this.events, numbers: this.numbers, upTo, isAll };
  }
}

/** What an event counts besides its bytes. */
const EVENT_BYTES = 128;
/** Fetched events stay for other watchers of the same subscription, as long as it holds no more than this. */
const FETCHED_BYTES_MAX = 64 * 1024;

export class Subscription {
  readonly id: string;
  readonly key: string;
  /** What its filter gets. */
  readonly watcher: readonly unknown[];
  /** The event number after which the subscription holds every event that is meant for it. */
  from: number;
  bytes = 0;
  /** The requests that use it, and when the last one ended. */
  requests = 0;
  usedMs = 0;
  /** Wakes the requests that wait. */
  readonly waiting = new Set<() => void>();
  /** A function of the feed has thrown at the event with this number. The subscription has got nothing since. */
  failure: { readonly number: number; readonly error: Error } | undefined;
  readonly #events: { readonly number: number; readonly event: Uint8Array }[] = [];

  constructor(id: string, key: string, watcher: readonly unknown[], from: number) {
    this.id = id;
    this.key = key;
    this.watcher = watcher;
    this.from = from;
  }

  add(number: number, event: Uint8Array): void {
    this.#events.push({ number, event });
    this.bytes += EVENT_BYTES + event.length;
  }

  /** `number` is not below `from`, and `last` is the number of the machine's last event. */
  after(number: number, last: number): Found {
    this.trim(FETCHED_BYTES_MAX, number);
    const page = new PageOfFeed();
    const events = this.#events;
    // From the end, since most of them have been fetched.
    for (let at = events.findLastIndex((each) => each.number <= number) + 1; at < events.length; at++) {
      const each = events[at]!;
      if (page.isFull) return page.end(each.number - 1, false);
      page.add(each.number, each.event);
    }
    return page.end(last, true);
  }

  /** Drops the oldest events, but none behind `upTo`. A watcher that needs them looks among those that the machine keeps. */
  trim(bytesMax: number, upTo = Infinity): void {
    let count = 0;
    for (const { number, event } of this.#events) {
      if (this.bytes <= bytesMax || number > upTo) break;
      this.bytes -= EVENT_BYTES + event.length;
      this.from = number;
      count++;
    }
    this.#events.splice(0, count);
  }

  wake(): void {
    for (const wake of this.waiting) wake();
  }
}
