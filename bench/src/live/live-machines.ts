/** The release of the rows `machine/live/…`. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { StrictMachine, unchecked } from 'gaios';

export class MemoryAccounts extends StrictMachine {
  static readonly smId = 1;
  state = { balances: new Map<number, number>() };
  add = this.command(unchecked<number>(), (id) => {
    this.state.balances.set(id, (this.state.balances.get(id) ?? 0) + 1);
  });
  balance = this.view(unchecked<number>(), (id) => this.state.balances.get(id) ?? 0);
}

export class SqliteAccounts extends StrictSqliteMachine {
  static readonly smId = 2;
  migrations = ['CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER NOT NULL) STRICT'];
  add = this.command(unchecked<number>(), (id) => {
    this.database.run(
      'INSERT INTO accounts VALUES (?, 1) ON CONFLICT DO UPDATE SET balance = balance + 1',
      id,
    );
  });
  balance = this.view(
    unchecked<number>(),
    (id) => this.database.value<number>('SELECT balance FROM accounts WHERE id = ?', id) ?? 0,
  );
}
