/** What a user writes and runs to move a table of PostgreSQL into one node, and then into three. */

export const SCHEMA = `CREATE TABLE customers (
  id serial PRIMARY KEY, email text NOT NULL UNIQUE, note text, is_active boolean NOT NULL,
  credit numeric(10, 2) NOT NULL, tags text[], created_at timestamptz NOT NULL
);
`;

export const TABLE = `export const customers = sqliteTable('customers', {
  id: integer().primaryKey({ autoIncrement: true }),
  email: text().notNull().unique(),
  note: text(),
  isActive: integer('is_active', { mode: 'boolean' }).notNull(),
  cents: integer().notNull(),
  tags: text({ mode: 'json' }).$type<string[]>(),
  createdAt: integer('created_at', { mode: 'timestamp_ms' }).notNull(),
});
`;

export const MACHINE = `import { eq } from 'drizzle-orm';
import { z } from 'zod';
import { Corrections } from './corrections.js';
import { customers } from './schema.js';

const Customer = z.object({
  id: z.int(),
  email: z.string(),
  note: z.string().nullable(),
  isActive: z.boolean(),
  cents: z.int(),
  tags: z.array(z.string()).nullable(),
  createdAt: z.date(),
});

export class Shop extends Corrections {
  static readonly smId = 1;

  #insert = this.db.prepare(customers, (row) => this.db.insert(customers).values(row));
  #byId = this.db.prepare((id: number) => this.db.select().from(customers).where(eq(customers.id, id)));

  addCustomers = this.command(z.array(Customer), (rows) => {
    for (const row of rows) this.#insert.run(row);
  });

  customer = this.view(z.int(), (id) => this.#byId.get(id));
}
`;

export const STEPS = {
  init: `npx --yes git+file:///path/to/gaios init shop --template sqlite --install
cd shop
`,
  generate: `npm run generate
mkdir -m 700 ../cluster && openssl rand -hex 32 > ../cluster/secret
openssl rand -hex 32 > ../cluster/token
`,
  script: String.raw`exec node_modules/.bin/gaios serve src/server.ts --data-dir ../cluster/$1 --secret-file ../cluster/secret \
  --admin-address 127.0.0.1:$((7200 + $1)) --clients-address 127.0.0.1:$((7300 + $1)) \
  --clients-token-file ../cluster/token --node-id "$@"
`,
  single: `sh node.sh 1 --nodes 1=127.0.0.1:7101
`,
  load: `export GAIOS_ADMIN=127.0.0.1:7201 GAIOS_CLIENTS=127.0.0.1:7301 GAIOS_SECRET_FILE=../cluster/secret
export GAIOS_CLIENTS_TOKEN_FILE=../cluster/token
npx gaios ready --wait 60
npx gaios import Shop addCustomers ../customers.csv
npx gaios sql Shop 'SELECT count(*), sum(cents) FROM customers'
`,
  restart: `sh node.sh 1 --nodes 1=127.0.0.1:7101,2=127.0.0.1:7102,3=127.0.0.1:7103 --bootstrap=false
`,
  learners: `sh node.sh 2 --nodes 1=127.0.0.1:7101,2=127.0.0.1:7102/learner
sh node.sh 3 --nodes 1=127.0.0.1:7101,3=127.0.0.1:7103/learner
`,
  add: `export GAIOS_CLIENTS=127.0.0.1:7301,127.0.0.1:7302,127.0.0.1:7303
npx gaios member add 2 127.0.0.1:7102
npx gaios member add 3 127.0.0.1:7103
npx gaios ready --for-restart --wait 60
`,
  call: `npx gaios call Shop customer 1
`,
};
