/** A set of records on each base class. It is a module for the option `threads`, too. */

import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { SqliteStateMachine } from '@gaios/sm-sqlite';
import { FolderStateMachine, SnapshotStateMachine } from 'gaios';

/** Without a record, each execution takes another one. `tell` only returns it. */
const apply = (value: Uint8Array, add: (record: string) => unknown, remove: (record: string) => unknown) => {
  const [verb, record = randomUUID()] = Buffer.from(value).toString().split(' ');
  if (verb === 'remove') remove(record);
  else if (verb !== 'tell') add(record);
  return record;
};

const applyTo = (records: Set<string>, value: Uint8Array) =>
  apply(value, records.add.bind(records), records.delete.bind(records));

export class WithoutHash extends SnapshotStateMachine {
  smId = 1;
  records = new Set<string>();

  execute(value) {
    return applyTo(this.records, value);
  }
  query() {
    return [...this.records];
  }
  beginSnapshot() {
    return { bytes: Readable.from([Buffer.from(JSON.stringify(this.query()))]), abort() {} };
  }
  async loadSnapshot(_groupIdx, bytes) {
    this.records = new Set((await json(bytes)) as string[]);
  }
}

export class InMemory extends WithoutHash {
  smId = 2;

  stateHash() {
    return Buffer.from(this.query().join());
  }
}

export class InRows extends SqliteStateMachine {
  smId = 3;
  migrations = ['CREATE TABLE records (record TEXT PRIMARY KEY) STRICT'];

  apply(database, value) {
    return apply(
      value,
      (record) => database.run('INSERT OR IGNORE INTO records VALUES (?)', record),
      (record) => database.run('DELETE FROM records WHERE record = ?', record),
    );
  }
  query(_query, { groupIdx }) {
    const rows = this.read(groupIdx, (database) => database.all('SELECT record FROM records ORDER BY 1'));
    return rows.map(({ record }) => record);
  }
}

export class InHashedRows extends InRows {
  smId = 4;

  stateHash(groupIdx) {
    return Buffer.from(this.query(undefined, { groupIdx }).join());
  }
}

export class InFolder extends FolderStateMachine {
  smId = 5;

  openStore(folder) {
    const file = join(folder, 'records');
    const { position, records = [] } = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
    return { file, position, records: new Set(records) };
  }
  closeStore() {}
  readPosition({ position }) {
    return position;
  }
  applyBatch(store, operations, position) {
    const results = operations.map(({ value }) => applyTo(store.records, value));
    writeFileSync(`${store.file}.new`, JSON.stringify({ position, records: [...store.records] }));
    renameSync(`${store.file}.new`, store.file);
    store.position = position;
    return results;
  }
  query() {
    return [...this.store.records];
  }
  stateHash() {
    return Buffer.from(this.query().join());
  }
}
