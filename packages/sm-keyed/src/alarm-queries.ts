/** The queries with which a master finds the alarms of its group. They are queries, since the class may run on a thread. */

import { randomUUID } from 'node:crypto';
import type { Entry, KeyTable } from './key-table.ts';

/** An answer covers at most this many keys, so that it takes about a millisecond. */
const KEYS_MAX = 2_000;

/** A place in the list of one table. */
export interface Cursor {
  readonly tableId: string;
  readonly position: number;
  readonly slot: number;
  readonly key: string;
}

/** Asks for the alarms of the keys that have changed after the cursor. Without a cursor, those are all keys. */
export interface AlarmsQuery {
  readonly alarmsAfter: Cursor | null;
}

export interface Alarms {
  /** The time is Infinity if the key has no alarm. Deleted keys are not listed. */
  readonly alarms: readonly (readonly [key: string, atMs: number])[];
  readonly cursor: Cursor | null;
  readonly hasMore: boolean;
  /** The number of all keys. */
  readonly size: number;
}

/** Asks for the alarm of one key. */
export interface AlarmQuery {
  readonly alarmOf: string;
}

export interface Alarm {
  /** The group that has answered. */
  readonly groupIdx: number;
  readonly atMs: number;
  readonly nowMs: number;
  /** `Entry.changes`. It is 0 if the group does not have the key. */
  readonly changes: number;
}

export const alarmsAfter = (
  table: KeyTable,
  given: Cursor | null,
  alarmOf: (entry: Entry) => number,
): Alarms => {
  const tableId = (table.id ??= randomUUID());
  const cursor = given?.tableId === tableId ? given : null;
  const alarms: [string, number][] = [];
  let last: Entry | undefined;
  let entry =
    cursor === null ? table.after(0) : table.after(cursor.position, table.get(cursor.slot, cursor.key));
  for (; entry !== undefined && alarms.length < KEYS_MAX; entry = entry.newer) {
    last = entry;
    try {
      alarms.push([entry.key, alarmOf(entry)]);
    } catch {
      // The master then asks for this key alone, and logs the error. The other keys keep their alarms.
      alarms.push([entry.key, 0]);
    }
  }
  const next =
    last === undefined ? cursor : { tableId, position: last.position, slot: last.slot, key: last.key };
  return { alarms, cursor: next, hasMore: entry !== undefined, size: table.size };
};
