/** Compiled by types.long.test.ts, and never run. */

import { giveUp, performer, reject, StrictMachine } from 'gaios';
import type { AnyMachine, Authenticate, Handle, MachineClass, Node } from 'gaios';
import type { Client } from '../../../typed/client/dist/index.js';
import { z } from 'zod';
import { StrictSqliteMachine } from '../../../typed/sm-sqlite/dist/index.js';

interface Payment {
  to: string;
  cents: number;
}

export class Wallet extends StrictMachine<{ event: { id: string } }> {
  static readonly smId = 1;
  static readonly groups = 8;
  state = { cents: new Map<string, number>() };

  transfer = this.command(z.object({ to: z.string(), cents: z.int() }), (payment, at) => {
    this.pay.send(payment, { key: payment.to });
    this.book.send('text');
    this.emit({ id: at.uuid() });
    // @ts-expect-error -- no key
    this.pay.send(payment);
    // @ts-expect-error -- not the payload
    this.pay.send({ to: 1 }, { key: '' });
    // @ts-expect-error -- that machine has no keys
    this.book.send('text', { key: '' });
    return at.uuid();
  });
  credit = this.internal(({ to, cents }: Payment) =>
    this.state.cents.has(to) ? cents : reject('NO_ACCOUNT', { to }),
  );
  pay = this.message(
    () => Wallet,
    'credit',
    (outcome, { cents }) => {
      if (outcome.status === 'done') this.state.cents.set('', outcome.value + cents);
      else if (outcome.status === 'refused' && outcome.code === 'NO_ACCOUNT')
        this.state.cents.delete(outcome.details.to);
    },
  );
  book = this.message(() => Statement, 'add');
  // @ts-expect-error -- no such member
  misspelt = this.message(() => Statement, 'ad');
  // @ts-expect-error -- not internal
  outside = this.message(() => Statement, 'clear');
  charge = this.effect<number, { receipt: string }>((outcome) => {
    if (outcome.status === 'done') this.emit({ id: outcome.value.receipt });
  });
}

export class Statement extends StrictSqliteMachine {
  static readonly smId = 2;
  migrations = [];
  add = this.internal((line: string) => void this.database.run('', line));
  clear = this.command((at) => at.random());
}

export const use = async (node: Node): Promise<string> => {
  node.perform(Wallet, 'charge', (cents) => Promise.resolve(cents > 0 ? { receipt: '' } : giveUp('nothing')));
  // @ts-expect-error -- not the result
  node.perform(Wallet, 'charge', () => 5);
  const wallet = node.machine(Wallet, { groupIdx: 1 });
  // @ts-expect-error -- internal
  void wallet.credit;
  return wallet.transfer({ to: '', cents: 1 });
};

interface User {
  subject: string;
  isAdmin: boolean;
}

export class Notes extends StrictMachine<{ event: { user: string }; caller: User }> {
  static smId = 3;
  static groups = 4;
  state = {};
  write = this.command(z.string(), (text, { caller }) => caller.isAdmin && text);
  read = this.view(({ caller, cursor }) => caller.subject + cursor);
  mine = this.feed((event, { caller }) => event.user === caller.subject);
  own = this.feed({ by: (event) => event.user, key: ({ caller }) => caller.subject });
  below = this.feed(z.string(), {
    by: ({ user }) => [user],
    prefix: (prefix) => prefix,
    filter: ({ user }, prefix, { caller }) => caller.isAdmin || user === prefix,
  });
  // @ts-expect-error -- no such property
  wrong = this.feed((event) => event.name === '');
  // @ts-expect-error -- a timer has no caller
  later = this.timer((_, { caller }) => void caller);
}

export class Anybody extends StrictSqliteMachine {
  static smId = 4;
  migrations = [];
  // @ts-expect-error -- there may be none
  who = this.view(({ caller }) => caller.subject);
}

export const authenticate: Authenticate<User> = ({ token }) =>
  Promise.resolve(token === undefined ? undefined : { subject: token, isAdmin: false, expiresMs: 0 });
// @ts-expect-error -- not the caller
export const incomplete: Authenticate<User> = () => ({ subject: '' });

export const performers = [
  performer(Wallet, 'charge', (cents) => ({ receipt: cents.toFixed() })),
  // @ts-expect-error -- no such effect
  performer(Wallet, 'pay', () => ({ receipt: '' })),
];

export const generic = <M extends AnyMachine>(node: Node, Class: MachineClass<M>): Handle<M> =>
  node.machine(Class);

export const useKeys = (node: Node, client: Client, caller: User): unknown[] => [
  node.machine(Notes, { key: 'ann', caller }).write('text') satisfies Promise<string | false>,
  client.machine(Notes, { key: 'ann' }).read() satisfies Promise<string>,
  client.machine<typeof Notes>(3, { key: 'ann' }).read() satisfies Promise<string>,
  node.machine(Anybody).who(),
  node.machine(Anybody, { key: 'ann', groups: 2, caller }),
  // @ts-expect-error -- no key
  node.machine(Wallet),
  // @ts-expect-error -- no key
  client.machine(Notes, {}),
  // @ts-expect-error -- no key
  client.machine<typeof Notes>(3),
  // @ts-expect-error -- that class has no static groups
  client.machine(Anybody, { key: 'ann' }),
  // @ts-expect-error -- no caller
  node.machine(Notes, { key: 'ann' }),
  // @ts-expect-error -- not the caller
  node.machine(Notes, { key: 'ann', caller: { subject: 'ann' } }),
  // @ts-expect-error -- a client names no caller
  client.machine(Notes, { key: 'ann', caller }),
];

export const useFeeds = async (notes: Handle<Notes>): Promise<void> => {
  for await (const { event } of notes.watch('mine')) event.user satisfies string;
  notes.watch('own', { after: '' });
  notes.watch('below', { argument: 'a' });
  // @ts-expect-error -- no such feed
  notes.watch('read');
  // @ts-expect-error -- no argument
  notes.watch('below');
  // @ts-expect-error -- not the argument
  notes.watch('below', { argument: 1 });
  // @ts-expect-error -- a feed is no method
  void notes.mine;
};
