/** The source of a module, whose editions differ in options, migrations, and what they do to libraries and globals. */

const COMMON = `
  note = this.command(z.string(), (text, at) => {
    this.later.set(text, at.nowMs + 50, text);
    this.emit(text);
    const problem = z.email().safeParse(text).error?.issues[0].message;
    const count = this.keep(JSON.stringify([text, problem, new Date(), Math.random(), crypto.randomUUID(), globalThis.setting]));
    if (text.startsWith('throw')) throw new Error(text);
    return text.startsWith('reject') ? reject('NO') : [typeof count, count];
  });
  later = this.timer((text) => void this.keep('later ' + text));`;

const STEPS = [
  `"CREATE TABLE notes (text TEXT, size INTEGER); CREATE INDEX by_size ON notes (size); INSERT INTO notes VALUES ('', 0); ANALYZE"`,
  `(db) => { db.exec('PRAGMA optimize'); db.run('INSERT INTO notes VALUES (?, 0)', typeof db.value('SELECT 1')); }`,
  `'UPDATE notes SET size = size * 2; ANALYZE'`,
];

const MIGRATIONS = ['08', '09', '10'].map(
  (name) => `'${name}': ({ notes }) => ({ notes: [...notes, '${name} ' + Date.now()] })`,
);

export const shop = (edition: number, options: object = {}): string => `
import { reject, StrictMachine } from 'gaios';
import { StrictSqliteMachine } from 'gaios/sqlite';
import { z } from 'zod';
${edition === 1 ? '' : `z.config({ customError: () => 'edition ${edition}' }); globalThis.setting = ${edition};`}

export class InMemory extends StrictMachine {
  static smId = 1;
  static migrations = { ${MIGRATIONS.slice(0, edition).join()} };
  state = { notes: [] };
  keep(text) { return this.state.notes.push(text); }
  all = this.view(() => this.state.notes);
  ${COMMON}
}

export class OnSqlite extends StrictSqliteMachine {
  static smId = 2;
  constructor(options) { super({ ...options, ...${JSON.stringify(options)} }); }
  migrations = [${STEPS.slice(0, edition).join()}];
  keep(text) {
    const seen = this.database.value("SELECT changes() || last_insert_rowid() || stat FROM sqlite_stat1 WHERE tbl = 'notes'");
    return this.database.run('INSERT INTO notes VALUES (?, ?)', text + seen, text.length).lastInsertRowid;
  }
  all = this.view(() => this.database.all('SELECT text FROM notes WHERE size BETWEEN 0 AND 9999 ORDER BY size, rowid'));
  ${COMMON}
}`;
