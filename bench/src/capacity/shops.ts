/** The two machines of `bench capacity` as source texts, and what their migrations cost without Gaios. */

import { createRequire } from 'node:module';
import { join } from 'node:path';

/** Edition 2 changes only code, and edition 3 adds a migration. */
export type Edition = 1 | 2 | 3;

export interface Shop {
  /** How many records the shop has at the scale 1. */
  readonly records: number;
  readonly source: (edition: Edition) => string;
  /** The time of the migration on plain data. */
  readonly bareMs: (records: number, folder: string) => number;
}

/** The records that one `fill` adds. */
export const BATCH = 5_000;

const msOf = (work: () => void): number => {
  const startMs = performance.now();
  work();
  return performance.now() - startMs;
};

type Orders = Map<number, Record<string, unknown>>;

const orderOf = (id: number): Record<string, unknown> => ({
  customer: `c${id % 100_000}`,
  cents: id % 9_999,
  isPaid: true,
});

const addCurrency = (old: { orders: Orders }): { orders: Orders } => {
  for (const order of old.orders.values()) order['currency'] = 'EUR';
  return old;
};

const memory: Shop = {
  records: 3_000_000,
  source: (edition) => `
    import { StrictMachine, unchecked } from 'gaios';
    const orderOf = ${String(orderOf)};
    export class Shop extends StrictMachine {
      static smId = 1;
      static migrations = { ${edition === 3 ? `currency: ${String(addCurrency)}` : ''} };
      state = { orders: new Map() };
      fill = this.command(unchecked(), (from) => {
        for (let id = from; id < from + ${BATCH}; id++) this.state.orders.set(id, orderOf(id));
      });
      pay = this.command(unchecked(), (id) => (this.state.orders.get(id).cents++, ${edition}));
      count = this.view(() => this.state.orders.size);
    }`,
  bareMs: (records) => {
    const orders: Orders = new Map();
    for (let id = 0; id < records; id++) orders.set(id, orderOf(id));
    return msOf(() => addCurrency({ orders }));
  },
};

const TABLE = 'CREATE TABLE orders (id INTEGER PRIMARY KEY, customer TEXT, cents INTEGER, note TEXT) STRICT';
const INDEX = 'CREATE INDEX by_customer ON orders (customer)';
const fillSql = (from: string, count: number): string => `
  WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT ${count})
  INSERT INTO orders SELECT id, 'c' || (id * 7919 % 1000003), id % 9999, printf('%0126d', id * 2654435761)
  FROM (SELECT i + ${from} AS id FROM n)`;

type BareDatabase = new (file: string) => { exec(sql: string): void; close(): void };

const sqlite: Shop = {
  records: 10_000_000,
  source: (edition) => `
    import { unchecked } from 'gaios';
    import { StrictSqliteMachine } from 'gaios/sqlite';
    export class Shop extends StrictSqliteMachine {
      static smId = 1;
      migrations = ${JSON.stringify(edition === 3 ? [TABLE, INDEX] : [TABLE])};
      fill = this.command(unchecked(), (from) => void this.database.run(${JSON.stringify(fillSql('?', BATCH))}, from));
      pay = this.command(unchecked(), (id) => {
        this.database.run('UPDATE orders SET cents = cents + 1 WHERE id = ?', id);
        return ${edition};
      });
      count = this.view(() => this.database.value('SELECT max(id) + 1 FROM orders'));
    }`,
  bareMs: (records, folder) => {
    const Database = createRequire(import.meta.resolve('@gaios/sm-sqlite'))('better-sqlite3') as BareDatabase;
    const database = new Database(join(folder, 'bare.sqlite'));
    database.exec(`${TABLE}; ${fillSql('0', records)}; PRAGMA journal_mode = WAL`);
    const ms = msOf(() => database.exec(INDEX));
    database.close();
    return ms;
  },
};

export const shops: Readonly<Record<string, Shop>> = { memory, sqlite };
