/**
 * PostgreSQL's side of `bench bank`. Statements are prepared, and run at the default level of isolation, which needs no
 * retries. Rows are locked from the higher id to the lower: that rules out deadlocks, and holds the hottest rows for the
 * shortest time.
 */

import { connectPostgres, type PostgresAddress, type PostgresClient } from '../peers/postgres-client.ts';
import { OPENING_CENTS, type Transfer } from './accounts.ts';
import { connectAll, type Bank } from './bank.ts';

export interface PostgresTarget extends PostgresAddress {
  readonly system: 'PostgreSQL';
  readonly way: keyof typeof ways;
}

/** The free space in each page lets an update leave the index alone. */
const TABLE = `CREATE TABLE accounts (
  id integer PRIMARY KEY, cents bigint NOT NULL CHECK (cents >= 0), sent bigint NOT NULL
) WITH (fillfactor = 80)`;

const PROCEDURE = `CREATE FUNCTION transfer(payer integer, payee integer, amount bigint) RETURNS void AS $$
BEGIN
  IF payer > payee THEN
    UPDATE accounts SET cents = cents - amount, sent = sent + 1 WHERE id = payer;
    UPDATE accounts SET cents = cents + amount WHERE id = payee;
  ELSE
    UPDATE accounts SET cents = cents + amount WHERE id = payee;
    UPDATE accounts SET cents = cents - amount, sent = sent + 1 WHERE id = payer;
  END IF;
END $$ LANGUAGE plpgsql`;

const DEBIT = 'UPDATE accounts SET cents = cents - $2, sent = sent + 1 WHERE id = $1';
const CREDIT = 'UPDATE accounts SET cents = cents + $2 WHERE id = $1';
const BALANCE = 'SELECT cents FROM accounts WHERE id = $1';

export const ways = {
  procedure: (client: PostgresClient, { from, to, cents }: Transfer): Promise<unknown> =>
    client.query({ name: 'transfer', text: 'SELECT transfer($1, $2, $3)', values: [from, to, cents] }),
  statements: async (client: PostgresClient, { from, to, cents }: Transfer): Promise<unknown> => {
    const debit = { name: 'debit', text: DEBIT, values: [from, cents] };
    const credit = { name: 'credit', text: CREDIT, values: [to, cents] };
    await client.query('BEGIN');
    try {
      await client.query(from > to ? debit : credit);
      await client.query(from > to ? credit : debit);
    } catch (error) {
      await client.query('ROLLBACK');
      throw error;
    }
    return client.query('COMMIT');
  },
};

export const openPostgres = async (target: PostgresTarget, accounts: number): Promise<Bank> => {
  const clients = await connectAll(() => connectPostgres(target));
  const first = clients[0]!;
  const fill = {
    text: 'INSERT INTO accounts SELECT id, $1, 0 FROM generate_series(0, $2) id',
    values: [OPENING_CENTS, accounts - 1],
  };
  for (const query of [TABLE, PROCEDURE, fill, 'VACUUM ANALYZE accounts']) await first.query(query);
  const send = ways[target.way];
  return {
    transfer: (transfer, caller) => send(clients[caller]!, transfer),
    balance: async (account, caller) => {
      const { rows } = await clients[caller]!.query({ name: 'balance', text: BALANCE, values: [account] });
      return rows[0] && Number(rows[0]['cents']);
    },
    totals: async () => {
      const { rows } = await first.query('SELECT sum(cents) AS cents, sum(sent) AS sent FROM accounts');
      return { cents: Number(rows[0]?.['cents']), sent: Number(rows[0]?.['sent']) };
    },
  };
};
