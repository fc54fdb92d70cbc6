/** One shard of the store: its keys with their values and versions, in LMDB. */

import { createHash } from 'node:crypto';
import { CHECK_VALUE, FolderStateMachine, type ExecuteContext, type Slices } from 'gaios/engine';
import { open, type RootDatabase } from 'lmdb';
import { decode, isKey, type Entry, type Written } from './operations.ts';

type Database = RootDatabase<Entry | string, string>;

interface Operation {
  readonly value: Uint8Array;
  readonly context: ExecuteContext;
}

export class Shard extends FolderStateMachine<Database, Written> {
  static readonly groups = 8;
  static readonly version = 2;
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
    return decode(value) === undefined ? 'it is no Write with a key of 1 to 256 characters' : undefined;
  }

  protected applyBatch(db: Database, operations: readonly Operation[], position: string): Written[] {
    return db.transactionSync(() => {
      db.putSync('position', position);
      return operations.map((operation) => write(db, operation));
    });
  }

  protected override copyStore(db: Database, folder: string): Promise<void> {
    return db.backup(folder, true);
  }

  override query(key: string): Entry {
    return isKey(key) ? read(this.store, key) : { version: 0 };
  }

  override async stateHash(_groupIdx: number, slices?: Slices): Promise<Uint8Array> {
    const hash = createHash('sha256');
    for (const entry of this.store.getRange({ start: 'key:', end: 'key;' })) {
      hash.update(JSON.stringify(entry));
      await slices?.pause();
    }
    return hash.digest();
  }
}

const read = (db: Database, key: string): Entry =>
  (db.get(`key:${key}`) as Entry | undefined) ?? { version: 0 };

/** A deleted key keeps its version, so that a writer who has missed the deletion is refused. */
const write = (db: Database, operation: Operation): Written => {
  const decoded = decode(operation.value);
  if (decoded === undefined) return { status: 'invalid' };
  const { key, ifVersion } = decoded;
  const { version, value: before = '' } = read(db, key);
  // Version 1 ignores the field. So must this code, until all nodes have it.
  const appends = decoded.append === true && (operation.context.version ?? 1) >= 2;
  const value = appends ? before + (decoded.value ?? '') : decoded.value;
  if (ifVersion !== undefined && ifVersion !== version) return { status: 'conflict', version };
  db.putSync(`key:${key}`, { version: version + 1, ...(value !== undefined && { value }) });
  return { status: 'ok', version: version + 1 };
};
