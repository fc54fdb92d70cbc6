/** Compiled by types.long.test.ts, and never run. */

import { StrictMachine, unchecked, type Caller, type CallError, type Node } from 'gaios';
import type { Client } from '../../../typed/client/dist/index.js';
import { useLive } from '../../../typed/client/dist/react.js';
import { StrictSqliteMachine } from '../../../typed/sm-sqlite/dist/index.js';

const Order = unchecked<{ item: string; count: number }>();

export class Shop extends StrictMachine<{ event: string; caller: Caller & { tenant: string } }> {
  static readonly smId = 1;
  static readonly groups = 4;
  state = { count: 0 };
  order = this.command(Order, ({ count }) => (this.state.count += count), { key: ({ item }) => item });
  reset = this.command(({ nowMs }) => nowMs, { key: ({ caller }) => caller.tenant });
  stock = this.view(Order, ({ count }) => count, { key: (_, { caller }) => caller.subject });
  sold = this.feed(Order, (event, { item }) => event === item, { key: ({ item }) => item });
  mine = this.feed((event, { caller }) => event === caller.tenant, { key: ({ caller }) => caller.tenant });
  everything = this.feed(() => true);
  total = this.view(() => this.state.count);
}

export class Report extends StrictSqliteMachine {
  static readonly smId = 2;
  static readonly groups = 4;
  migrations = [];
  of = this.view(Order, ({ count }) => count, { reader: true, key: ({ item }) => item });
  total = this.view(() => 1, { reader: true });
  note = this.command(Order, () => true, { key: ({ item }) => item });
}

export class Mistaken extends Report {
  // @ts-expect-error A key is a string.
  number = this.command(Order, () => 1, { key: ({ count }) => count });
  // @ts-expect-error A key function is synchronous.
  later = this.command(Order, () => 1, { key: ({ item }) => Promise.resolve(item) });
  // @ts-expect-error A key function has no time.
  timed = this.command(Order, () => 1, { key: (_, { nowMs }) => `${nowMs}` });
}

export const use = async (node: Node, client: Client): Promise<unknown[]> => {
  const argument = { item: 'tea', count: 1 };
  const caller = { subject: 'ann', tenant: 'a' };
  const shop = client.machine<typeof Shop>(1);
  const numbers: (number | undefined)[] = [
    await shop.order(argument),
    await shop.reset({ timeoutMs: 1 }),
    await node.machine(Shop, { caller }).stock(argument),
    await node.machine(Report).of(argument),
    await client.machine(Shop, { key: 'tea' }).total(),
    useLive(shop, 'stock', argument).value,
  ];
  for await (const count of shop.live('stock', argument)) numbers.push(count);
  for await (const { event } of shop.watch('sold', { argument })) numbers.push(event.length);
  shop.watch('mine');
  // @ts-expect-error It does not derive its key.
  await shop.total();
  // @ts-expect-error It does not derive its key.
  shop.live('total');
  // @ts-expect-error It does not derive its key.
  shop.watch('everything');
  // @ts-expect-error It does not derive its key.
  await node.machine(Report).total();
  // @ts-expect-error The class declares its caller.
  node.machine(Shop);
  // @ts-expect-error A client has no say in the caller.
  client.machine(Shop, { caller });

  const errors: CallError[] = [];
  for (const { result, error } of await client.allGroups<typeof Shop>(1).total())
    if (error === undefined) numbers.push(result + 1);
    else errors.push(error);
  await node.allGroups(Shop, { caller }).total({ timeoutMs: 1 });
  // @ts-expect-error It runs in one group.
  await node.allGroups(Report).of(argument);
  // @ts-expect-error The class declares its caller.
  node.allGroups(Shop);
  return [numbers, errors];
};
