/**
 * What opening a database takes. The declarations that users get import this file, so it must not lead to the types of
 * better-sqlite3, which users need not install.
 */

import type { Migration } from '../base/machine-database.ts';
import type { Settings } from '../base/settings.ts';
import type { SqlRules } from '../sql/rules.ts';

/** The state machine and the group that a database belongs to. */
export interface Owner {
  readonly groupIdx: number;
  readonly smId: number;
}

export interface ConnectionOptions {
  readonly settings: Settings;
  readonly owner: Owner;
  /** Those of a typed class. Undefined: the schema stays as it is. So it does once a strict class is in force. */
  readonly migrations: readonly Migration[] | undefined;
  readonly rules: SqlRules;
  /** Readers may open the machine's database. Without it, the node keeps SQLite's exclusive lock for good. */
  readonly isShared?: boolean;
  /** Refuse an empty file instead of creating a database in it. */
  readonly mustExist?: boolean;
}
