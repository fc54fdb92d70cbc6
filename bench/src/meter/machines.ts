/** The machines of the meter that `bench bank` lacks. */

import { StateMachine, StrictMachine } from 'gaios';
import { OPENING_CENTS } from '../bank/accounts.ts';
import type { MemoryBank } from '../bank/memory-bank.ts';
import { accountsSchema, transferSchema } from '../bank/schemas.ts';

export class Counter extends StateMachine {
  readonly smId = 1;
  #count = 0;

  execute(): number {
    return ++this.#count;
  }

  override query(): number {
    return this.#count;
  }
}

const keyOfAccount = (id: number): string => `account-${id}`;

/** The transfer of `MemoryBank`, with a key function that calls other code, and so needs a time limit. */
export class KeyedBank extends StrictMachine {
  static readonly smId = 2;
  static readonly groups = 1;
  state: MemoryBank['state'] = { accounts: new Map() };

  open = this.command(accountsSchema, (ids) => {
    for (const id of ids) this.state.accounts.set(id, { cents: OPENING_CENTS, sent: 0 });
  });

  transfer = this.command(
    transferSchema,
    ({ from, to, cents }) => {
      const payer = this.state.accounts.get(from)!;
      payer.cents -= cents;
      payer.sent++;
      this.state.accounts.get(to)!.cents += cents;
    },
    { key: ({ from }) => keyOfAccount(from) },
  );
}
