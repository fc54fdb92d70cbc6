/** A user's module on SQLite whose keys can move. A value is a list of keys as JSON, and so is a page. */

import { slotOfKey, type ExecuteContext, type QueryContext, type SlotPage } from 'gaios/engine';
import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite';

export class Orders extends SqliteStateMachine<undefined> {
  static readonly groups = 2;
  readonly smId = 2;
  readonly migrations = ['CREATE TABLE orders (slot INTEGER, id TEXT, PRIMARY KEY (slot, id)) STRICT'];

  apply(database: MachineDatabase, value: Uint8Array, { slot, move }: ExecuteContext): undefined {
    // It deletes from the end, so the first page stays the same for long.
    const last = 'SELECT max(id) FROM orders WHERE slot = ?';
    if (move === 'drop') database.run(`DELETE FROM orders WHERE id = (${last})`, slot!);
    else
      for (const id of JSON.parse(Buffer.from(value).toString()) as string[])
        database.run('INSERT INTO orders VALUES (?, ?)', slotOfKey(id, Orders.groups), id);
  }

  override exportSlot(
    slot: number,
    after: string | undefined,
    { groupIdx }: QueryContext,
  ): SlotPage | undefined {
    const sql = 'SELECT id FROM orders WHERE slot = ? AND id > ? ORDER BY id LIMIT 5';
    const ids = this.read(groupIdx, (database) => database.all<{ id: string }>(sql, slot, after ?? '')).map(
      ({ id }) => id,
    );
    return ids.length === 0 ? undefined : { bytes: Buffer.from(JSON.stringify(ids)), last: ids.at(-1)! };
  }
}
