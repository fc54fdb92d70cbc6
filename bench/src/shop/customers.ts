/** What the callers of `bench shop` do. They know only the routes, which are the same on both sides. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { HttpConnection } from '../http/connection.ts';
import { PRODUCTS, tokenOf } from './data.ts';

/** Makes a request as a user, and resolves with the JSON of a successful answer. With a body, it is a POST. */
export type Ask = (user: number, path: string, body?: string) => Promise<unknown>;

export interface Placed {
  readonly user: number;
  readonly id: number;
}

interface Page {
  readonly orders: readonly { readonly id: number; readonly status: string }[];
}

/** The length of each list that is read. */
export const LISTED_ORDERS = 5;
/** This limit only detects hangs. */
const PAYMENT_MS = 60_000;
const POLL_MS = 2;

export const draw = (count: number): number => Math.floor(Math.random() * count);

/** Uses the connections in turn, and begins with that at `next`. */
export const askerOf =
  (connections: readonly Pick<HttpConnection, 'request'>[], next: number): Ask =>
  async (user, path, json) => {
    const connection = connections[next++ % connections.length]!;
    const { status, body } = await connection.request(path, json, `authorization: Bearer ${tokenOf(user)}`);
    if (status >= 300) throw new Error(`the answer is ${status} ${body}`);
    return JSON.parse(body);
  };

export const placeOrder = async (ask: Ask, user: number): Promise<Placed> => {
  const body = JSON.stringify({ sku: PRODUCTS[draw(PRODUCTS.length)]!.sku, quantity: 1 });
  const { id } = (await ask(user, '/orders', body)) as Pick<Placed, 'id'>;
  return { user, id };
};

/** Throws unless the list is whole, since a shorter one is quicker. */
export const readList = async (ask: Ask, user: number): Promise<void> => {
  const { length } = ((await ask(user, '/orders')) as Page).orders;
  if (length !== LISTED_ORDERS) throw new Error(`user ${user} has ${length} orders, not ${LISTED_ORDERS}`);
};

/** Resolves when the order is paid, with whether that took a wait. Throws if its user does not have it. */
export const awaitPayment = async (ask: Ask, { user, id }: Placed): Promise<boolean> => {
  const endMs = performance.now() + PAYMENT_MS;
  for (let hasWaited = false; ; hasWaited = true) {
    const [order] = ((await ask(user, `/orders?limit=1&before=${id + 1}`)) as Page).orders;
    if (order?.id !== id) throw new Error(`order ${id} was acknowledged, but user ${user} does not have it`);
    if (order.status === 'paid') return hasWaited;
    if (order.status !== 'placed' || performance.now() > endMs)
      throw new Error(`order ${id} is ${order.status}, not paid`);
    await sleep(POLL_MS);
  }
};
