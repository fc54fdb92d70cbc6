import { hashEntries } from '../../src/machine/kv-logic.ts';
import { ReadStoredEntries } from '../../src/machine/sqlite-entries.ts';
import { SqliteKvMachine } from '../../src/machine/sqlite-kv-machine.ts';

/** Hashes its entries as the machine in memory does, so that a test can compare the two. */
export class HashedSqliteKvMachine extends SqliteKvMachine {
  override stateHash(groupIdx: number): Uint8Array {
    return this.read(groupIdx, (database) => hashEntries(new ReadStoredEntries(database, false)));
  }
}
