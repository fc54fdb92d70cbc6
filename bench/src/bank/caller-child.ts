/** The callers of `bench bank`: one process outside the cluster, the same for all sides. */

import { runLoad, runWrites, type LoadOptions } from '../harness/load.ts';
import { serveChild } from '../harness/serve-child.ts';
import { auditedCount, transfersOf, type Spread, type Transfer } from './accounts.ts';
import { readBalance, type Bank } from './bank.ts';
import { openBare, type BareTarget } from './bare.ts';
import { openGaios, type GaiosTarget } from './gaios.ts';
import { openPostgres, type PostgresTarget } from './postgres.ts';

export interface Work {
  readonly spread: Spread;
  /** Default: each caller has a connection of its own. */
  readonly sharesClient?: boolean;
  /** Whether the callers read balances. Default: they transfer. */
  readonly reads?: boolean;
}

let bank: Bank;
let accounts = 0;
let draws: Record<Spread, () => Transfer>;

serveChild({
  start: async (target: (GaiosTarget | PostgresTarget | BareTarget) & { accounts: number }) => {
    ({ accounts } = target);
    draws = { even: transfersOf('even', accounts), hot: transfersOf('hot', accounts) };
    if (target.system === 'bare') bank = await openBare(target);
    else
      bank = await (target.system === 'Gaios' ? openGaios(target, accounts) : openPostgres(target, accounts));
  },
  load: ({ spread, sharesClient = false, reads = false, ...options }: LoadOptions & Work) =>
    reads
      ? runLoad((_, caller) => readBalance(bank, draws[spread]().from, caller), options)
      : runWrites(
          (_, caller) => bank.transfer(draws[spread](), caller, sharesClient),
          async () => auditedCount(await bank.totals(), accounts),
          options,
        ),
});
