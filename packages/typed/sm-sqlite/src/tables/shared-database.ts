/**
 * The database that the versions of a class share. The types of `SqliteMachine` mention it, so this file must not import
 * anything that leads to the types of better-sqlite3, which users need not install.
 */

import type { MachineDatabase } from '@gaios/sm-sqlite-base';

/** What the object that a node runs, which alone opens the database, shares with its previous versions. */
export interface SharedDatabase {
  /** Set while a handler may run. */
  database: MachineDatabase | undefined;
  /** How many steps of the schema come from a class that is not strict. They cannot change, so they keep its rules. */
  legacySteps: number;
  /** Runs `body` in a transaction, which it then rolls back. */
  readonly rehearse: (groupIdx: number, body: (database: MachineDatabase) => void) => void;
}
