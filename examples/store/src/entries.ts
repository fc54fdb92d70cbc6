/** What the operations do to the keys, and the list of changes that each bucket keeps. */

import { bucketOf } from './operations.ts';
import type { Change, Entry, Operation, RequestId, Written } from './operations.ts';
import { below, rowOf, type Database } from './rows.ts';

const CHANGES_KEPT = 1_000;
const ROWS_IN_ANSWER = 100;

export const entryOf = (db: Database, key: string): Entry =>
  (db.get(rowOf('entry', key)) as Entry | undefined) ?? { version: 0 };

export const lastChangeIn = (db: Database, bucket: string): number =>
  (db.get(rowOf('last', bucket)) as number | undefined) ?? 0;

const changeRow = (bucket: string, number: number): string =>
  rowOf('change', bucket, `${bucket}/${`${number}`.padStart(16, '0')}`);

export const changesIn = (db: Database, bucket: string, after: number): Change[] => {
  const { end } = below(rowOf('change', bucket));
  const rows = db.getRange({ start: changeRow(bucket, after + 1), end, limit: ROWS_IN_ANSWER });
  return Array.from(rows, ({ value }) => value as Change);
};

/** The keys that are being renamed, in one slot or in the whole group. */
export const renamesIn = (db: Database, slot: number | undefined): string[] => {
  const range = below(slot === undefined ? 'rename' : `rename/${slot}`);
  return Array.from(db.getRange({ ...range, limit: ROWS_IN_ANSWER }), ({ value }) => value as string);
};

/** A deleted key keeps its version, so that a writer who has missed the deletion is refused. */
const change = (db: Database, key: string, kind: Change['kind'], fields: Omit<Entry, 'version'>): Written => {
  const bucket = bucketOf(key);
  const version = entryOf(db, key).version + 1;
  const number = lastChangeIn(db, bucket) + 1;
  db.putSync(rowOf('entry', key), { version, ...fields });
  db.putSync(rowOf('last', bucket), number);
  db.putSync(changeRow(bucket, number), { number, kind, key, version });
  if (number > CHANGES_KEPT) db.removeSync(changeRow(bucket, number - CHANGES_KEPT));
  return { status: 'ok', version };
};

export const write = (db: Database, operation: Operation): Written => {
  const { key, value, ifVersion, renameTo, arrival, finish } = operation;
  if (arrival !== undefined) return arrive(db, key, value ?? '', arrival);
  if (finish !== undefined) return finishRename(db, key, finish);
  const { version, renamingTo } = entryOf(db, key);
  if (renamingTo !== undefined) return { status: 'busy', version };
  if (ifVersion !== undefined && ifVersion !== version) return { status: 'conflict', version };
  if (renameTo !== undefined) return beginRename(db, key, renameTo);
  return value === undefined ? change(db, key, 'deleted', {}) : change(db, key, 'set', { value });
};

/** Records the intent. It locks the key against other writes. */
const beginRename = (db: Database, key: string, renamingTo: string): Written => {
  const { version, value } = entryOf(db, key);
  if (value === undefined) return { status: 'conflict', version };
  db.putSync(rowOf('rename', key), key);
  return change(db, key, 'renaming', { value, renamingTo });
};

/** The receipt is in the slot of the new key. So it moves with that key, and a repeat finds it in any group. */
const arrive = (db: Database, key: string, value: string, id: RequestId): Written => {
  const row = rowOf('receipt', key, id.from);
  const receipt = db.get(row) as { readonly version: number; readonly result: Written } | undefined;
  // A lower version is a late repeat of a rename that has finished. Nobody acts on its result.
  if (receipt !== undefined && receipt.version >= id.version) return receipt.result;
  const { version, value: present } = entryOf(db, key);
  const result: Written =
    present === undefined ? change(db, key, 'set', { value }) : { status: 'conflict', version };
  db.putSync(row, { version: id.version, result });
  return result;
};

/** Only the first of several repeats finds the key at that version. */
const finishRename = (db: Database, key: string, finish: NonNullable<Operation['finish']>): Written => {
  const { version, value = '', renamingTo } = entryOf(db, key);
  if (renamingTo === undefined || version !== finish.version) return { status: 'conflict', version };
  db.removeSync(rowOf('rename', key));
  return finish.hasArrived ? change(db, key, 'renamed', {}) : change(db, key, 'kept', { value });
};
