/** A map from strings to values, with versions, expiries, counters, and its keys in order. */

import { reject } from '@gaios/handles/internal';
import { addedIn, markOwnMembers, presentMs, timerLeftMs } from '@gaios/machine/internal';
import { markEncodedField } from '@gaios/schemas/internal';
import { MAP_SM_ID } from '../shared/ids.ts';
import {
  leaseOf,
  LEASES_DEFAULT,
  LeasingMachine,
  ticketFields,
  toSend,
  withoutDrafts,
  type Ending,
  type Lease,
} from './leasing-machine.ts';
import { ttl, withExpiry, type MapExpiry, type NewExpiry } from './map-expiry.ts';
import { bytesLimit, changeLimits, countLimit, free, hasRoom, MIB, reserve } from './parts/limits.ts';
import { asEncoded, pack, unpack, type Packed } from './parts/packed.ts';
import { PAGE_MAX, pageFields, pageOf } from './parts/pages.ts';
import { data, described, integer, list, object, oneOf, optional, record, text } from './parts/schemas.ts';
import { deleteKey, insertKey, keysWith, sortedKeysOf } from './parts/sorted-keys.ts';
import { MapMachine as MapMachineV1, type MapEntry, type MapEvent } from './replay/map-machine.ts';

interface Entry {
  readonly value: Packed;
  readonly version: number;
  /** Only of a key that lives as long as a client. */
  readonly ticket: string | undefined;
  /** Absent unless the key has a date, so that other keys are stored as Gaios 0.9.0 stores them. */
  readonly expiresAt?: number;
}

/** How long a key is to live. With `keepExpiry`, the other fields apply only to a new key. */
type Lifetime = NewExpiry & { readonly ticket?: string; readonly keepExpiry?: boolean | undefined };

interface At {
  readonly nowMs: number;
}

export type MapChange<Value = unknown> =
  | { readonly type: 'set'; readonly key: string; readonly value: Value; readonly ttlMs?: number | undefined }
  | { readonly type: 'delete'; readonly key: string };

/** 0 stands for a key that does not exist. */
const expected = optional(integer(0));
const condition = record({ key: text, version: integer(0) });
const setting = record({ type: oneOf('set', 'delete'), key: text, value: data, ttlMs: ttl });
const deleting = record({ type: oneOf('delete'), key: text });
const change = described<MapChange>(setting.json, (value) =>
  ((value as MapChange | null)?.type === 'delete' ? deleting : setting)(value),
);

const initial = () => ({
  version: 0,
  entries: new Map<string, Entry>(),
  sorted: sortedKeysOf([]),
  /** By ticket. */
  ephemeralKeys: new Map<string, string>(),
  leases: new Map<string, Lease>(),
  usage: { count: 0, bytes: 0 },
  limits: { keysMax: 200_000, bytesMax: 128 * MIB, leasesMax: LEASES_DEFAULT },
});

const bytesOf = (key: string, value: Packed): number => Buffer.byteLength(key) + value.length;

const dated = <T extends object>(fields: T, expiresAt: number | undefined): T & { expiresAt?: number } =>
  expiresAt === undefined ? fields : { ...fields, expiresAt };

export class MapMachine extends LeasingMachine<{ event: MapEvent }> {
  static readonly smId: number = MAP_SM_ID;
  static readonly smName: string = 'map';
  static readonly version: number = 2;
  static readonly previous: new () => object = MapMachineV1;

  static migrate(this: void, old: MapMachineV1['state']): MapMachine['state'] {
    const state = { ...initial(), version: old.version, sorted: sortedKeysOf(old.sortedKeys) };
    for (const [key, { value, version }] of old.entries) {
      const packed = pack(value);
      state.entries.set(key, { value: packed, version, ticket: undefined });
      state.usage.count++;
      state.usage.bytes += bytesOf(key, packed);
    }
    return state;
  }

  state = initial();

  set = this.command(
    object({ key: text, value: data, ttlMs: ttl, ifVersion: expected }),
    ({ key, value: given, ttlMs, ifVersion }, at) => {
      const value = pack(given);
      withoutDrafts(
        this,
        () => !this.#isDue(key, at) && this.#has(key, ifVersion) && this.#hasRoom(key, value),
      );
      this.#expireIfDue(key, at);
      return this.#has(key, ifVersion) ? this.#set(key, value, { ttlMs }, given) : reject('VERSION_DIFFERS');
    },
  );

  // Users' subclasses may have members of their own, such as `increment`. So the next three avoid the obvious names.

