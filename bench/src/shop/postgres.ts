/** PostgreSQL's side of `bench shop`: three replicas, and three processes that serve the routes. */

import { fileURLToPath } from 'node:url';
import { orStop } from '../harness/turns.ts';
import { freePorts } from '../harness/work-dir.ts';
import { connectPostgres, type PostgresAddress } from '../peers/postgres-client.ts';
import { startPostgres } from '../peers/postgres.ts';
import type { FromAfar } from '../peers/relay.ts';
import { Servers } from '../peers/servers.ts';
import { emailOf, hashToken, PRODUCTS, tokenOf } from './data.ts';

/** The template's tables, and two for what Gaios keeps by itself: payments that are due, and timers. */
const TABLES = `
  CREATE TABLE accounts (id serial PRIMARY KEY, email text NOT NULL UNIQUE, password_hash text NOT NULL);
  CREATE TABLE sessions (token_hash text PRIMARY KEY, account_id integer NOT NULL REFERENCES accounts);
  CREATE TABLE products (
    sku text PRIMARY KEY, name text NOT NULL, price_cents integer NOT NULL, stock integer NOT NULL
  ) WITH (fillfactor = 80);
  CREATE TABLE orders (
    id serial PRIMARY KEY, sku text NOT NULL REFERENCES products, quantity integer NOT NULL, status text NOT NULL,
    created_at timestamptz NOT NULL, account_id integer REFERENCES accounts
  ) WITH (fillfactor = 80);
  CREATE INDEX ON orders (account_id, id);
  CREATE TABLE charges (order_id integer PRIMARY KEY, cents integer NOT NULL);
  CREATE TABLE deadlines (order_id integer PRIMARY KEY, cents integer NOT NULL, due_at timestamptz NOT NULL);
  CREATE INDEX ON deadlines (due_at)`;

const fill = async (address: PostgresAddress, users: number): Promise<void> => {
  const each = <T>(row: (user: number) => T): T[] => Array.from({ length: users }, (_, user) => row(user));
  const rows = {
    products: PRODUCTS.map(({ priceCents, ...rest }) => ({ price_cents: priceCents, ...rest })),
    accounts: each((user) => ({ id: user + 1, email: emailOf(user), password_hash: 'none' })),
    sessions: each((user) => ({ token_hash: hashToken(tokenOf(user)), account_id: user + 1 })),
  };
  const client = await connectPostgres(address);
  try {
    await client.query(TABLES);
    for (const [table, values] of Object.entries(rows)) {
      const text = `INSERT INTO ${table} SELECT * FROM json_populate_recordset(NULL::${table}, $1)`;
      await client.query({ text, values: [JSON.stringify(values)] });
      // Not the empty tables: the planner would take them for empty from then on, and scan them.
      await client.query(`VACUUM ANALYZE ${table}`);
    }
  } finally {
    await client.end();
  }
};

export const startPostgresShop = async (
  program: string,
  packages: string,
  parentFolder: string,
  users: number,
  fromAfar: FromAfar,
): Promise<{ servers: Pick<Servers, 'pids' | 'stop'>; ports: number[] }> => {
  const { servers: replicas, address } = await startPostgres(program, packages, parentFolder, fromAfar);
  await orStop(replicas, fill(address, users));
  const routes = new Servers(parentFolder);
  const ports = await freePorts(3);
  const entry = fileURLToPath(new URL('postgres-routes.js', import.meta.url));
  // The first process is in the zone of the primary.
  const far = { ...address, port: await orStop(replicas, fromAfar(address.port)) };
  for (const [at, port] of ports.entries()) {
    const variables = { API_PORT: String(port), DATABASE: JSON.stringify(at === 0 ? address : far) };
    routes.spawn(process.execPath, [entry], variables);
  }
  const servers = {
    get pids(): number[] {
      return [...replicas.pids, ...routes.pids];
    },
    stop: () => routes.stop().then(() => replicas.stop()),
  };
  for (const port of ports) await orStop(replicas, routes.untilHttp(port));
  return { servers, ports };
};
