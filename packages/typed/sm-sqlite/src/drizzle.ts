/**
 * `gaios/drizzle`: Drizzle ORM on the database of a machine (docs/typed/drizzle.md).
 *
 * The build copies this source file and the folder `drizzle` into each release that imports it, and logs keep releases for
 * good. So they may use only Drizzle, the public methods of `StrictDatabase`, and `NOTE_QUERY`. A class outside a release
 * replays its log with the newest copy, so a change must not alter which handlers fail.
 *
 * Give new top-level variables unusual names. The bundler renames a user's variable of the same name, so `{ name }` becomes
 * `{ name: name2 }`, and a migration step with that text would count as edited.
 */

import { createTableRelationsHelpers, DefaultLogger, extractTablesRelationalConfig } from 'drizzle-orm';
import type { DrizzleConfig, ExtractTablesWithRelations, RelationalSchemaConfig } from 'drizzle-orm';
import { BetterSQLiteSession } from 'drizzle-orm/better-sqlite3/session';
import { BaseSQLiteDatabase, SQLiteTransaction } from 'drizzle-orm/sqlite-core';
import type { RunResult, SqlValue, StrictDatabase } from '@gaios/sm-sqlite-base';

import { MachineDialect } from './drizzle/dialect.ts';
import { keepDigitsInSession } from './drizzle/large-integers.ts';
import { preparerOfDialect, type Prepare } from './drizzle/prepare.ts';
import { watcherOf } from './drizzle/unrun-queries.ts';

export type { Prepare, PreparedQuery } from './drizzle/prepare.ts';

/** The database that `drizzle` returns, without `prepare`. A function that takes this type also accepts the `tx` of a transaction. */
export type DrizzleDatabase<Schema extends Record<string, unknown> = Record<string, never>> =
  BaseSQLiteDatabase<'sync', RunResult, Schema>;

/**
 * Gives a `StrictSqliteMachine` a typed database: `db = drizzle(() => this.database, { schema })`. Queries are
 * synchronous, so end each with `.run()`, `.all()` or `.get()`, and a relational query with `.sync()`.
 */
export const drizzle = <Schema extends Record<string, unknown> = Record<string, never>>(
  database: () => StrictDatabase,
  config: Pick<DrizzleConfig<Schema>, 'schema' | 'casing' | 'logger'> = {},
): DrizzleDatabase<Schema> & { readonly prepare: Prepare } => {
  if (typeof database !== 'function')
    throw new TypeError('drizzle needs a function; write drizzle(() => this.database, { schema })');
  type Tables = ExtractTablesWithRelations<Schema>;
  const dialect = new MachineDialect(database, config.casing && { casing: config.casing });
  const schema = config.schema && relationsOf(config.schema);
  const logger = config.logger === true ? new DefaultLogger() : config.logger;
  const client = clientOf(database) as never;
  const session = new BetterSQLiteSession<Schema, Tables>(client, dialect, schema, logger ? { logger } : {});
  keepDigitsInSession(session, dialect);

  // Drizzle's own class would send SAVEPOINT, which a handler may not.
  class Transaction extends SQLiteTransaction<'sync', RunResult, Schema, Tables> {}
  const { watchDatabase, watchSession, watchTransaction } = watcherOf(dialect);
  watchSession(session);
  session.transaction = (body) =>
    watchTransaction(() =>
      database().transaction(() => body(watchDatabase(new Transaction('sync', dialect, session, schema)))),
    );
  const db: DrizzleDatabase<Schema> = new BaseSQLiteDatabase('sync', dialect, session, schema);
  return Object.assign(watchDatabase(db), { prepare: preparerOfDialect(dialect) });
};

const relationsOf = <Schema extends Record<string, unknown>>(
  fullSchema: Schema,
): RelationalSchemaConfig<ExtractTablesWithRelations<Schema>> => {
  const { tables, tableNamesMap } = extractTablesRelationalConfig(fullSchema, createTableRelationsHelpers);
  return { fullSchema, schema: tables as ExtractTablesWithRelations<Schema>, tableNamesMap };
};

/**
 * What Drizzle uses of better-sqlite3. A statement keeps only its text, so it can be prepared in a field. It has methods,
 * because the build would name arrow functions anew for each statement, which is slow.
 */
const clientOf = (database: () => StrictDatabase): object => ({
  prepare: (sql: string) => ({
    run(...values: SqlValue[]) {
      return database().run(sql, values);
    },
    get(...values: SqlValue[]) {
      return database().get(sql, values);
    },
    all(...values: SqlValue[]) {
      return database().all(sql, values);
    },
    raw() {
      return {
        get(...values: SqlValue[]) {
          return database().array(sql, values);
        },
        all(...values: SqlValue[]) {
          return database().arrays(sql, values);
        },
      };
    },
  }),
});

/**
 * Returns the `migrations` of a machine, one step for each SQL file. Pass the default export of `migrations.js`, which
 * `drizzle-kit generate` writes if its configuration has `driver: 'durable-sqlite'`.
 */
export const migrationsOf = (generated: {
  readonly journal: { readonly entries: readonly { readonly idx: number; readonly tag: string }[] };
  readonly migrations: Readonly<Record<string, string>>;
}): string[] => {
  if (generated?.journal?.entries === undefined)
    throw new TypeError(
      "migrationsOf needs the default export of migrations.js; drizzle-kit generate writes that file with driver: 'durable-sqlite'",
    );
  return generated.journal.entries.map(({ idx, tag }) => {
    const sql = generated.migrations[`m${String(idx).padStart(4, '0')}`];
    if (typeof sql !== 'string')
      throw new TypeError(
        `the journal of Drizzle lists ${tag}.sql, but migrations.js lacks it; import it there`,
      );
    // In a custom migration, a breakpoint may be all that ends a statement.
    return sql.replaceAll(/(?<!;\s*)--> statement-breakpoint/g, '\n;');
  });
};
