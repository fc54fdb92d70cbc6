/** The module that `pnpm bench growth` serves: rows on SQLite whose slots can move, and two counters for the cost of a call. */

import { slotOfKey, StateMachine, type ExecuteContext, type QueryContext, type SlotPage } from 'gaios/engine';
import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite';

export const GROUPS = 4;
export const [ROWS, STAYING, MOVING] = [1, 2, 3];
export const expose = [ROWS, STAYING, MOVING];

/** A value is a list of these, and so is a page. The count is added to that of the key. */
export type Row = readonly [key: string, count: number, text: string];

const PAGE_ROWS = 500;
const UPSERT =
  'INSERT INTO rows (slot, key, count, text) VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET count = count + excluded.count, text = excluded.text';

export const encodeRows = (rows: readonly Row[]): Uint8Array => Buffer.from(JSON.stringify(rows));

export class Rows extends SqliteStateMachine<void> {
  static readonly groups = GROUPS;
  readonly smId = ROWS;
  readonly migrations = [
    'CREATE TABLE rows (slot INTEGER, key TEXT, count INTEGER NOT NULL, text TEXT NOT NULL, PRIMARY KEY (slot, key)) STRICT, WITHOUT ROWID',
  ];

  protected apply(db: MachineDatabase, value: Uint8Array, { slot, move }: ExecuteContext): void {
    if (move === 'drop') return void db.run('DELETE FROM rows WHERE slot = ?', slot!);
    for (const [key, count, text] of JSON.parse(Buffer.from(value).toString()) as Row[])
      db.run(UPSERT, slot ?? slotOfKey(key, GROUPS), key, count, text);
  }

  /** The rows of a slot, and the sum of their counts. */
  override query(slot: number, { groupIdx }: QueryContext): unknown {
    const sql = 'SELECT count(*) AS rows, total(count) AS writes FROM rows WHERE slot = ?';
    return this.read(groupIdx, (db) => db.get(sql, slot));
  }

  override exportSlot(
    slot: number,
    after: string | undefined,
    { groupIdx }: QueryContext,
  ): SlotPage | undefined {
    const sql = `SELECT key, count, text FROM rows WHERE slot = ? AND key > ? ORDER BY key LIMIT ${PAGE_ROWS}`;
    const found = this.read(groupIdx, (db) => db.all(sql, slot, after ?? ''));
    const rows = found.map(({ key, count, text }) => [key, count, text] as unknown as Row);
    return rows.length === 0 ? undefined : { bytes: encodeRows(rows), last: rows.at(-1)![0] };
  }
}

export class Staying extends StateMachine<number> {
  static readonly groups = GROUPS;
  readonly smId: number = STAYING;

  execute(value: Uint8Array): number {
    return value.length;
  }

  override exportSlot(): undefined {
    return undefined;
  }
}

export class Moving extends Staying {
  override readonly smId = MOVING;
}
