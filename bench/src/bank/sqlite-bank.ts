/** The release of `bench bank` whose accounts are in SQLite. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { reject } from 'gaios';
import { OPENING_CENTS, type Totals } from './accounts.ts';
import { accountSchema, accountsSchema, transferSchema } from './schemas.ts';

export class SqliteBank extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = [
    'CREATE TABLE accounts (id INTEGER PRIMARY KEY, cents INTEGER NOT NULL, sent INTEGER NOT NULL) STRICT',
  ];

  open = this.command(accountsSchema, (ids) => {
    for (const id of ids) this.database.run('INSERT INTO accounts VALUES (?, ?, 0)', id, OPENING_CENTS);
  });

  transfer = this.command(transferSchema, ({ from, to, cents }) => {
    const { database } = this;
    const held = database.value<number>('SELECT cents FROM accounts WHERE id = ?', from);
    if (held === undefined || held < cents) return reject('REFUSED');
    database.run('UPDATE accounts SET cents = cents - ?, sent = sent + 1 WHERE id = ?', cents, from);
    const { changes } = database.run('UPDATE accounts SET cents = cents + ? WHERE id = ?', cents, to);
    return changes === 1 ? undefined : reject('REFUSED');
  });

  balance = this.view(accountSchema, (id) =>
    this.database.value<number>('SELECT cents FROM accounts WHERE id = ?', id),
  );

  totals = this.view(() =>
    this.database.get<Totals>('SELECT sum(cents) AS cents, sum(sent) AS sent FROM accounts')!,
  );
}
