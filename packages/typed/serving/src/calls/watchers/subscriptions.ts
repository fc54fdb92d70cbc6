/**
 * Hands a machine's events to the watchers of its feeds (packages/typed/serving/README.md, "Feeds"). A subscription outlasts its
 * requests, and keeps its own events. So the machine may drop any number of other events while a watcher is busy. Nothing
 * depends on a subscription: without one, a watcher searches the events that the machine keeps.
 */

import { decodeState } from '@gaios/codec';
import { Feed, type Definition, type Failure, type Header, type Store } from '@gaios/machine';
import { EVENTS_WAIT_MS } from '@gaios/handles/internal';
import type { Due } from '@gaios/engine/internal';
import { FeedIndex } from './feed-index.ts';
import type { LocalMachine } from '../../machines/local-machine.ts';
import { PageOfFeed, Subscription, type Found } from './subscription.ts';

/** A subscription ends between one and two of these after its last request, ms. */
const LINGER_MS = 30_000;
/** Beyond this many, a subscription ends with its last request. */
const LINGERING_MAX = 16_384;
/** What one subscription may hold, and all of a machine. */
const BYTES_MAX = 4 * 1024 * 1024;
const ALL_BYTES_MAX = 64 * 1024 * 1024;

export interface Watcher {
  /** The version that has checked the argument. */
  readonly definition: Definition;
  readonly name: string;
  readonly argument: Uint8Array;
  readonly caller: Uint8Array | undefined;
}

/** One request of a watcher. */
export interface Watch {
  /** @throws GaiosError MACHINE_QUERY_FAILED */
  after(number: number): Found | 'compacted' | 'ahead';
  /** Resolves when there may be an event for it, or after `EVENTS_WAIT_MS`. */
  next(signal: AbortSignal | undefined): Promise<void>;
  end(): void;
}

interface Held {
  readonly index: FeedIndex;
  readonly subscription: Subscription;
}

