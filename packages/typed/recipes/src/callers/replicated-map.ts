/** A linearizable map from strings to values (docs/typed/recipes.md). */

import {
  isRejection,
  type HandleOptions,
  type MachineCallOptions,
  type Rejection,
} from '@gaios/handles/internal';
import type { WatchedEvent, WatchOptions } from '@gaios/machine/caller';
import type { MapChange, MapMachine } from '../machines/map-machine.ts';
import type { MapEntry, MapEvent } from '../machines/replay/map-machine.ts';
import type { MapExpiry } from '../machines/map-expiry.ts';
import { millisecondsOf } from '../shared/dates.ts';
import { MAP_SM_ID } from '../shared/ids.ts';
import { ephemeralKeysOf, type EphemeralKeys } from './ephemeral-keys.ts';
import type { Caller } from './link/caller.ts';
import { failure, inSteps, unlessFull } from './link/errors.ts';
import { checkTtl } from './link/lease.ts';
import { linkTo, type Link } from './link/link.ts';
import { CALL, checked, checkText, COMMAND, invalid, pageCall, type PageOptions } from './link/options.ts';

export interface SetOptions extends MachineCallOptions {
  /** The key is deleted after this time, unless it is set again, ms. The time pauses during an outage. Default: never. */
  readonly ttlMs?: number | undefined;
  /**
   * In place of `ttlMs`: a `Date`, or ms since 1970. No read returns the key after this time, even after an outage.
   * But a write that was sent before this time can still renew a key that a read has shown as gone.
   *
   * The call fails with `CLOCK_AHEAD` if the group's agreed time is so far ahead that the key would lose over a tenth of its life.
   */
  readonly expiresAt?: Date | number | undefined;
  /** A key that exists keeps its expiry. `ttlMs` or `expiresAt` then applies only to a new key. */
  readonly keepExpiry?: boolean | undefined;
  /** The key lives as long as this client. If the client dies, the key expires after `ttlMs`, by default 10,000. */
  readonly ephemeral?: boolean | undefined;
}

export interface IncrementOptions extends MachineCallOptions {
  /** An integer, which may be negative. Default 1. */
  readonly by?: number | undefined;
  /** The time to live of a new key, ms. A key that exists keeps its expiry. */
  readonly ttlMs?: number | undefined;
  /** In place of `ttlMs`: the date of a new key, as a `Date` or in ms since 1970. */
  readonly expiresAt?: Date | number | undefined;
}

export interface RangeOptions extends PageOptions {}

export interface MapPage<Value> {
  readonly entries: readonly MapEntry<Value>[];
  readonly hasMore: boolean;
  /** A `watch` after this cursor gets the changes that the page does not show. */
  readonly cursor: string;
}

export interface MapTransaction<Value> {
  /** Each key must have its version; 0: it must not exist. */
  readonly conditions?: readonly { readonly key: string; readonly version: number }[] | undefined;
  readonly changes: readonly MapChange<Value>[];
}

export interface MapLimits {
  /** Default 200,000. */
  readonly keysMax: number;
  /** The size of all keys and values. Default 128 MiB. */
  readonly bytesMax: number;
  /** A client has one lease for each time to live that it uses. Default 100,000. */
  readonly leasesMax: number;
}

export interface MapUsage {
  readonly keys: number;
  readonly bytes: number;
  readonly leases: number;
  readonly limits: MapLimits;
}

const EPHEMERAL_TTL_MS = 10_000;

/** @throws CallError NOT_AN_INTEGER, COUNTER_OVERFLOW, INVALID_ARGUMENT, MACHINE_FULL, NOT_EXECUTED */
const unlessRefused = <T>(key: string, result: T): Exclude<T, Rejection> => {
  const code = isRejection(result) ? result.code : undefined;
  if (code === 'NOT_AN_INTEGER' || code === 'COUNTER_OVERFLOW')
    throw failure(code, undefined, { facts: { key } });
  if (code === 'EPHEMERAL') throw invalid('the key is ephemeral, so it can only be replaced or deleted');
  // A repeat has found the placeholder of a first use that failed (docs/internals/recipes.md, "Added commands").
  if (code === 'LEASE_GONE')
    throw failure('NOT_EXECUTED', 'the map refused an earlier attempt of this call; make a new call');
  return unlessFull(result);
};

export class ReplicatedMap<Value = unknown> {
  readonly #link: Link<MapMachine>;
  readonly #ephemeral: EphemeralKeys;

  constructor(caller: Caller, where?: HandleOptions) {
    this.#link = linkTo(caller, MAP_SM_ID, where);
    this.#ephemeral = ephemeralKeysOf(this.#link);
  }

  get(key: string, options?: MachineCallOptions): Promise<MapEntry<Value> | undefined> {
    return this.#link.machine.get({ key }, options) as Promise<MapEntry<Value> | undefined>;
  }

  /** Resolves with the key's new version. */
  set(key: string, value: Value, options: SetOptions = {}): Promise<number> {
    return this.#set(key, value, undefined, options) as Promise<number>;
  }

  /** Sets the key only if it has this version; 0: only if it does not exist. Undefined: it has another. */
  compareAndSet(
    key: string,
    version: number,
    value: Value,
    options: SetOptions = {},
  ): Promise<number | undefined> {
    // In plain JavaScript, `entry?.version` may be undefined, which must not set the key whatever its version.
    return this.#set(key, value, version ?? 0, options);
  }

