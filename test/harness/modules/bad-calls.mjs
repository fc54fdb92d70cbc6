/** A machine in memory and one on SQLite, whose handlers of each kind can be made not to finish. */

import { StrictMachine, unchecked } from 'gaios';
import { StrictSqliteMachine } from 'gaios/sqlite';

const recurse = () => recurse() + 1;

const faults = {
  none: () => {},
  loop: () => {
    for (let amount = 0.5; amount !== 0;) amount -= 1;
  },
  regex: () => /^(a+)+$/.test(`${'a'.repeat(60)}!`),
  sql: (database) =>
    database.value('WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n'),
  heap: () => {
    const chunk = Array.from({ length: 10_000 }, () => 0.5);
    for (const kept = []; ;) kept.push(chunk.slice());
  },
  stack: recurse,
};

/** `start` has the fault run in a handler of that kind, in the group `groupIdx`. */
const withHandlers = (Base, self) =>
  class extends Base {
    static groups = 3;
    start = this.command(unchecked(), ({ kind, fault, groupIdx }) => {
      if (kind === 'command') this.run(kind, fault);
      else if (kind === 'timer') this.ring.after('key', 1, fault);
      else if (kind === 'internal') this.ask.send(fault, { groupIdx });
      else this.echo.send(fault, { groupIdx });
    });
    ring = this.timer((fault) => this.run('timer', fault));
    answer = this.internal((fault) => this.run('internal', fault));
    ask = this.message(self, 'answer');
    nothing = this.internal(() => {});
    echo = this.message(self, 'nothing', (_outcome, fault) => this.run('continuation', fault));
    run(kind, fault) {
      this.note(`${kind} ${fault}`);
      faults[fault](this.sql?.());
    }
  };

export class Memory extends withHandlers(StrictMachine, () => Memory) {
  static smId = 1;
  state = { notes: [] };
  notes = this.view(() => this.state.notes);
  note(text) {
    this.state.notes.push(text);
  }
}

export class Tables extends withHandlers(StrictSqliteMachine, () => Tables) {
  static smId = 2;
  migrations = ['CREATE TABLE notes (text)'];
  notes = this.view(() => this.database.all('SELECT text FROM notes').map(({ text }) => text));
  note(text) {
    this.database.run('INSERT INTO notes VALUES (?)', text);
  }
  sql() {
    return this.database;
  }
}