export class Subscriptions implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #machine: LocalMachine;
  readonly #failed: (failure: Failure) => void;
  /** The index of each feed, by the feed's name. All belong to the version in `#definition`. */
  readonly #indexes = new Map<string, FeedIndex>();
  #definition: Definition | undefined;
  #count = 0;
  #bytes = 0;
  /** The number of the last event that was handed on, and the events behind it. */
  #last = 0;
  #emitted: Uint8Array[] = [];

  constructor(machine: LocalMachine, failed: (failure: Failure) => void) {
    this.#machine = machine;
    this.#failed = failed;
  }

  get hasAny(): boolean {
    return this.#count > 0;
  }

  watch(watcher: Watcher): Watch {
    const machine = this.#machine;
    let held: Held | undefined;
    const end = (): void => held && this.#release(held);
    const after = (number: number): ReturnType<Watch['after']> =>
      machine.replica.read(machine.group.groupIdx, (store) => {
        const header = store.readHeader();
        const isInForce = this.#catchUp(header) === watcher.definition;
        // The watcher asks again, and the new version checks its argument.
        if (!isInForce) return new PageOfFeed().end(number, false);
        if (held === undefined || (!isLive(held) && (held.subscription.failure?.number ?? 0) <= number))
          held = this.#hold(watcher);
        return number > header.eventsEmitted ? 'ahead' : this.#after(held, number, store, header);
      });
    const next: Watch['next'] = (signal) =>
      machine.waitAmong((held as Held).subscription.waiting, EVENTS_WAIT_MS, signal);
    return { after, next, end };
  }

  /** A transaction that was rolled back emits its events again. */
  emitted(number: number, event: Uint8Array): void {
    const at = number - this.#last - 1;
    if (this.#count > 0 && at >= 0 && at <= this.#emitted.length) this.#emitted[at] = event;
  }

  /** Called when the group has executed something, or loaded a checkpoint. */
  executed(): void {
    if (this.#count === 0) return;
    const caughtUp = this.#machine.peek((replica, groupIdx) =>
      replica.read(groupIdx, (store) => this.#catchUp(store.readHeader())),
    );
    if (caughtUp === undefined) this.clear();
  }

  clear(): void {
    for (const index of this.#indexes.values())
      for (const subscription of index.subscriptions.values()) this.#remove({ index, subscription });
    this.#indexes.clear();
    this.#emitted = [];
    this.#machine.shared.deadlines.remove(this);
  }

  onDue(nowMs: number): void {
    for (const index of this.#indexes.values())
      for (const subscription of index.subscriptions.values())
        if (subscription.requests === 0 && subscription.usedMs <= nowMs - LINGER_MS)
          this.#remove({ index, subscription });
    if (this.#count === 0) this.clear();
    else this.#machine.shared.deadlines.set(this, nowMs + LINGER_MS);
  }

  #after({ index, subscription }: Held, after: number, store: Store, header: Header): Found | 'compacted' {
    if (after < subscription.from) {
      const found = index.search(subscription, after, store, header);
      if (found === 'compacted' || found.events.length > 0 || found.upTo < subscription.from) return found;
    }
    const { failure, bytes } = subscription;
    const found = subscription.after(Math.max(after, subscription.from), header.eventsEmitted);
    if (failure === undefined) {
      this.#bytes += subscription.bytes - bytes;
      return found;
    }
    const upTo = found.numbers?.at(-1);
    if (upTo === undefined) throw failure.error;
    return { ...found, upTo };
  }

  /** Hands on the events that were committed since the last call. Returns the version in force. */
  #catchUp({ eventsEmitted }: Header): Definition | undefined {
    const definition = this.#machine.replica.inForce(this.#machine.group.groupIdx);
    const count = eventsEmitted - this.#last;
    // A checkpoint brings events that nobody has emitted here.
    if (definition !== this.#definition || count < 0 || count > this.#emitted.length) this.clear();
    else if (count > 0) this.#handOn(this.#emitted.splice(0, count));
    this.#definition = definition;
    this.#last = eventsEmitted;
    return definition;
  }

  #handOn(events: readonly Uint8Array[]): void {
    const served = new Set<Subscription>();
    for (const [at, bytes] of events.entries()) {
      const event = decodeState(bytes);
      for (const index of this.#indexes.values()) {
        for (const subscription of this.#passedBy(index, this.#last + at + 1, event)) {
          this.#bytes -= subscription.bytes;
          subscription.add(this.#last + at + 1, bytes);
          this.#bytes += subscription.bytes;
          served.add(subscription);
        }
      }
    }
    for (const subscription of served) {
      subscription.wake();
      if (subscription.failure !== undefined) continue;
      this.#bytes -= subscription.bytes;
      subscription.trim(Math.min(BYTES_MAX, Math.max(0, ALL_BYTES_MAX - this.#bytes)));
      this.#bytes += subscription.bytes;
    }
  }

  /**
   * Returns the subscriptions whose filter the event passes. If a function of the feed throws, the subscriptions that
   * depend on its answer fail, so that none of them skips the event.
   */
  #passedBy(index: FeedIndex, number: number, event: unknown): Subscription[] {
    const fail = (subscription: Subscription, error: unknown): void => {
      subscription.failure = { number, error: error as Error };
      this.#remove({ index, subscription });
    };
    const passed: Subscription[] = [];
    if (index.subscriptions.size === 0) return passed;
    try {
      for (const subscription of index.candidatesFor(event)) {
        try {
          if (index.feed.passes(event, subscription.watcher)) passed.push(subscription);
        } catch (error) {
          fail(subscription, error);
        }
      }
    } catch (error) {
      for (const subscription of index.subscriptions.values()) fail(subscription, error);
    }
    return passed;
  }

  #hold({ definition, name, argument, caller }: Watcher): Held {
    const around = <T>(body: () => T, mayHang: boolean): T =>
      this.#machine.runFeed(name, body, definition, mayHang);
    const index = this.#indexes.get(name) ?? new FeedIndex(new Feed(definition, name, this.#failed, around));
    const watcher = index.feed.watcherOf(argument, caller);
    const key = index.feed.keyOf(watcher);
    const id = index.feed.hasFilter ? `${textOf(argument)} ${textOf(caller)} ${key}` : key;
    let subscription = index.subscriptions.get(id);
    if (subscription === undefined) {
      const { clock, deadlines } = this.#machine.shared;
      subscription = new Subscription(id, key, watcher, this.#last);
      this.#indexes.set(name, index);
      index.add(subscription);
      this.#count++;
      if (this.heapIndex < 0) deadlines.set(this, clock.monotonicMs() + LINGER_MS);
    }
    subscription.requests++;
    return { index, subscription };
  }

  #release(held: Held): void {
    const { subscription } = held;
    subscription.usedMs = this.#machine.shared.clock.monotonicMs();
    if (--subscription.requests === 0 && this.#count > LINGERING_MAX && isLive(held)) this.#remove(held);
  }

  #remove({ index, subscription }: Held): void {
    index.delete(subscription);
    this.#count--;
    this.#bytes -= subscription.bytes;
    subscription.wake();
  }
}

const isLive = ({ index, subscription }: Held): boolean =>
  index.subscriptions.get(subscription.id) === subscription;

const textOf = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString('base64');
