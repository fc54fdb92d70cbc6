/** A store for Keyv 5, which serializes the values itself. */

import { ReplicatedMap, type Caller } from '@gaios/recipes';

export class KeyvStore {
  /** Keyv sets it, so give each `Keyv` a store of its own. */
  namespace: string | undefined;
  /** Keyv expects every store to have its options here. */
  readonly opts = {};
  readonly #map: ReplicatedMap<string>;

  constructor(caller: Caller) {
    this.#map = new ReplicatedMap(caller);
  }

  async get(key: string): Promise<string | undefined> {
    return (await this.#map.get(this.#prefix() + key))?.value;
  }

  async set(key: string, value: string, ttlMs?: number): Promise<void> {
    const expiresAt = ttlMs === undefined ? undefined : Date.now() + ttlMs;
    await this.#map.set(this.#prefix() + key, value, { expiresAt });
  }

  delete(key: string): Promise<boolean> {
    return this.#map.delete(this.#prefix() + key);
  }

  async clear(): Promise<void> {
    await this.#map.deletePrefix(this.#prefix());
  }

  #prefix(): string {
    return `cache/${encodeURIComponent(this.namespace ?? '')}/`;
  }
}
