/** The accounts. Each lives in the group of its owner's name, and a message moves money to another group. */

import { reject, StrictMachine, type Caller } from 'gaios';
import { z } from 'zod';
import { Statement } from './statement.ts';

const Cents = z.int().min(1).max(1_000_000);
const Transfer = z.object({ to: z.string().min(1).max(256), cents: Cents });

const sum = (amounts: Iterable<number>): number => [...amounts].reduce((total, cents) => total + cents, 0);

export interface Charge {
  account: string;
  cents: number;
}

interface Payment {
  from: string;
  to: string;
  cents: number;
}

export class Wallet extends StrictMachine<{ caller: Caller }> {
  static readonly smId = 1;
  static readonly smName = 'wallet';
  static readonly groups = Statement.groups;
  override state = { cents: new Map<string, number>() };

  // The key sends each call to the group of the caller's account. Other groups refuse it.
  open = this.command(
    ({ caller }) => {
      if (!this.state.cents.has(caller.subject)) this.book(caller.subject, 0, 'Account opened');
    },
    { key: ({ caller }) => caller.subject },
  );

  balance = this.view(({ caller }) => this.state.cents.get(caller.subject) ?? reject('NO_ACCOUNT'), {
    key: ({ caller }) => caller.subject,
  });

  /** The money in this group. */
  total = this.view(() => sum(this.state.cents.values()));

  topUp = this.command(
    Cents,
    (cents, { caller }) => {
      if (!this.state.cents.has(caller.subject)) return reject('NO_ACCOUNT');
      return this.charge.add({ account: caller.subject, cents });
    },
    { key: (_, { caller }) => caller.subject },
  );

  // The master charges the card. Its answer comes back here, exactly once.
  charge = this.effect<Charge, { isPaid: boolean }>((outcome, { account, cents }) => {
    if (outcome.status === 'unknown') this.book(account, 0, 'Top-up unclear: please contact us');
    else if (outcome.value.isPaid) this.book(account, cents, 'Top-up');
    else this.book(account, 0, 'Top-up declined');
  });

  transfer = this.command(
    Transfer,
    ({ to, cents }, { caller }) => {
      // A rejection undoes the booking.
      if (this.book(caller.subject, -cents, `Transfer to ${to}`) < 0) return reject('NOT_ENOUGH');
      return this.pay.send({ from: caller.subject, to, cents }, { key: to });
    },
    { key: (_, { caller }) => caller.subject },
  );

  // Runs in the receiver's group. No client can call it.
  credit = this.internal(({ from, to, cents }: Payment) =>
    this.state.cents.has(to) ? this.book(to, cents, `Transfer from ${from}`) : reject('NO_ACCOUNT'),
  );

  pay = this.message(
    () => Wallet,
    'credit',
    (outcome, { from, to, cents }) => {
      if (outcome.status === 'refused') this.book(from, cents, `Returned: ${to} has no account`);
      if (outcome.status === 'unknown') this.book(from, 0, `Transfer to ${to} unclear: please contact us`);
    },
  );

  report = this.message(() => Statement, 'record');

  /** Changes the balance, adds a line to the owner's statement, and returns the new balance. */
  private book(account: string, cents: number, text: string): number {
    const balance = (this.state.cents.get(account) ?? 0) + cents;
    this.state.cents.set(account, balance);
    this.report.send({ account, date: new Date(), text, cents, balance }, { key: account });
    return balance;
  }
}