  /** Adds to an integer in one atomic step. A missing key counts as 0. Resolves with the new count, and the key's expiry. */
  async increment(
    key: string,
    options: IncrementOptions = {},
  ): Promise<MapExpiry & { readonly count: number; readonly version: number }> {
    const { by, ttlMs, expiresAt, ...call } = checked(options, 'by', 'ttlMs', 'expiresAt', ...COMMAND);
    const argument = { key, by, ttlMs, expiresAt: millisecondsOf(expiresAt) };
    return unlessRefused(key, await this.#link.machine.incrementCount(argument, call));
  }

  /** When the key expires. Undefined: there is no such key. */
  getExpiry(key: string, options?: MachineCallOptions): Promise<MapExpiry | undefined> {
    return this.#link.machine.getKeyExpiry({ key }, options);
  }

  /** Replaces the key's expiry, and keeps its value. `{ expiresAt: null }` means never. Resolves with whether the key exists. */
  async setExpiry(
    key: string,
    options: MachineCallOptions & ({ readonly ttlMs: number } | { readonly expiresAt: Date | number | null }),
  ): Promise<boolean> {
    const { ttlMs, expiresAt, ...call } = checked(options as SetOptions, 'ttlMs', 'expiresAt', ...COMMAND);
    if ((ttlMs === undefined) === (expiresAt === undefined))
      throw invalid(
        'setExpiry needs either ttlMs or expiresAt; pass { expiresAt: null } to keep the key for good',
      );
    const argument = { key, ttlMs, expiresAt: millisecondsOf(expiresAt ?? undefined) };
    return unlessRefused(key, await this.#link.machine.setKeyExpiry(argument, call));
  }

  /** Resolves with whether it has deleted the key. With `ifVersion`, only that version is deleted. */
  async delete(
    key: string,
    options: MachineCallOptions & { readonly ifVersion?: number | undefined } = {},
  ): Promise<boolean> {
    const { ifVersion, ...call } = checked(options, 'ifVersion', ...COMMAND);
    this.#ephemeral.disown(key);
    return this.#link.machine.delete({ key, ifVersion }, call);
  }

  /** Deletes the keys with a prefix, 1,000 in each command. Resolves with their number. */
  async deletePrefix(prefix: string, options: MachineCallOptions = {}): Promise<number> {
    const { machine } = this.#link;
    checked(options, ...CALL);
    checkText('the prefix', prefix);
    this.#ephemeral.disownPrefix(prefix);
    let after: string | undefined;
    return inSteps(async () => {
      const page = await machine.deletePrefix({ prefix, after }, options);
      after = page.after;
      return { count: page.count, hasMore: after !== undefined };
    });
  }

  /** Makes all changes if all conditions hold, and resolves with the version of each. Otherwise it resolves with undefined. */
  async transaction(
    transaction: MapTransaction<Value>,
    options?: MachineCallOptions,
  ): Promise<readonly number[] | undefined> {
    for (const change of Array.isArray(transaction?.changes) ? transaction.changes : [])
      this.#ephemeral.disown(change?.key);
    const result = await this.#link.machine.transaction(transaction, options);
    return isRejection(result) && result.code === 'VERSION_DIFFERS' ? undefined : unlessFull(result);
  }

  /** One page of the keys with a prefix, in order. */
  async range(prefix: string, options: RangeOptions = {}): Promise<MapPage<Value>> {
    return this.#link.machine.range(...pageCall(prefix, options)) as Promise<MapPage<Value>>;
  }

  /** The changes of the keys with a prefix. */
  watch(prefix: string, options: WatchOptions = {}): AsyncIterableIterator<WatchedEvent<MapEvent<Value>>> {
    checkText('the prefix', prefix);
    const changes = this.#link.machine.watch('changes', {
      argument: { prefix },
      ...checked(options, 'after', 'signal'),
    });
    return changes as AsyncIterableIterator<WatchedEvent<MapEvent<Value>>>;
  }

  /** What the map uses, and may use. */
  async usage(options?: MachineCallOptions): Promise<MapUsage> {
    const { cursor: _, ...usage } = await this.#link.machine.usage(options);
    return usage;
  }

  /** Changes the limits that you name, for the whole group. The cluster stores them. */
  setLimits(limits: Partial<MapLimits>, options?: MachineCallOptions): Promise<void> {
    return this.#link.machine.configure(limits, options);
  }

  async #set(
    key: string,
    value: Value,
    ifVersion: number | undefined,
    options: SetOptions,
  ): Promise<number | undefined> {
    checked(options, 'ttlMs', 'expiresAt', 'keepExpiry', 'ephemeral', ...COMMAND);
    const { ttlMs, expiresAt, keepExpiry = false, ephemeral = false, ...call } = options;
    if (typeof keepExpiry !== 'boolean') throw invalid('keepExpiry must be true or false');
    const added = keepExpiry ? 'keepExpiry' : expiresAt === undefined ? undefined : 'expiresAt';
    if (typeof ephemeral !== 'boolean') throw invalid('ephemeral must be true or false');
    if (ephemeral) {
      if (added !== undefined) throw invalid(`an ephemeral key cannot have ${added}`);
      const terms = { key, value, ttlMs: ttlMs ?? EPHEMERAL_TTL_MS, ifVersion };
      checkTtl('ttlMs', terms.ttlMs, this.#link.timing);
      return this.#ephemeral.set(terms, checked(call, ...CALL));
    }
    if (!keepExpiry) this.#ephemeral.disown(key);
    const { machine } = this.#link;
    const terms = { key, value, ttlMs, ifVersion };
    const result = await (added === undefined
      ? machine.set(terms, call)
      : machine.setWithExpiry({ expiresAt: millisecondsOf(expiresAt), keepExpiry, ...terms }, call));
    return isRejection(result) && result.code === 'VERSION_DIFFERS' ? undefined : unlessRefused(key, result);
  }
}
