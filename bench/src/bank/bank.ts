/** What the callers of `bench bank` do, in the same terms for Gaios and for PostgreSQL. */

import type { Totals, Transfer } from './accounts.ts';

export const CALLERS_MAX = 50;

export interface Bank {
  /** Uses one of `CALLERS_MAX` connections. A side that needs one for each caller always takes the caller's. */
  transfer(transfer: Transfer, caller: number, sharesClient: boolean): Promise<unknown>;
  /** Uses the caller's connection. Undefined if there is no such account. */
  balance(account: number, caller: number): Promise<number | undefined>;
  totals(): Promise<Totals>;
}

/** Throws unless the account was found, since a read that finds nothing may be faster. */
export const readBalance = async (
  bank: Pick<Bank, 'balance'>,
  account: number,
  caller: number,
): Promise<void> => {
  if (!Number.isInteger(await bank.balance(account, caller)))
    throw new Error(`account ${account} has no balance`);
};

export const connectAll = <T>(connect: () => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: CALLERS_MAX }, connect));
