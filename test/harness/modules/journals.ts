/** The machines of disks.long.test.ts: lists of texts, in memory and on SQLite. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { StrictMachine, unchecked } from 'gaios';

export class Journal extends StrictMachine {
  static smId = 1;
  state = { texts: [] as string[] };

  add = this.command(unchecked<string>(), (text) => void this.state.texts.push(text));
  clear = this.command(() => void (this.state.texts = []));
  texts = this.view(() => this.state.texts);
}

export class SqliteJournal extends StrictSqliteMachine {
  static smId = 2;
  migrations = ['CREATE TABLE texts (text TEXT); CREATE TABLE ballast (data BLOB)'];

  add = this.command(
    unchecked<string>(),
    (text) => void this.database.run('INSERT INTO texts VALUES (?)', text),
  );
  clear = this.command(() => void this.database.run('DELETE FROM texts'));
  texts = this.view(() => this.database.all('SELECT text FROM texts ORDER BY rowid').map(({ text }) => text));
  /** Makes the ballast so many megabytes. */
  weigh = this.command(unchecked<number>(), (count) => {
    this.database.run('DELETE FROM ballast WHERE rowid > ?', count);
    for (let id = 1; id <= count; id++)
      this.database.run('INSERT OR IGNORE INTO ballast (rowid, data) VALUES (?, zeroblob(1e6))', id);
  });
}
