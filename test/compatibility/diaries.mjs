/**
 * A module of machines that was written against 0.5.0: a diary on SQLite (smId 10), whose SQL takes the time and random numbers
 * in every way, and previews in memory (smId 11). `diaries-service.ts` sets `EDITION`, and builds a release of the text.
 *
 * Edition 2 rebuilds a table, and edition 3 has a migration that never ends.
 */
import { sql } from 'drizzle-orm';
import { integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { reject, StrictMachine, unchecked } from 'gaios';
import { drizzle } from 'gaios/drizzle';
import { StrictSqliteMachine } from 'gaios/sqlite';

const EDITION = 1;

const notes = sqliteTable('notes', { id: integer().primaryKey(), kind: text(), value: text() });

/** `gaios import` needs a JSON schema. */
const ROWS = {
  '~standard': {
    ...unchecked()['~standard'],
    jsonSchema: {
      input: () => ({ type: 'array', items: { type: 'object', properties: { line: { type: 'string' } } } }),
    },
  },
};

const ENTRIES = `(id INTEGER PRIMARY KEY, line TEXT, made TEXT DEFAULT CURRENT_TIMESTAMP, token TEXT DEFAULT (hex(randomblob(8))))`;
const noting = (kind, value) => `INSERT INTO notes (kind, value) VALUES ('${kind}', ${value})`;

const TIMES = `CURRENT_DATE || CURRENT_TIME || date('now') || time() || datetime('now', '+1 day', 'subsec') || unixepoch() || ' '
  || CAST(julianday('now') * 86400 AS INTEGER) || strftime(' %j %f ', 'now') || timediff('now', '2000-01-01')`;

const forEver = () => {
  for (;;);
};
const depthOf = (levels) => (levels === 0 ? 0 : 1 + depthOf(levels - 1));

export class Diary extends StrictSqliteMachine {
  static smId = 10;
  migrations = [
    `CREATE TABLE entries ${ENTRIES};
     CREATE TABLE notes (id INTEGER PRIMARY KEY, kind TEXT, value TEXT);
     CREATE TRIGGER noted AFTER INSERT ON entries BEGIN ${noting('trigger', "datetime('subsec') || random()")}; END`,
    noting('step 2', `${TIMES} || random()`),
    // The trigger goes with the old table.
    `CREATE TABLE rebuilt ${ENTRIES}; INSERT INTO rebuilt SELECT * FROM entries; DROP TABLE entries;
     ALTER TABLE rebuilt RENAME TO entries; UPDATE entries SET token = token || hex(randomblob(2))`,
    (database) => void database.run(noting('step 4', `${TIMES} || random()`)),
    forEver,
  ].slice(0, [2, 4, 5][EDITION - 1]);
  db = drizzle(() => this.database);

  write = this.command(unchecked(), (line) => {
    const { database, db } = this;
    database.run('INSERT INTO entries (line) VALUES (?)', line);
    database.exec(`${noting('times', TIMES)}; ${noting('blob', 'hex(randomblob(70)) || random()')}`);
    try {
      database.transaction(() => {
        database.run(noting('undone', 'random()'));
        throw new Error('undo');
      });
    } catch {}
    database.run(noting('array', '?'), database.array('SELECT hex(randomblob(4)), CURRENT_TIME').join());
    db.insert(notes)
      .values({ kind: 'drizzle', value: sql`random() || unixepoch()` })
      .run();
    // Without `run`, it does nothing.
    db.insert(notes).values({ kind: 'never run' });
    this.remind.after(line, 1);
  });
  remind = this.timer(() => void this.database.run(noting('timer', "datetime('subsec') || random()")));

  add = this.command(ROWS, (rows) => {
    if (rows.some(({ line }) => line === 'bad')) return reject('BAD');
    for (const { line } of rows) this.database.run('INSERT INTO entries (line) VALUES (?)', line);
    return rows.length;
  });
  /** A negative number overflows every stack. */
  nest = this.command(unchecked(), depthOf);
  spin = this.command(forEver);
  limit = this.command(unchecked(), (limits) => this.setLimits(limits));
  tables = this.view(() => ({
    entries: this.database.all('SELECT * FROM entries ORDER BY id'),
    notes: this.database.all('SELECT kind, value FROM notes ORDER BY id'),
  }));
}

export class Previews extends StrictMachine {
  static smId = 11;
  state = { previews: [] };
  /** Cuts each text within its emoji. */
  post = this.command(unchecked(), (count) => {
    for (let number = 0; number < count; number++)
      this.state.previews.push(`${String(number).padEnd(199, '.')}🎉 and more`.slice(0, 200));
  });
  all = this.view(() => this.state.previews);
}
