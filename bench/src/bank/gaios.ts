/** Gaios's side of `bench bank`. */

import { connect, type Client } from '@gaios/client';
import type { Totals, Transfer } from './accounts.ts';
import { connectAll, type Bank } from './bank.ts';
import { MemoryBank } from './memory-bank.ts';
import { SqliteBank } from './sqlite-bank.ts';
import { TOKEN } from '../harness/work-dir.ts';

export interface GaiosTarget {
  readonly system: 'Gaios';
  readonly address: string;
  readonly store: 'memory' | 'sqlite' | 'drizzle' | 'prepared';
}

/** Few enough that one command does not hold up the heartbeats. */
const ACCOUNTS_PER_COMMAND = 2_000;

interface BankHandle {
  open(ids: number[]): Promise<unknown>;
  transfer(transfer: Transfer): Promise<unknown>;
  balance(account: number): Promise<number | undefined>;
  totals(): Promise<Totals>;
}

const handleOf = async (client: Client, store: GaiosTarget['store']): Promise<BankHandle> => {
  if (store === 'memory') return client.machine(MemoryBank);
  if (store === 'sqlite') return client.machine(SqliteBank);
  // Older versions of Gaios have no adapter, and still run the other rows.
  const { DrizzleBank } = await import('./drizzle-bank.ts');
  const { open, transfer, transferUnprepared, balance, totals } = client.machine(DrizzleBank);
  return { open, balance, totals, transfer: store === 'prepared' ? transfer : transferUnprepared };
};

export const openGaios = async ({ address, store }: GaiosTarget, accounts: number): Promise<Bank> => {
  const banks = await connectAll(async () =>
    handleOf(await connect(address, { token: TOKEN, timeoutMs: 60_000 }), store),
  );
  const first = banks[0]!;
  for (let from = 0; from < accounts; from += ACCOUNTS_PER_COMMAND) {
    const length = Math.min(ACCOUNTS_PER_COMMAND, accounts - from);
    await first.open(Array.from({ length }, (_, at) => from + at));
  }
  return {
    transfer: (transfer, caller, sharesClient) => banks[sharesClient ? 0 : caller]!.transfer(transfer),
    balance: (account, caller) => banks[caller]!.balance(account),
    totals: () => first.totals(),
  };
};
