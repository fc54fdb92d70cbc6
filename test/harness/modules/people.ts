/** The machines of purge.long.test.ts. An address gets into a row, an event, a reply, a message and its outcome. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { StrictMachine, unchecked } from 'gaios';

export class People extends StrictMachine<{ event: string }> {
  static smId = 1;
  state = { addresses: new Set<string>(), added: 0, greeted: 0 };

  add = this.command(unchecked<string>(), (address) => {
    this.state.addresses.add(address);
    this.state.added++;
    this.emit(address);
    this.greeting.send(address, { groupIdx: 1 });
    return address;
  });
  remove = this.command(unchecked<string>(), (address) => this.state.addresses.delete(address) && address);
  greet = this.internal((address: string) => `Dear ${address}`);
  greeting = this.message(
    () => People,
    'greet',
    () => void this.state.greeted++,
  );
  counts = this.view(() => ({ added: this.state.added, greeted: this.state.greeted }));
}

export class SqlitePeople extends StrictSqliteMachine<{ event: string }> {
  static smId = 2;
  migrations = [
    'CREATE TABLE people (address TEXT UNIQUE)',
    'CREATE VIRTUAL TABLE search USING fts5 (address)',
    'CREATE TABLE counts (added, greeted); INSERT INTO counts VALUES (0, 0)',
  ];

  add = this.command(unchecked<string>(), (address) => {
    const { lastInsertRowid } = this.database.run('INSERT INTO people VALUES (?)', address);
    this.database.run('INSERT INTO search (rowid, address) VALUES (?, ?)', lastInsertRowid, address);
    this.database.run('UPDATE counts SET added = added + 1');
    this.emit(address);
    this.greeting.send(address, { groupIdx: 1 });
    return address;
  });
  remove = this.command(unchecked<string>(), (address) => {
    const id = this.database.value('DELETE FROM people WHERE address = ? RETURNING rowid', address);
    this.database.run('DELETE FROM search WHERE rowid = ?', id ?? 0);
    return address;
  });
  greet = this.internal((address: string) => `Dear ${address}`);
  greeting = this.message(
    () => SqlitePeople,
    'greet',
    () => void this.database.run('UPDATE counts SET greeted = greeted + 1'),
  );
  counts = this.view(() => this.database.get('SELECT * FROM counts'));
}
