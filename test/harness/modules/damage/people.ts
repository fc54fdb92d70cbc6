/** The machine whose files the tests of damage spoil. It has a table, an index and a full-text index. */

import { unchecked } from 'gaios';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';

export class People extends StrictSqliteMachine {
  static smId = 1;
  migrations = [
    `CREATE TABLE people (id INTEGER PRIMARY KEY, name TEXT NOT NULL, note TEXT);
     CREATE INDEX by_name ON people (name);
     CREATE VIRTUAL TABLE words USING fts5 (text);
     CREATE VIRTUAL TABLE tags USING fts5 (text, content = '', columnsize = 0);
     CREATE TABLE visits (number INTEGER PRIMARY KEY)`,
  ];

  fill = this.command(unchecked(), (count) => {
    for (let id = 1; id <= count; id++) {
      this.database.run('INSERT INTO people VALUES (?, ?, ?)', id, `name-${1000 + id}`, `note-${1000 + id}`);
      this.database.run('INSERT INTO words VALUES (?)', id === 100 ? 'zebra' : `word${id}`);
    }
    return 'the-answer';
  });

  visit = this.command(unchecked(), (number) => {
    this.database.run('INSERT OR IGNORE INTO visits VALUES (?)', number);
  });

  /** Reads every part of the database. */
  all = this.view(() => readAll((sql) => this.database.arrays(sql)));
}

export const readAll = (rowsOf) => ({
  people: rowsOf('SELECT id, name, note FROM people NOT INDEXED').join(' '),
  names: rowsOf('SELECT name FROM people INDEXED BY by_name ORDER BY name').join(' '),
  found: rowsOf("SELECT rowid FROM words WHERE words MATCH 'zebra'").join(' '),
  visits: rowsOf('SELECT number FROM visits').flat(),
});
