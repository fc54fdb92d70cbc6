/** A connection to PostgreSQL, through the package `pg` in a folder that the user has named. */

import { requireFrom } from '../harness/programs.ts';

export interface PostgresAddress {
  /** The folder that has `pg`. */
  readonly packages: string;
  readonly port: number;
  readonly password: string;
}

/** With a `name`, a connection prepares the statement once. */
export type Query = string | { readonly name?: string; readonly text: string; readonly values: unknown[] };

export interface PostgresClient {
  query(query: Query): Promise<{ rows: Record<string, unknown>[] }>;
  end(): Promise<void>;
}

export interface PooledClient extends PostgresClient {
  release(): void;
}

export interface PostgresPool extends PostgresClient {
  connect(): Promise<PooledClient>;
}

interface Pg {
  Client: new (options: object) => PostgresClient & { connect(): Promise<unknown> };
  Pool: new (options: object) => PostgresPool;
}

export const USER = 'bench';

const pgOf = ({ packages }: PostgresAddress): Pg => requireFrom(packages)('pg') as Pg;

/** Whatever is left out here, `pg` takes from variables such as PGOPTIONS. */
const optionsOf = ({ port, password }: PostgresAddress): object => {
  const fixed = { host: '127.0.0.1', database: 'postgres', ssl: false, options: '-c synchronous_commit=on' };
  return { ...fixed, port, user: USER, password };
};

export const connectPostgres = async (address: PostgresAddress): Promise<PostgresClient> => {
  const client = new (pgOf(address).Client)(optionsOf(address));
  await client.connect();
  return client;
};

/** Its connections stay open while the other side has its turn. */
export const poolOf = (address: PostgresAddress, max: number): PostgresPool =>
  new (pgOf(address).Pool)({ ...optionsOf(address), max, idleTimeoutMillis: 0 });
