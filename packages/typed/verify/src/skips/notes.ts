/** A machine with a handler of each kind, in memory and on SQLite. Each handler notes that it has run, and then meets its fate. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { StrictMachine, unchecked } from 'gaios';
import { hazard } from './hazard.ts';

export interface Task {
  readonly id: number;
  /** What the command starts besides. */
  readonly starts?: 'timer' | 'effect' | 'message';
  /** The receiver of the message. */
  readonly groupIdx?: number;
}

export const MEMBERS = ['write', 'alarm', 'notify', 'receive', 'tell'];

export class Notes extends StrictMachine<{ readonly event: string }> {
  static readonly smId = 1;
  state = { notes: [] as string[] };
  write = this.command(unchecked<Task>(), ({ id, starts, groupIdx = 0 }, at): number => {
    if (starts === 'timer') this.alarm.set(`${id}`, at.nowMs + 20, id);
    if (starts === 'effect') this.notify.add(id);
    if (starts === 'message') this.tell.send(id, { groupIdx });
    return this.#note('write', id);
  });
  alarm = this.timer((id: number) => void this.#note('alarm', id));
  notify = this.effect<number>((_, id) => void this.#note('notify', id));
  receive = this.internal((id: number): number => this.#note('receive', id));
  tell = this.message(
    (): typeof Notes => Notes,
    'receive',
    (_, id) => void this.#note('tell', id),
  );
  all = this.view(() => this.state.notes);

  #note(name: string, id: number): number {
    this.state.notes.push(`${name} ${id}`);
    this.emit(`${name} ${id}`);
    hazard(id);
    return id;
  }
}

export class SqliteNotes extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = ['CREATE TABLE notes (note TEXT NOT NULL)'];
  write = this.command(unchecked<Task>(), ({ id, starts, groupIdx = 0 }, at): number => {
    if (starts === 'timer') this.alarm.set(`${id}`, at.nowMs + 20, id);
    if (starts === 'effect') this.notify.add(id);
    if (starts === 'message') this.tell.send(id, { groupIdx });
    return this.#note('write', id);
  });
  alarm = this.timer((id: number) => void this.#note('alarm', id));
  notify = this.effect<number>((_, id) => void this.#note('notify', id));
  receive = this.internal((id: number): number => this.#note('receive', id));
  tell = this.message(
    (): typeof SqliteNotes => SqliteNotes,
    'receive',
    (_, id) => void this.#note('tell', id),
  );
  all = this.view(() => notesOf(this.database));

  #note(name: string, id: number): number {
    this.database.run('INSERT INTO notes VALUES (?)', `${name} ${id}`);
    hazard(id);
    return id;
  }
}

export const notesOf = (
  state: Notes['state'] | { all(sql: string): readonly Readonly<Record<string, unknown>>[] },
): readonly string[] =>
  'notes' in state
    ? state.notes
    : state.all('SELECT note FROM notes ORDER BY rowid').map(({ note }) => note as string);
