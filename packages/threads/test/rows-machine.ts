/** A module for the option `threads`, with a machine on SQLite. */

import { SqliteStateMachine } from '../../typed/sm-sqlite/src/index.ts';

export class Rows extends SqliteStateMachine {
  smId = 1;
  migrations = ['CREATE TABLE counted (id INTEGER PRIMARY KEY)'];
  apply(database) {
    return Number(database.run('INSERT INTO counted DEFAULT VALUES').lastInsertRowid);
  }
}
