/** The queries of the template, for PostgreSQL. Each is built once for a connection, and prepared on the server. */

import { and, desc, eq, lt, sql } from 'drizzle-orm';
import type { NodePgDatabase } from 'drizzle-orm/node-postgres';
import { integer, pgTable, serial, text, timestamp } from 'drizzle-orm/pg-core';

const sessions = pgTable('sessions', {
  tokenHash: text('token_hash').notNull(),
  accountId: integer('account_id').notNull(),
});
const products = pgTable('products', {
  sku: text().notNull(),
  name: text().notNull(),
  priceCents: integer('price_cents').notNull(),
  stock: integer().notNull(),
});
const orders = pgTable('orders', {
  id: serial(),
  sku: text().notNull(),
  quantity: integer().notNull(),
  status: text().notNull(),
  createdAt: timestamp('created_at', { withTimezone: true }).notNull(),
  accountId: integer('account_id'),
});
const charges = pgTable('charges', { orderId: integer('order_id'), cents: integer() });
const deadlines = pgTable('deadlines', {
  orderId: integer('order_id'),
  cents: integer(),
  dueAt: timestamp('due_at', { withTimezone: true }),
});

const given = (name: string) => sql.placeholder(name);

export type Queries = ReturnType<typeof queriesOf>;

export const queriesOf = (db: NodePgDatabase) => ({
  session: db
    .select()
    .from(sessions)
    .where(eq(sessions.tokenHash, given('tokenHash')))
    .prepare('session'),
  // The template checks the session and reads the page in one call, so this is one query. Without a session, it has no row.
  page: db
    .select({ order: orders })
    .from(sessions)
    // As a bigint, since the first page begins at the largest integer of JavaScript.
    .leftJoin(
      orders,
      and(eq(orders.accountId, sessions.accountId), lt(orders.id, sql`${given('before')}::bigint`)),
    )
    .where(eq(sessions.tokenHash, given('tokenHash')))
    .orderBy(desc(orders.id))
    .limit(given('limit'))
    .prepare('page'),
  takeStock: db
    .update(products)
    .set({ stock: sql`${products.stock} - ${given('quantity')}` })
    .where(eq(products.sku, given('sku')))
    .returning()
    .prepare('takeStock'),
  addOrder: db
    .insert(orders)
    .values({
      sku: given('sku'),
      quantity: given('quantity'),
      accountId: given('accountId'),
      status: 'placed',
      createdAt: sql`now()`,
    })
    .returning()
    .prepare('addOrder'),
  addCharge: db
    .insert(charges)
    .values({ orderId: given('orderId'), cents: given('cents') })
    .prepare('addCharge'),
  removeCharge: db
    .delete(charges)
    .where(eq(charges.orderId, given('orderId')))
    .prepare('removeCharge'),
  setPaid: db
    .update(orders)
    .set({ status: 'paid' })
    .where(eq(orders.id, given('orderId')))
    .returning()
    .prepare('setPaid'),
  addDeadline: db
    .insert(deadlines)
    .values({ orderId: given('orderId'), cents: given('cents'), dueAt: sql`now() + interval '3 days'` })
    .prepare('addDeadline'),
});
