/** The release of `bench overload`. The argument of a command is the number of steps for which it keeps its core busy. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { StrictMachine } from 'gaios';
import { z } from 'zod';
import { spin } from '../harness/spin.ts';

export class InMemory extends StrictMachine {
  static readonly smId = 1;
  state = { count: 0 };

  work = this.command(z.int(), (steps) => spin(steps) + ++this.state.count);
}

export class OnSqlite extends StrictSqliteMachine {
  static readonly smId = 2;
  migrations = ['CREATE TABLE counts (count INTEGER NOT NULL) STRICT; INSERT INTO counts VALUES (0)'];

  work = this.command(
    z.int(),
    (steps) => spin(steps) + this.database.run('UPDATE counts SET count = count + 1').changes,
  );
}
