/**
 * Takes the place of `PRAGMA optimize`. SQLite estimates the size of a table from the layout of its pages, both to choose
 * the tables and for their statistics. That layout differs after a shrink. A plain ANALYZE counts the rows instead.
 */

import { quoted, type MachineDatabase } from '../base/machine-database.ts';

const USERS_TABLES = `SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'table'
  AND name NOT GLOB 'sqlite_*' AND name NOT GLOB 'gaios_*' ORDER BY name`;

/** The bits of the PRAGMA's argument. */
const MASK = { onlyLists: 0x1, analyzes: 0x2 };

export const optimize = (own: MachineDatabase, argument: string | undefined): void => {
  // Of a negative number, `argument` is only the sign. The usual one is -1, which has all bits.
  const mask = argument === '-' ? -1 : Number(argument ?? MASK.analyzes);
  if ((mask & (MASK.onlyLists | MASK.analyzes)) !== MASK.analyzes) return;
  for (const { name } of own.all(USERS_TABLES)) {
    const table = `main.${quoted(name as string)}`;
    if (own.value(`SELECT 1 FROM ${table}`) !== undefined) own.exec(`ANALYZE ${table}`);
  }
};
