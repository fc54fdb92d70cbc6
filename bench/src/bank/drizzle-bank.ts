/** The release of `bench bank` that runs the statements of sqlite-bank.ts through Drizzle. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { drizzle } from '@gaios/sm-sqlite/drizzle';
import { eq, sql } from 'drizzle-orm';
import { integer, sqliteTable } from 'drizzle-orm/sqlite-core';
import { reject } from 'gaios';
import { OPENING_CENTS, type Totals } from './accounts.ts';
import { accountSchema, accountsSchema, transferSchema } from './schemas.ts';

const accounts = sqliteTable('accounts', {
  id: integer().primaryKey(),
  cents: integer().notNull(),
  sent: integer().notNull(),
});

export class DrizzleBank extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = [
    'CREATE TABLE accounts (id INTEGER PRIMARY KEY, cents INTEGER NOT NULL, sent INTEGER NOT NULL) STRICT',
  ];

  private readonly db = drizzle(() => this.database);
  private readonly insert = this.db.prepare((id: number) =>
    this.db.insert(accounts).values({ id, cents: OPENING_CENTS, sent: 0 }),
  );
  private readonly select = this.db.prepare((id: number) =>
    this.db.select({ cents: accounts.cents }).from(accounts).where(eq(accounts.id, id)),
  );
  private readonly debit = this.db.prepare((id: number, cents: number) =>
    this.db
      .update(accounts)
      .set({ cents: sql`${accounts.cents} - ${cents}`, sent: sql`${accounts.sent} + 1` })
      .where(eq(accounts.id, id)),
  );
  private readonly credit = this.db.prepare((id: number, cents: number) =>
    this.db
      .update(accounts)
      .set({ cents: sql`${accounts.cents} + ${cents}` })
      .where(eq(accounts.id, id)),
  );

  open = this.command(accountsSchema, (ids) => {
    for (const id of ids) this.insert.run(id);
  });

  transfer = this.command(transferSchema, ({ from, to, cents }) => {
    const payer = this.select.get(from);
    if (payer === undefined || payer.cents < cents) return reject('REFUSED');
    this.debit.run(from, cents);
    return this.credit.run(to, cents).changes === 1 ? undefined : reject('REFUSED');
  });

  /** Builds its queries in each call. */
  transferUnprepared = this.command(transferSchema, ({ from, to, cents }) => {
    const { db } = this;
    const payer = db.select({ cents: accounts.cents }).from(accounts).where(eq(accounts.id, from)).get();
    if (payer === undefined || payer.cents < cents) return reject('REFUSED');
    db.update(accounts)
      .set({ cents: sql`${accounts.cents} - ${cents}`, sent: sql`${accounts.sent} + 1` })
      .where(eq(accounts.id, from))
      .run();
    const { changes } = db
      .update(accounts)
      .set({ cents: sql`${accounts.cents} + ${cents}` })
      .where(eq(accounts.id, to))
      .run();
    return changes === 1 ? undefined : reject('REFUSED');
  });

  balance = this.view(accountSchema, (id) => this.select.get(id)?.cents);

  totals = this.view(() =>
    this.db.get<Totals>(sql`SELECT sum(cents) AS cents, sum(sent) AS sent FROM accounts`),
  );
}
