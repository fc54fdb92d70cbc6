/** Which SQL users' code may execute (docs/typed/sqlite.md, "SQL that is refused"). */

import { OWN_PREFIX, type Control, type Summary } from './summary.ts';
import type { MachineDatabase } from '../base/machine-database.ts';

export interface SqlRules {
  /** All names of tables with `OWN_PREFIX` are taken. Otherwise only those that every database has. */
  readonly ownsPrefix: boolean;
  /** Only the database of a typed machine has this. */
  readonly typed?: TypedDatabase;
}

/**
 * What a connection asks a typed class about the tables that it keeps beside the user's. `raw` is the connection of
 * better-sqlite3, whose types must stay out of the declarations that users get.
 */
export interface TypedDatabase {
  /** Describes the damage that shows without reading many rows. */
  damageOfHeader(raw: object): string | undefined;
  /** Describes the damage of the encoded rows. Yields after each step. */
  damageOfRows(raw: object): Generator<void, string | undefined>;
  /** Whether a strict class is in force. Such a class runs its migrations itself. */
  hasStrictTables(database: MachineDatabase): boolean;
  /** Sets how the connection binds numbers, as the database has recorded it. */
  loadBinding(database: MachineDatabase, binding: object): void;
  /** Returns the agreed time and the random streams of the handler that is running, if any. */
  agreedValues():
    | { readonly nowMs: number; readonly streams?: { ofNextStatement?(step: number | undefined): object } }
    | undefined;
}

/** The rules for SQL that begin with a revision of a typed machine. `features.ts` of `@gaios/machine` explains each. */
export type SqlFeatures = Readonly<
  Record<'agreedSql' | 'countedColumnNames' | 'exactOptimize' | 'revisedSteps', boolean>
>;

/** The features of a class that is not strict. */
export const NO_FEATURES: SqlFeatures = {
  agreedSql: false,
  countedColumnNames: false,
  exactOptimize: false,
  revisedSteps: false,
};

/** The call that has the SQL. */
export interface Use extends SqlRules {
  readonly isExec: boolean;
  readonly isMigration: boolean;
}

/** Its row depends on how operations were batched. */
const POSITION_TABLE = 'gaios_machine';
const BASE_TABLES = new Set([POSITION_TABLE, 'gaios_forget']);

/** These only read, change only the speed, or change nothing within a transaction. migration-steps.ts gives some an effect. */
const HARMLESS_PRAGMA =
  /^(foreign_key_(check|list)|(integrity|quick)_check|table_(x?info|list)|index_(x?info|list)|busy_timeout|synchronous|cache_size|foreign_keys|page_size|encoding)$/;
/** These repeat what connection.ts has set. */
const SETTINGS = new Set(['journal_mode wal', 'temp_store memory', 'temp_store 2']);
/** Changes of a schema need these. `user_version` is overwritten after the last step. */
const MIGRATION_PRAGMA = /^(defer_foreign_keys|legacy_alter_table|optimize|user_version)$/;

/** Why a statement is refused, and what to do instead; undefined if it is allowed. */
export const objectionTo = (summary: Summary, use: Use): string | undefined => {
  const { control, changed, named, read, mayRollBack } = summary;
  if (control !== undefined) return objectionToControl(control, use);
  const taken = [...changed, ...named].find((name) => use.ownsPrefix || BASE_TABLES.has(name));
  if (taken !== undefined)
    return `the name ${taken} belongs to Gaios; leave out the names that begin with ${OWN_PREFIX}`;
  if (read.includes(POSITION_TABLE))
    return `the table ${POSITION_TABLE} differs between replicas; read it only in a view or a query`;
  if (mayRollBack) return ROLLS_BACK;
  return undefined;
};

export const ROLLS_BACK = 'ROLLBACK ends the transaction, which other operations share; write ABORT instead';

const ENDS = 'Gaios begins and ends the transaction; remove this statement';
const NEVER_ALLOWED = {
  begin: ENDS,
  end: ENDS,
  vacuum: 'VACUUM cannot run within a transaction; remove it, since SQLite uses free pages again',
  attach: 'other databases are not replicated; keep all tables in this one',
};

const objectionToControl = (control: Control, use: Use): string | undefined => {
  if (!('name' in control)) return NEVER_ALLOWED[control.kind];
  if (control.kind !== 'pragma')
    return 'a handler is a transaction already; to undo its changes, reject the call';
  if (use.isExec && use.isMigration && isHarmless(control.name, control.value, use)) return undefined;
  return 'a PRAGMA can make replicas differ; remove it, or select from a function such as pragma_table_info';
};

export const isHarmless = (name: string, value: string | undefined, { isMigration }: Use): boolean =>
  HARMLESS_PRAGMA.test(name) ||
  SETTINGS.has(`${name} ${value}`) ||
  (isMigration && MIGRATION_PRAGMA.test(name));
