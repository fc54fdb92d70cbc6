/** The callers of `bench shop`: one process, the same for Gaios and for PostgreSQL. */

import { runLoad, type LoadOptions, type LoadResult } from '../harness/load.ts';
import { serveChild } from '../harness/serve-child.ts';
import { usageOf } from '../harness/usage.ts';
import { HttpConnection } from '../http/connection.ts';
import { askerOf, awaitPayment, draw, LISTED_ORDERS, placeOrder, readList } from './customers.ts';
import type { Ask, Placed } from './customers.ts';

export interface Shop {
  /** host:port of each server of the routes. */
  readonly addresses: readonly string[];
  readonly users: number;
}

export type Work = keyof typeof loads;

/** The callers that place the first orders, and check each turn's orders. */
const HELPERS = 50;

let shop: Shop;
/** The first users only read their lists, and the others only order. Otherwise the faster side would get longer lists. */
let readers = 0;

/**
 * Gives each caller a connection to every server, which it uses in turn, as a load balancer would. The connections are
 * new, since a server closes those that have been idle during the turn of the other side.
 */
const withCallers = async <T>(count: number, work: (asks: readonly Ask[]) => Promise<T>): Promise<T> => {
  const all = Array.from({ length: count }, () => shop.addresses.map((each) => new HttpConnection(each)));
  const asks = all.map(askerOf);
  try {
    await Promise.all(all.flat().map((connection) => connection.opened()));
    return await work(asks);
  } finally {
    for (const connection of all.flat()) connection.close();
  }
};

/** Works through the items, from the last to the first. */
const shared = <T>(items: T[], work: (ask: Ask, item: T) => Promise<unknown>): Promise<unknown> =>
  withCallers(Math.min(HELPERS, items.length), (asks) =>
    Promise.all(
      asks.map(async (ask) => {
        while (items.length > 0) await work(ask, items.pop()!);
      }),
    ),
  );

const loads = {
  list: (asks: readonly Ask[], options: LoadOptions): Promise<LoadResult> =>
    runLoad((_, caller) => readList(asks[caller]!, draw(readers)), options),

  /** A payment follows the answer. So all orders of the turn count, over the time until the last one is paid. */
  order: async (asks: readonly Ask[], options: LoadOptions): Promise<LoadResult> => {
    const moment = () => ({ atMs: performance.now(), cpuMs: usageOf(options.pids).cpuMs });
    const placed: Placed[] = [];
    const order = async (_: number, caller: number): Promise<number> =>
      placed.push(await placeOrder(asks[caller]!, readers + draw(shop.users - readers)));
    const began = moment();
    const result = await runLoad(order, options);
    // Payments are made in about the order of the answers. So the last order says when they end, and the others check that.
    const last = placed.pop();
    if (last !== undefined) await awaitPayment(asks[0]!, last);
    let ended = moment();
    await shared(placed, async (ask, each) => {
      if (await awaitPayment(ask, each)) ended = moment();
    });
    const [elapsedMs, cpuMs] = [ended.atMs - began.atMs, ended.cpuMs - began.cpuMs];
    return { ...result, calls: result.answered, elapsedMs, cpuMs };
  },
};

serveChild({
  start: async (given: Shop) => {
    shop = given;
    readers = shop.users / 10;
    const placed: Placed[] = [];
    const users = Array.from({ length: readers * LISTED_ORDERS }, (_, at) => at % readers);
    await shared(users, async (ask, user) => placed.push(await placeOrder(ask, user)));
    await shared(placed, awaitPayment);
  },
  load: ({ work, ...options }: LoadOptions & { readonly work: Work }) =>
    withCallers(options.clients, (asks) => loads[work](asks, options)),
});
