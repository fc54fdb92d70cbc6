/** The machine on SQLite whose rows are imported, exported, backed up and replayed. It is also the module for the commands. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { z } from 'zod';

export const PRODUCTS = 'CREATE TABLE products (id INTEGER PRIMARY KEY, name TEXT, cents INTEGER, note TEXT)';

/** Takes a seed, the first id and a count. The rows take about 150 bytes each, and their names are days. */
export const FILL = `
  WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT :count)
  INSERT INTO products
  SELECT id, printf('2030-%02d-%02d', 1 + id % 12, 1 + id % 28), id % 9999, printf('%0125d', id * :seed)
  FROM (SELECT i + :from AS id FROM n)`;

const Product = z.object({ id: z.int(), name: z.string(), cents: z.int(), note: z.string() });
const Fill = z.object({ seed: z.int(), from: z.int(), count: z.int() });

export type Product = z.infer<typeof Product>;

export class Catalog extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = [PRODUCTS];

  add = this.command(z.array(Product).max(1_000), (rows) => {
    for (const { id, name, cents, note } of rows)
      this.database.run('INSERT INTO products VALUES (?, ?, ?, ?)', id, name, cents, note);
  });

  grow = this.command(Fill, (rows) => void this.database.run(FILL, rows));

  count = this.view(() => this.database.value<number>('SELECT count(*) FROM products'));

  dated = this.view(() => this.database.value<number>('SELECT count(date(name)) FROM products'));
}
