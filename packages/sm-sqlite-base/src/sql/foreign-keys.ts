/** Questions about the foreign keys of the user's tables. */

import { printable } from '@gaios/sm-base';

import type { ReadDatabase } from '../base/machine-database.ts';

/** Reads each table that has a key of this kind. Returns the first with a row whose parent is missing. */
export const tableWithBrokenKey = (own: ReadDatabase, keys: 'all' | 'deferred'): string | undefined =>
  own
    .all(
      "SELECT name FROM sqlite_schema WHERE type = 'table' AND sql LIKE ?",
      keys === 'all' ? '%references%' : '%initially%deferred%',
    )
    .map(({ name }) => name as string)
    .find((name) => own.get('SELECT 1 FROM pragma_foreign_key_check(?)', name) !== undefined);

export const brokenKey = (table: string | undefined): string =>
  `FOREIGN KEY constraint failed${table === undefined ? '' : ` in the table ${printable(table)}`}`;

/** Another table whose rows are deleted or changed when their parents in `parent` are deleted. */
export const dependentTable = (own: ReadDatabase, parent: string): string | undefined =>
  own.value(
    `SELECT child.name FROM sqlite_schema AS child, pragma_foreign_key_list(child.name) AS key
     WHERE child.type = 'table' AND key."table" = :parent COLLATE NOCASE AND child.name <> :parent COLLATE NOCASE
       AND key.on_delete NOT IN ('NO ACTION', 'RESTRICT')`,
    { parent },
  ) as string | undefined;
