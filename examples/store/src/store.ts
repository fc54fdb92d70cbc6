/** One shard of the store: the slots of one group, in LMDB. */

import { createHash } from 'node:crypto';
import { CHECK_VALUE, FolderStateMachine } from 'gaios/engine';
import type { ExecuteContext, QueryContext, Slices, SlotPage } from 'gaios/engine';
import { open } from 'lmdb';
import { changesIn, entryOf, lastChangeIn, renamesIn, write } from './entries.ts';
import { decode, isKey, VALUE_LENGTH_MAX } from './operations.ts';
import type { Change, Entry, Operation, Query, Written } from './operations.ts';
import { dropSome, exportPage, GROUPS, importPage, slotOf, type Database } from './rows.ts';

/** A client can name any slot. Until the first move, there is none, and a group has the slots that began there. */
const belongs = (key: string, { slot, groupIdx }: ExecuteContext): boolean =>
  slot === undefined ? slotOf(key) % GROUPS === groupIdx : slotOf(key) === slot;

export class Shard extends FolderStateMachine<Database, Written> {
  static readonly groups = GROUPS;
  readonly smId = 1;

  protected openStore(folder: string): Database {
    return open({ path: folder, noSubdir: false });
  }

  protected closeStore(db: Database): Promise<void> {
    return db.close();
  }

  protected readPosition(db: Database): string | undefined {
    return db.get('position') as string | undefined;
  }

  override [CHECK_VALUE](value: Uint8Array): string | undefined {
    if (decode(value) !== undefined) return undefined;
    return `it is no Operation with keys of 1 to 256 characters, and a value of at most ${VALUE_LENGTH_MAX}`;
  }

  protected applyBatch(
    db: Database,
    operations: readonly { readonly value: Uint8Array; readonly context: ExecuteContext }[],
    position: string,
  ): Written[] {
    return db.transactionSync(() => {
      db.putSync('position', position);
      return operations.map(({ value, context }) => this.#apply(db, value, context));
    });
  }

  #apply(db: Database, value: Uint8Array, context: ExecuteContext): Written {
    if (context.move !== undefined) {
      if (context.move === 'import') importPage(db, value);
      else dropSome(db, context.slot as number);
      return { status: 'ok', version: 0 };
    }
    const operation = this.operationOf(db, value, context);
    if (operation === undefined || !belongs(operation.key, context)) return { status: 'invalid' };
    return write(db, operation);
  }

  protected operationOf(_db: Database, value: Uint8Array, _context: ExecuteContext): Operation | undefined {
    return decode(value);
  }

  override exportSlot(slot: number, after: string | undefined): SlotPage | undefined {
    return exportPage(this.store, slot, after);
  }

  protected override copyStore(db: Database, folder: string): Promise<void> {
    return db.backup(folder, true);
  }

  override query(query: Query, context: QueryContext): Entry | Change[] | string[] | number {
    if (typeof query !== 'string' && query.kind === 'renames') return renamesIn(this.store, context.slot);
    const key = typeof query === 'string' ? query : query.bucket;
    if (!isKey(key)) throw new Error('a key has 1 to 256 characters, and begins with its bucket');
    if (context.slot !== undefined && context.slot !== slotOf(key))
      throw new Error('the key is in another slot');
    if (typeof query === 'string') return entryOf(this.store, key);
    return query.kind === 'last' ? lastChangeIn(this.store, key) : changesIn(this.store, key, query.after);
  }

  override async stateHash(_groupIdx: number, slices?: Slices): Promise<Uint8Array> {
    const hash = createHash('sha256');
    for (const row of this.store.getRange()) {
      if (row.key !== 'position') hash.update(JSON.stringify(row));
      await slices?.pause();
    }
    return hash.digest();
  }
}
