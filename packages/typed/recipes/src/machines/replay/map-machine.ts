/** Version 1, which never changes. A map from strings to values, with versions, times to live, and its keys in order. */

import { Machine } from '@gaios/machine/internal';
import { reject } from '@gaios/handles/internal';
import { MAP_SM_ID } from '../../shared/ids.ts';
import { reserve } from './capacity.ts';
import { data, DATA_BYTES_MAX, duration, integer, object, optional, sizeOf, text } from '../parts/schemas.ts';
import { countBelow } from '../parts/sorted-keys.ts';

export interface MapEntry<Value = unknown> {
  readonly key: string;
  readonly value: Value;
  /** Higher than that of every earlier change of any key. */
  readonly version: number;
  /** The key's date, in ms since 1970. Only a key that was given `expiresAt` has it. */
  readonly expiresAt?: number;
}

export type MapEvent<Value = unknown> =
  | ({ readonly type: 'set' } & MapEntry<Value>)
  | { readonly type: 'deleted' | 'expired'; readonly key: string; readonly version: number };

const RANGE_MAX = 1_000;
/** 0 stands for a key that does not exist. */
const expected = optional(integer(0));

/** Version 1 of the map. It only replays old data, as the base of a subclass that a newer class names as `previous` (CHANGELOG.md, "Classes of 0.2.0"). */
export class MapMachine extends Machine<MapEvent> {
  static readonly smId: number = MAP_SM_ID;
  static readonly smName: string = 'map';
  state = {
    version: 0,
    entries: new Map<string, MapEntry & { readonly bytes: number }>(),
    sortedKeys: [] as string[],
    usage: { count: 0, bytes: 0 },
  };

  set = this.command(
    object({ key: text, value: data, ttlMs: optional(duration(1)), ifVersion: expected }),
    ({ key, value, ttlMs, ifVersion }, at) => {
      const { entries, sortedKeys, usage } = this.state;
      const old = entries.get(key);
      if (ifVersion !== undefined && ifVersion !== (old?.version ?? 0)) return reject('VERSION_DIFFERS');
      const bytes = sizeOf([key, value]);
      if (!reserve(usage, old === undefined ? 1 : 0, bytes - (old?.bytes ?? 0))) return reject('FULL');
      const version = ++this.state.version;
      if (old === undefined) sortedKeys.splice(countBelow(sortedKeys, key), 0, key);
      entries.set(key, { key, value, version, bytes });
      if (ttlMs === undefined) this.expire.cancel(key);
      else this.expire.set(key, at.nowMs + ttlMs, key);
      this.emit({ type: 'set', key, value, version });
      return version;
    },
  );

  /** Returns whether it has deleted the key. */
  delete = this.command(object({ key: text, ifVersion: expected }), ({ key, ifVersion }) => {
    const version = this.state.entries.get(key)?.version;
    if (version === undefined || version !== (ifVersion ?? version)) return false;
    this.#remove(key, 'deleted');
    return true;
  });

  get = this.view(object({ key: text }), ({ key }): MapEntry | undefined => {
    const entry = this.state.entries.get(key);
    return entry && { key, value: entry.value, version: entry.version };
  });

  /** One page of the keys with a prefix, in order of their UTF-16 code units. */
  range = this.view(
    object({ prefix: text, after: optional(text), limit: optional(integer(1, RANGE_MAX)) }),
    ({ prefix, after, limit = RANGE_MAX }, { cursor }) => {
      const { sortedKeys } = this.state;
      const entries: MapEntry[] = [];
      let index = countBelow(sortedKeys, after === undefined || after < prefix ? prefix : `${after}\0`);
      const next = (): (MapEntry & { readonly bytes: number }) | undefined => {
        const key = sortedKeys[index++];
        return key?.startsWith(prefix) === true ? this.state.entries.get(key) : undefined;
      };
      for (let entry = next(), bytes = 0; entry !== undefined; entry = next()) {
        if (entries.length === limit || bytes > 2 * DATA_BYTES_MAX) return { entries, hasMore: true, cursor };
        entries.push({ key: entry.key, value: entry.value, version: entry.version });
        bytes += entry.bytes;
      }
      return { entries, hasMore: false, cursor };
    },
  );

  expire = this.timer<string>((key) => this.#remove(key, 'expired'));

  #remove(key: string, type: 'deleted' | 'expired'): void {
    const { entries, sortedKeys, usage } = this.state;
    reserve(usage, -1, -(entries.get(key)?.bytes ?? 0));
    entries.delete(key);
    sortedKeys.splice(countBelow(sortedKeys, key), 1);
    this.expire.cancel(key);
    this.emit({ type, key, version: ++this.state.version });
  }
}
