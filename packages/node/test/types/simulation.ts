/** Compiled by types.long.test.ts, and never run. */

import { simulate } from '../../../typed/testkit/dist/sim/index.js';
import type { Same } from './rows.js';
import { Statement, Wallet } from './strict.js';

export class WalletV2 extends Wallet {
  static readonly version = 2;
  static readonly previous = Wallet;
  override state = { cents: new Map<string, number>(), fees: 0 };
}

export const run = (): Promise<unknown> =>
  simulate({
    seed: 1,
    machines: [WalletV2, Statement],
    globalInvariant: ({ states, messages, replies }) => {
      const balances = states(WalletV2).flatMap(({ cents }) => [...cents.values()]);
      const lines = states(Statement).map((database) => database.value<number>(''));
      const underWay = messages(WalletV2, 'pay').map(({ payload }) => payload.cents);
      const results = replies(WalletV2, 'pay').map(({ outcome }) => outcome.value);
      const all = [balances, underWay, results] as const;
      const isSame: Same<(typeof all)[number][number], number> = true;
      // @ts-expect-error -- the first version has no fees
      void states(WalletV2)[0]?.fees;
      // @ts-expect-error -- a database
      void states(Statement)[0]?.cents;
      // @ts-expect-error -- no message
      messages(WalletV2, 'credit');
      return [isSame, all, lines];
    },
    globalCheck: ({ states }) => states(WalletV2).every(({ fees }) => fees >= 0),
  });
