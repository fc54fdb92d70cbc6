/**
 * One server of the template's two routes for orders, on Hono, Drizzle and PostgreSQL. An order is a transaction, which
 * also notes its payment in an outbox. The same process then pays at once, and books that in a second transaction.
 * Nothing polls the outbox or the deadlines, although a real shop would have to.
 */

import { register } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { serve, type HttpBindings } from '@hono/node-server';
import { Hono, type Context } from 'hono';
import { HTTPException } from 'hono/http-exception';
import { z } from 'zod';
import { poolOf, type PooledClient, type PostgresAddress } from '../peers/postgres-client.ts';
import { hashToken } from './data.ts';
import { queriesOf, type Queries } from './postgres-queries.ts';

type Env = { Bindings: HttpBindings };

/** For each of three servers. Together they have more than there are callers. */
const CONNECTIONS = 20;

const NewOrder = z.object({ sku: z.string().min(1).max(100), quantity: z.int().min(1).max(1_000) });
const Page = z.object({
  before: z.coerce.number().int().min(1).default(Number.MAX_SAFE_INTEGER),
  limit: z.coerce.number().int().min(1).max(100).default(20),
});

const address = JSON.parse(process.env['DATABASE']!) as PostgresAddress;

// Drizzle's driver imports `pg`, which is in the folder that the user has named.
const parentURL = JSON.stringify(pathToFileURL(join(address.packages, 'package.json')));
const hook = `export const resolve = (name, context, next) => next(name, name === 'pg' ? { ...context, parentURL: ${parentURL} } : context);`;
register(`data:text/javascript,${encodeURIComponent(hook)}`);
const { drizzle } = await import('drizzle-orm/node-postgres');

const pool = poolOf(address, CONNECTIONS);
const anywhere = queriesOf(drizzle({ client: pool }));
const prepared = new WeakMap<PooledClient, Queries>();

/** Drizzle's own `transaction` cannot run queries that were prepared before it. */
const transaction = async <T>(work: (queries: Queries) => Promise<T>): Promise<T> => {
  const client = await pool.connect();
  if (!prepared.has(client)) prepared.set(client, queriesOf(drizzle({ client })));
  try {
    await client.query('BEGIN');
    const result = await work(prepared.get(client)!);
    await client.query('COMMIT');
    return result;
  } catch (error) {
    await client.query('ROLLBACK');
    throw error;
  } finally {
    client.release();
  }
};

const pay = (payment: { orderId: number; cents: number }): Promise<void> => {
  process.stdout.write(`payment ${payment.orderId}: pretending to charge ${payment.cents} cents\n`);
  return transaction(async ({ removeCharge, setPaid, addDeadline }) => {
    for (const query of [removeCharge, setPaid, addDeadline]) await query.execute(payment);
  });
};

const bodyOf = async (c: Context<Env>): Promise<unknown> => {
  let body = Buffer.alloc(0);
  for await (const chunk of c.env.incoming.iterator({ destroyOnReturn: false })) {
    body = Buffer.concat([body, chunk as Buffer]);
    if (body.length > 64 * 1024) throw new HTTPException(413, { message: 'BODY_TOO_LARGE' });
  }
  return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body));
};

const tokenHashOf = (c: Context<Env>): string =>
  hashToken(c.env.incoming.headers.authorization?.replace(/^Bearer +/i, '') ?? '');

const app = new Hono<Env>();

app.post('/orders', async (c) => {
  const [session] = await anywhere.session.execute({ tokenHash: tokenHashOf(c) });
  if (session === undefined) throw new HTTPException(401, { message: 'NOT_SIGNED_IN' });
  const { sku, quantity } = NewOrder.parse(await bodyOf(c));
  const payment = await transaction(async ({ takeStock, addOrder, addCharge }) => {
    const [product] = await takeStock.execute({ sku, quantity });
    if (product === undefined) throw new HTTPException(404, { message: 'UNKNOWN_PRODUCT' });
    if (product.stock < 0) throw new HTTPException(409, { message: 'SOLD_OUT' });
    const [order] = await addOrder.execute({ sku, quantity, accountId: session.accountId });
    const due = { orderId: order!.id, cents: product.priceCents * quantity };
    await addCharge.execute(due);
    return due;
  });
  // After the answer has left. If it fails, the process ends, and so does the row.
  setImmediate(() => void pay(payment));
  return c.json({ id: payment.orderId }, 201);
});

app.get('/orders', async (c) => {
  const { before, limit } = Page.parse(c.req.query());
  const found = await anywhere.page.execute({ tokenHash: tokenHashOf(c), before, limit: limit + 1 });
  if (found.length === 0) throw new HTTPException(401, { message: 'NOT_SIGNED_IN' });
  const rows = found.flatMap(({ order }) => order ?? []);
  return c.json({ orders: rows.slice(0, limit), next: rows.length > limit ? rows[limit - 1]!.id : null });
});

serve({ fetch: app.fetch, hostname: '127.0.0.1', port: Number(process.env['API_PORT']) });