  setWithExpiry = addedIn(
    '0.10.0',
    this.command(
      withExpiry({ key: text, value: data, ifVersion: expected, keepExpiry: optional(oneOf(true, false)) }),
      ({ key, value, ifVersion, ...lifetime }, at) => {
        this.#expireIfDue(key, at);
        if (!this.#has(key, ifVersion)) return reject('VERSION_DIFFERS');
        if (lifetime.keepExpiry === true && this.#isEphemeral(key)) return reject('EPHEMERAL');
        return this.#set(key, pack(value), lifetime);
      },
    ),
  );

  /** A missing key counts as 0, and only such a key gets the expiry. */
  incrementCount = addedIn(
    '0.10.0',
    this.command(
      withExpiry({ key: text, by: optional(integer(Number.MIN_SAFE_INTEGER)) }),
      ({ key, by = 1, ...expiry }, at) => {
        this.#expireIfDue(key, at);
        if (this.#isEphemeral(key)) return reject('EPHEMERAL');
        const old = this.state.entries.get(key);
        const before = old === undefined ? 0 : unpack(old.value);
        if (!Number.isSafeInteger(before)) return reject('NOT_AN_INTEGER');
        const count = (before as number) + by;
        if (!Number.isSafeInteger(count)) return reject('COUNTER_OVERFLOW');
        // A new timer cannot be read until the handler has ended.
        const ends =
          this.#expiryOf(key) ??
          dated(expiry.ttlMs === undefined ? {} : { ttlMs: expiry.ttlMs }, expiry.expiresAt);
        return { count, version: this.#set(key, pack(count), { keepExpiry: true, ...expiry }), ...ends };
      },
    ),
  );

  /** Without an expiry, the key stays for good. Returns whether the key exists. */
  setKeyExpiry = addedIn(
    '0.10.0',
    this.command(withExpiry({ key: text }), ({ key, ...expiry }, at) => {
      this.#expireIfDue(key, at);
      if (this.#isEphemeral(key)) return reject('EPHEMERAL');
      const entry = this.state.entries.get(key);
      if (entry !== undefined) this.#set(key, entry.value, expiry);
      return entry !== undefined;
    }),
  );

  /** Sets a key that lives as long as the lease of the ticket. A repeat with the same ticket changes nothing. */
  setEphemeral = this.command(
    object({ ...ticketFields, key: text, value: data, ifVersion: expected }),
    ({ ticket, seen, key, value, ifVersion }, at) => {
      const { entries, ephemeralKeys } = this.state;
      const revision = this.attach(ticket, seen, at);
      const known = ephemeralKeys.get(ticket);
      if (known !== undefined) return { revision, version: (entries.get(known) as Entry).version };
      this.#expireIfDue(key, at);
      if (!this.#has(key, ifVersion)) return reject('VERSION_DIFFERS');
      ephemeralKeys.set(ticket, key);
      return { revision, version: this.#set(key, pack(value), { ticket }) };
    },
  );

  /** Returns whether it has deleted the key. */
  delete = this.command(object({ key: text, ifVersion: expected }), ({ key, ifVersion }, at) => {
    withoutDrafts(this);
    this.#expireIfDue(key, at);
    return this.#has(key, ifVersion) && this.#remove(key, 'deleted') > 0;
  });

  /** Deletes one page of keys. Returns their number, and where to go on if there are more. */
  deletePrefix = this.command(object(pageFields), ({ prefix, after, limit }, at) => {
    const { items, hasMore } = pageOf(keysWith(this.state.sorted, prefix, after), limit);
    let count = 0;
    for (const key of items) {
      this.#expireIfDue(key, at);
      if (this.#remove(key, 'deleted') > 0) count++;
    }
    return { count, after: hasMore ? items.at(-1) : undefined };
  });

  /** Makes all changes or none. Returns the version of each change; 0 for a key that was not there to delete. */
  transaction = this.command(
    object({ conditions: optional(list(condition, PAGE_MAX)), changes: list(change, PAGE_MAX) }),
    ({ conditions = [], changes }, at) => {
      for (const { key } of [...conditions, ...changes]) this.#expireIfDue(key, at);
      if (!conditions.every(({ key, version }) => this.#has(key, version))) return reject('VERSION_DIFFERS');
      return changes.map((each) =>
        each.type === 'set'
          ? this.#set(each.key, pack(each.value), { ttlMs: each.ttlMs }, each.value)
          : this.#remove(each.key, 'deleted'),
      );
    },
  );

  configure = this.command(
    object({ keysMax: countLimit, bytesMax: bytesLimit, leasesMax: countLimit }),
    (limits) => changeLimits(this.state.limits, limits),
  );

  get = this.view(object({ key: text }), ({ key }, at) =>
    this.#isHidden(key, at) ? undefined : this.#read(key),
  );

  getKeyExpiry = this.view(object({ key: text }), ({ key }, at) =>
    this.#isHidden(key, at) ? undefined : this.#expiryOf(key),
  );

  /** One page of the keys with a prefix, in order of their UTF-16 code units. */
  range = this.view(object(pageFields), ({ prefix, after, limit }, at) => {
    const { sorted, entries } = this.state;
    const { items, hasMore } = pageOf(this.#visible(keysWith(sorted, prefix, after), at), limit, (key) =>
      bytesOf(key, (entries.get(key) as Entry).value),
    );
    return { entries: items.map((key) => this.#read(key) as MapEntry), hasMore, cursor: at.cursor };
  });

  usage = this.view(({ cursor }) => {
    const { usage, leases, limits } = this.state;
    return { keys: usage.count, bytes: usage.bytes, leases: leases.size, limits, cursor };
  });

  changes = this.feed(object({ prefix: text }), { by: ({ key }) => key, prefix: ({ prefix }) => prefix });

  expire = this.timer<string>((key) => void this.#remove(key, 'expired'));

  constructor() {
    super();
    // A node refuses the added calls if a subclass has replaced the older ones, since it may have put a guard there.
    markOwnMembers(this.get, this.set, this.delete);
    markOwnMembers(this.getKeyExpiry, this.setWithExpiry, this.incrementCount, this.setKeyExpiry);
    markEncodedField('value', this.set, this.setWithExpiry, this.setEphemeral, this.transaction);
  }

  protected ended(ticket: string, ending: Ending): void {
    const key = this.state.ephemeralKeys.get(ticket);
    if (key !== undefined) this.#remove(key, ending === 'expired' ? 'expired' : 'deleted');
  }

  /** Whether the key's date has come. Its timer can be late, above all after an outage. */
  #isDue(key: string, { nowMs }: At): boolean {
    return (this.state.entries.get(key)?.expiresAt ?? Infinity) <= nowMs;
  }

  #expireIfDue(key: string, at: At): void {
    if (this.#isDue(key, at)) this.#remove(key, 'expired');
  }

  /** `#isDue` for views. It reads the clock only for a key with a date. */
  #isHidden(key: string, at: At): boolean {
    const expiresAt = this.state.entries.get(key)?.expiresAt;
    return expiresAt !== undefined && expiresAt <= presentMs(this, at);
  }

  *#visible(keys: Iterable<string>, at: At): Generator<string> {
    const { entries } = this.state;
    let nowMs: number | undefined;
    for (const key of keys) {
      const { expiresAt } = entries.get(key) as Entry;
      if (expiresAt === undefined || expiresAt > (nowMs ??= presentMs(this, at))) yield key;
    }
  }

  #isEphemeral(key: string): boolean {
    return this.state.entries.get(key)?.ticket !== undefined;
  }

  #expiryOf(key: string): MapExpiry | undefined {
    const entry = this.state.entries.get(key);
    if (entry === undefined) return undefined;
    if (entry.ticket !== undefined) return { ephemeral: true };
    if (entry.expiresAt !== undefined) return { expiresAt: entry.expiresAt };
    const ttlMs = timerLeftMs(this, 'expire', key);
    return ttlMs === undefined ? {} : { ttlMs };
  }

  #has(key: string, version: number | undefined): boolean {
    return version === undefined || version === (this.state.entries.get(key)?.version ?? 0);
  }

  #hasRoom(key: string, value: Packed): boolean {
    const { usage, limits } = this.state;
    return hasRoom(usage, { count: 1, bytes: bytesOf(key, value) }, limits.keysMax, limits.bytesMax);
  }

  #read(key: string): MapEntry | undefined {
    const entry = this.state.entries.get(key);
    return entry && dated({ key, value: asEncoded(entry.value), version: entry.version }, entry.expiresAt);
  }

  /** `given` is as in `asEncoded`. */
  #set(key: string, value: Packed, lifetime: Lifetime, given?: unknown): number {
    const { state } = this;
    const old = state.entries.get(key);
    const { ttlMs, ticket } = lifetime;
    const keepsExpiry = old !== undefined && lifetime.keepExpiry === true;
    const { expiresAt } = keepsExpiry ? old : lifetime;
    const growth =
      old === undefined
        ? { count: 1, bytes: bytesOf(key, value) }
        : { count: 0, bytes: value.length - old.value.length };
    reserve(state.usage, growth, state.limits, ['keysMax', 'bytesMax']);
    if (old === undefined) insertKey(state.sorted, key);
    else if (!keepsExpiry) this.#endLife(key, old, ticket);
    const version = ++state.version;
    state.entries.set(key, dated({ value, version, ticket }, expiresAt));
    if (!keepsExpiry && expiresAt !== undefined) this.expire.set(key, expiresAt, key);
    if (!keepsExpiry && ttlMs !== undefined) this.expire.after(key, ttlMs, key);
    this.emit(dated({ type: 'set', key, value: toSend(this, value, given), version }, expiresAt));
    return version;
  }

  /** Returns the version of the change; 0 if there is no such key. */
  #remove(key: string, type: 'deleted' | 'expired'): number {
    const { state } = this;
    const entry = state.entries.get(key);
    if (entry === undefined) return 0;
    this.#endLife(key, entry);
    free(state.usage, bytesOf(key, entry.value));
    state.entries.delete(key);
    deleteKey(state.sorted, key);
    this.emit({ type, key, version: ++state.version });
    return state.version;
  }

  /** A client that replaces its own key need not be told. */
  #endLife(key: string, { ticket }: Entry, successor?: string): void {
    if (ticket === undefined) return void this.expire.cancel(key);
    this.state.ephemeralKeys.delete(ticket);
    if (successor !== undefined && leaseOf(successor) === leaseOf(ticket)) this.detach(ticket);
    else this.revoke(ticket);
  }
}
