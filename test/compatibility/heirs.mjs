/**
 * A module of machines that was written against 0.11.0: typed notes in memory (smId 12) and on SQLite (smId 13), whose previous
 * classes extend `Machine` and `SqliteMachine`. Only the release that wrote an archive runs this source. Later ones run the
 * release that was built from it, so they must still offer all that it imports.
 */
import { Machine, StrictMachine, unchecked } from 'gaios';
import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import { SqliteMachine, StrictSqliteMachine } from '@gaios/sm-sqlite';

const IS_TYPED = true;

/** The notes name the recipes, so the release does not load without them. */
const RECIPES = [LockMachine, MapMachine, QueueMachine].map(({ smId }) => smId).join();

const inMemory = (Base, mark) =>
  class Notes extends Base {
    static smId = 12;
    state = { notes: [] };
    add = this.command(unchecked(), (note) => this.state.notes.push(`${mark} ${note} ${RECIPES}`));
    all = this.view(() => this.state.notes);
  };

const inSqlite = (Base, mark) =>
  class SqlNotes extends Base {
    static smId = 13;
    migrations = ['CREATE TABLE notes (note TEXT NOT NULL) STRICT'];
    add = this.command(
      unchecked(),
      (note) =>
        this.database.run('INSERT INTO notes VALUES (?)', `${mark} ${note} ${RECIPES}`).lastInsertRowid,
    );
    all = this.view(() => this.database.all('SELECT note FROM notes ORDER BY rowid').map(({ note }) => note));
  };

const after = (Old, Typed) =>
  IS_TYPED
    ? class extends Typed {
        static version = 2;
        static previous = Old;
      }
    : Old;

export const Notes = after(inMemory(Machine, 'old'), inMemory(StrictMachine, 'typed'));
export const SqlNotes = after(inSqlite(SqliteMachine, 'old'), inSqlite(StrictSqliteMachine, 'typed'));
