/** A linearizable map from strings to values (docs/recipes.md). */

import { isRejection, type Handle, type HandleOptions, type MachineCallOptions } from '@gaios/machine/caller';
import type { Rejection, WatchedEvent, WatchOptions } from '@gaios/machine/caller';
import type { MapEntry, MapEvent, MapMachine } from '../machines/map-machine.ts';
import { MAP_SM_ID } from '../shared/ids.ts';
import { unlessFull, type Caller } from './caller.ts';
import { filtered } from './filtered.ts';
import { CALL, checked, checkText } from './options.ts';

export interface SetOptions extends MachineCallOptions {
  /** The key is deleted after this time, unless it is set again, ms. Default: never. */
  readonly ttlMs?: number | undefined;
}

export interface RangeOptions extends MachineCallOptions {
  /** The last key of the page before. */
  readonly after?: string | undefined;
  /** Default and at most 1,000. A page with large values has fewer. */
  readonly limit?: number | undefined;
}

export interface MapPage<Value> {
  readonly entries: readonly MapEntry<Value>[];
  readonly hasMore: boolean;
  /** A `watch` after this cursor gets the changes that the page does not show. */
  readonly cursor: string;
}

export class ReplicatedMap<Value = unknown> {
  readonly #machine: Handle<MapMachine>;

  constructor(caller: Caller, where?: HandleOptions) {
    this.#machine = caller.machine<MapMachine>(MAP_SM_ID, where);
  }

  get(key: string, options?: MachineCallOptions): Promise<MapEntry<Value> | undefined> {
    return this.#machine.get({ key }, options) as Promise<MapEntry<Value> | undefined>;
  }

  /** Resolves with the key's new version. */
  async set(key: string, value: Value, options: SetOptions = {}): Promise<number> {
    const { ttlMs, ...call } = checked(options, 'ttlMs', ...CALL);
    return unlessFull((await this.#machine.set({ key, value, ttlMs }, call)) as number | Rejection<'FULL'>);
  }

  /** Sets the key only if it has this version; 0: only if it does not exist. Undefined: it has another. */
  async compareAndSet(
    key: string,
    version: number,
    value: Value,
    options: SetOptions = {},
  ): Promise<number | undefined> {
    const { ttlMs, ...call } = checked(options, 'ttlMs', ...CALL);
    // In plain JavaScript, `entry?.version` may be undefined, which must not set the key whatever its version.
    const result = await this.#machine.set({ key, value, ttlMs, ifVersion: version ?? 0 }, call);
    if (isRejection(result) && result.code === 'VERSION_DIFFERS') return undefined;
    return unlessFull(result as number | Rejection<'FULL'>);
  }

  /** Resolves with whether it has deleted the key. With `ifVersion`, only that version is deleted. */
  async delete(
    key: string,
    options: MachineCallOptions & { readonly ifVersion?: number | undefined } = {},
  ): Promise<boolean> {
    const { ifVersion, ...call } = checked(options, 'ifVersion', ...CALL);
    return this.#machine.delete({ key, ifVersion }, call);
  }

  /** One page of the keys with a prefix, in order. */
  async range(prefix: string, options: RangeOptions = {}): Promise<MapPage<Value>> {
    const { after, limit, ...call } = checked(options, 'after', 'limit', ...CALL);
    return this.#machine.range({ prefix, after, limit }, call) as Promise<MapPage<Value>>;
  }

  /** The changes of the keys with a prefix. */
  watch(prefix: string, options?: WatchOptions): AsyncIterableIterator<WatchedEvent<MapEvent<Value>>> {
    checkText('the prefix', prefix);
    const events = this.#machine.watch(options) as AsyncIterableIterator<WatchedEvent<MapEvent<Value>>>;
    return filtered(events, ({ key }) => key.startsWith(prefix));
  }
}
