/**
 * A machine on SQLite that was written against 0.6.0. Each command has another outcome before revision 4. It takes the place of
 * the diary in `diaries-service.ts`, and is built in a process that has the global variable `tagsPrefix`.
 */
import { sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { drizzle } from 'gaios/drizzle';
import { StrictSqliteMachine } from 'gaios/sqlite';

const tags = sqliteTable('tags', { tag: text() });

export class Tags extends StrictSqliteMachine {
  static smId = 10;
  migrations = [
    `CREATE TABLE tags (tag TEXT); INSERT INTO tags VALUES ('first'); ANALYZE;
     CREATE TABLE joined AS SELECT * FROM tags a, tags b, tags c, tags d, tags e, tags f;
     INSERT INTO tags VALUES ('second'); PRAGMA optimize`,
  ];
  db = drizzle(() => this.database);

  #add(tag) {
    this.db.insert(tags).values({ tag }).run();
  }

  cut = this.command(() => this.#add('🎉'.slice(0, 1)));
  /** A release with a global object of its own finds no variables in `process.env`. */
  share = this.command(() => {
    const { tagsPrefix = '', process: real } = globalThis;
    this.#add(tagsPrefix + String(real.env.PATH !== undefined));
  });
  forget = this.command(() => {
    this.#add('undone');
    this.db.delete(tags);
  });
  tables = this.view(() => ({
    tags: this.database.arrays('SELECT hex(tag) FROM tags ORDER BY rowid').flat(),
    joined: this.database.get('SELECT * FROM joined'),
    rows: this.database.value("SELECT stat FROM sqlite_stat1 WHERE tbl = 'tags'"),
  }));
}
