/** A module for `gaios serve`, with an abstract base, a machine in memory and one in SQLite. */

import { SqliteStateMachine } from '@gaios/sm-sqlite';
import { StateMachine } from 'gaios';

export class Base extends StateMachine {
  total = 0;
}

export class Counter extends Base {
  smId = 1;
  execute() {
    return ++this.total;
  }
}

export class Rows extends SqliteStateMachine {
  smId = 2;
  migrations = ['CREATE TABLE counted (id INTEGER PRIMARY KEY)'];
  apply(database) {
    return Number(database.run('INSERT INTO counted DEFAULT VALUES').lastInsertRowid);
  }
}

export const notAMachine = 7;
export default Counter;

export const start = async (node) => {
  // Such a timer must not keep the process from ending.
  setInterval(() => {}, 1000);
  const results = await Promise.all([1, 2].map((smId) => node.propose(0, Uint8Array.of(1), smId)));
  console.log(JSON.stringify({ counted: results.map(({ result }) => result) }));
};
