/** The rows of a shard in LMDB. The name of each row has its table and its slot, so a slot is one range in each table. */

import { slotOfKey, type SlotPage } from 'gaios/engine';
import type { RootDatabase } from 'lmdb';
import { bucketOf } from './operations.ts';

export type Database = RootDatabase<unknown, string>;

/** The number of groups on the first day. It fixes the slot of each key, however many groups there are later. */
export const GROUPS = 8;

/** In the order of their names. */
const TABLES = ['change', 'entry', 'last', 'receipt', 'rename'] as const;
const PAGE_BYTES = 256 * 1024;

export const slotOf = (key: string): number => slotOfKey(bucketOf(key), GROUPS);

export const rowOf = (table: (typeof TABLES)[number], key: string, name = key): string =>
  `${table}/${slotOf(key)}/${name}`;

/** The rows whose names begin with `path` and a slash. The character after the slash is 0. */
export const below = (path: string): { start: string; end: string } => ({
  start: `${path}/`,
  end: `${path}0`,
});

function* rowsOf(db: Database, slot: number, after = ''): Generator<{ key: string; value: unknown }> {
  for (const table of TABLES) {
    const { start, end } = below(`${table}/${slot}`);
    if (after < end) yield* db.getRange({ start: after > start ? after : start, end, exclusiveStart: true });
  }
}

/** The next rows of a slot, as lines of JSON. */
export const exportPage = (db: Database, slot: number, after?: string): SlotPage | undefined => {
  const lines: Buffer[] = [];
  let size = 0;
  let last: string | undefined;
  for (const { key, value } of rowsOf(db, slot, after)) {
    const line = Buffer.from(`${JSON.stringify([key, value])}\n`);
    lines.push(line);
    last = key;
    if ((size += line.length) >= PAGE_BYTES) break;
  }
  return last === undefined ? undefined : { bytes: Buffer.concat(lines), last };
};

export const importPage = (db: Database, page: Uint8Array): void => {
  for (const line of Buffer.from(page).toString().split('\n').slice(0, -1))
    db.putSync(...(JSON.parse(line) as [string, unknown]));
};

/** Gaios repeats this until the slot is empty. */
export const dropSome = (db: Database, slot: number): void => {
  for (const table of TABLES)
    for (const row of Array.from(db.getKeys({ ...below(`${table}/${slot}`), limit: 1_000 })))
      db.removeSync(row);
};
