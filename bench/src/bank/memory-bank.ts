/** The release of `bench bank` whose accounts are in memory. */

import { reject, StrictMachine } from 'gaios';
import { OPENING_CENTS, type Totals } from './accounts.ts';
import { accountSchema, accountsSchema, transferSchema } from './schemas.ts';

export class MemoryBank extends StrictMachine {
  static readonly smId = 1;
  state = { accounts: new Map<number, { cents: number; sent: number }>() };

  open = this.command(accountsSchema, (ids) => {
    for (const id of ids) this.state.accounts.set(id, { cents: OPENING_CENTS, sent: 0 });
  });

  transfer = this.command(transferSchema, ({ from, to, cents }) => {
    const payer = this.state.accounts.get(from);
    const payee = this.state.accounts.get(to);
    if (payer === undefined || payee === undefined || payer.cents < cents) return reject('REFUSED');
    payer.cents -= cents;
    payer.sent++;
    payee.cents += cents;
    return undefined;
  });

  balance = this.view(accountSchema, (id) => this.state.accounts.get(id)?.cents);

  totals = this.view((): Totals => {
    const totals = { cents: 0, sent: 0 };
    for (const { cents, sent } of this.state.accounts.values()) {
      totals.cents += cents;
      totals.sent += sent;
    }
    return totals;
  });
}
