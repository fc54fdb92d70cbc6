/** A database records each rule of binding for good once it follows that rule, so that views and readers bind as handlers do. */

import type { MachineDatabase } from '@gaios/sm-sqlite-base';
import type { Binding } from '@gaios/sm-sqlite-base/connection/internal';
import { hasStrictTables, SqliteStore } from './sqlite-store.ts';

const TABLE = 'sqlite';
const RULES = ['bindsIntegers', 'bindsPortably'] as const;

export const recordBinding = (own: MachineDatabase, rule: (typeof RULES)[number]): void =>
  new SqliteStore(own).table(TABLE).put(rule, true);

export const loadBinding = (own: MachineDatabase, binding: Binding): void => {
  const rows = hasStrictTables(own) ? new SqliteStore(own).table(TABLE) : undefined;
  for (const rule of RULES) binding[rule] = rows?.get(rule) === true;
};
