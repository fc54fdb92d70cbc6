/** The version of SQLite in this process. Replicas with different versions may give different results for the same SQL. */

import Database from 'better-sqlite3';

import { checkAddonVersion } from './addon-version.ts';

let known: { readonly version: string | undefined } | undefined;

/** The version of SQLite. Undefined if the addon does not work, which a node with a storage of its own may not mind. */
export const sqliteVersion = (): string | undefined => (known ??= { version: askSqlite() }).version;

const askSqlite = (): string | undefined => {
  try {
    checkAddonVersion();
    const database = new Database(':memory:');
    const version = database.prepare('SELECT sqlite_version()').pluck().get() as string;
    database.close();
    return version;
  } catch {
    return undefined;
  }
};
