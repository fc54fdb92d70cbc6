/** The history of each account. It grows for ever, so it is kept in SQLite and not in memory. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import type { Caller } from 'gaios';

export interface Line {
  account: string;
  date: Date;
  text: string;
  cents: number;
  balance: number;
}

export class Statement extends StrictSqliteMachine<{ caller: Caller }> {
  static readonly smId = 2;
  static readonly smName = 'statement';
  static readonly groups = 8;
  override migrations = [
    `CREATE TABLE lines (
       id INTEGER PRIMARY KEY, account TEXT, dateMs INTEGER, text TEXT, cents INTEGER, balance INTEGER
     ) STRICT`,
    'CREATE INDEX lines_by_account ON lines (account, id)',
  ];

  record = this.internal((line: Line) => {
    const values = [line.account, line.date.getTime(), line.text, line.cents, line.balance];
    this.database.run('INSERT INTO lines VALUES (NULL, ?, ?, ?, ?, ?)', ...values);
  });

  /** The caller's newest lines. The page watches this view. */
  newest = this.view(
    ({ caller }) =>
      this.database.all<Pick<Line, 'text' | 'cents' | 'balance'> & { id: number; dateMs: number }>(
        'SELECT id, dateMs, text, cents, balance FROM lines WHERE account = ? ORDER BY id DESC LIMIT 50',
        caller.subject,
      ),
    { key: ({ caller }) => caller.subject },
  );
}
