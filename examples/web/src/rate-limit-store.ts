/** A store for express-rate-limit. A client's window begins with its first hit, and all replicas share the count. */

import { ReplicatedMap, type Caller } from '@gaios/recipes';
import type { ClientRateLimitInfo, Options, Store } from 'express-rate-limit';

const infoOf = (totalHits: number, expiresAt: number | undefined): ClientRateLimitInfo => ({
  totalHits,
  resetTime: expiresAt === undefined ? undefined : new Date(expiresAt),
});

export class RateLimitStore implements Store {
  readonly prefix: string;
  readonly #map: ReplicatedMap<number>;
  #windowMs = 0;

  /** Give each limiter a store with a prefix of its own. */
  constructor(caller: Caller, prefix: string) {
    this.#map = new ReplicatedMap(caller);
    this.prefix = prefix;
  }

  init({ windowMs }: Options): void {
    this.#windowMs = windowMs;
  }

  async get(key: string): Promise<ClientRateLimitInfo | undefined> {
    const entry = await this.#map.get(this.prefix + key);
    return entry && infoOf(entry.value, entry.expiresAt);
  }

  async increment(key: string): Promise<ClientRateLimitInfo> {
    const hits = await this.#map.increment(this.prefix + key, { expiresAt: Date.now() + this.#windowMs });
    return infoOf(hits.count, hits.expiresAt);
  }

  /** If the window has ended, the date in the past keeps the next window from beginning at -1. */
  async decrement(key: string): Promise<void> {
    await this.#map.increment(this.prefix + key, { by: -1, expiresAt: new Date(0) });
  }

  async resetKey(key: string): Promise<void> {
    await this.#map.delete(this.prefix + key);
  }
}
