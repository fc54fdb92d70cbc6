/** Gaios's side of `bench bank`. */

import { connect } from '@gaios/client';
import { connectAll, type Bank } from './bank.ts';
import { MemoryBank } from './memory-bank.ts';
import { SqliteBank } from './sqlite-bank.ts';

export interface GaiosTarget {
  readonly system: 'Gaios';
  readonly address: string;
  readonly store: 'memory' | 'sqlite';
}

/** Few enough that one command does not hold up the heartbeats. */
const ACCOUNTS_PER_COMMAND = 2_000;

export const openGaios = async ({ address, store }: GaiosTarget, accounts: number): Promise<Bank> => {
  const banks = await connectAll(async () => {
    const client = await connect(address, { timeoutMs: 60_000 });
    return store === 'memory' ? client.machine(MemoryBank) : client.machine(SqliteBank);
  });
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
