/** Looks into a machine during a replay: its state, and the operator's expressions over it. */

import { compileFunction } from 'node:vm';
import { InvalidArgumentError } from 'commander';
import { printable, type QueryContext, type StateMachine } from '@gaios/sm-base';
import { isSqlite, type Row } from '@gaios/backups/restore/internal';
import { CliError } from '../failure.ts';
import { typedOf } from '../plugin.ts';
import type { Probe } from './probe.ts';

const TABLES = `SELECT name FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'virtual')
  AND name NOT GLOB 'sqlite_*' AND name NOT GLOB 'gaios_*' ORDER BY name`;

const select = (machine: object, groupIdx: number, sql: string, ...parameters: unknown[]): Row[] => {
  if (isSqlite(machine)) return machine.read(groupIdx, (database) => database.all(sql, ...parameters));
  throw new Error('this state machine has no SQLite database');
};

/** The tables of a SQLite machine, as properties. A table is read only if an expression asks for it. */
const tablesOf = (machine: object, groupIdx: number): object => {
  const tables = {};
  for (const name of select(machine, groupIdx, TABLES).map((row) => String(row['name']))) {
    const get = (): Row[] => select(machine, groupIdx, `SELECT * FROM "${name.replaceAll('"', '""')}"`);
    Object.defineProperty(tables, name, { get, enumerable: true });
  }
  return tables;
};

/** The state of a machine: the rows of each table, or else the field `state`, or else the public fields. */
export const stateOf = (machine: StateMachine, groupIdx: number): unknown => {
  if (isSqlite(machine)) return { ...tablesOf(machine, groupIdx) };
  const own = typedOf(machine)?.inForce(groupIdx) ?? machine;
  if ('state' in own) return own.state;
  return Object.fromEntries(Object.entries(machine).filter(([name]) => name !== 'smId' && name !== 'codec'));
};

/** The tables and columns of a SQLite machine that `before` has, too. A migration may have added others. */
export const stateAsBefore = (machine: StateMachine, before: StateMachine, groupIdx: number): unknown => {
  const names = (sql: string, ...parameters: unknown[]): string[] =>
    select(before, groupIdx, sql, ...parameters).map((row) => String(row['name']));
  const tables = tablesOf(machine, groupIdx) as Readonly<Record<string, Row[] | undefined>>;
  const rowsOf = (table: string): Row[] | undefined => {
    const columns = names('SELECT name FROM pragma_table_xinfo(?) WHERE hidden <> 1', table);
    return tables[table]?.map((row) => Object.fromEntries(columns.map((column) => [column, row[column]])));
  };
  return Object.fromEntries(names(TABLES).map((table) => [table, rowsOf(table)]));
};

const NAMES = ['state', 'machine', 'instanceId', 'sql', 'query', 'view'];

/** Parses the argument of an option. It is the operator's own code, and runs with the rights of the command. */
export const expression = (text: string): Probe => {
  const compiled = compile(text);
  return (machine, at) =>
    explained(text, at, () =>
      compiled(
        isSqlite(machine) ? tablesOf(machine, at.groupIdx) : stateOf(machine, at.groupIdx),
        machine,
        at.instanceId,
        (sql: string, ...parameters: unknown[]) => select(machine, at.groupIdx, sql, ...parameters),
        (query: unknown) => queryOf(machine, query, at),
        (name: string, argument: unknown) => runView(machine, name, argument, at),
      ),
    );
};

export const viewProbe =
  (name: string, argument: unknown): Probe =>
  (machine, at) =>
    explained(`the view ${name}`, at, () => runView(machine, name, argument, at));

const runView = (
  machine: StateMachine,
  name: string,
  argument: unknown,
  at: Parameters<Probe>[1],
): Promise<unknown> =>
  typedOf(machine)?.view(name, argument, at) ?? Promise.reject(new Error('only a typed machine has views'));

const compile = (text: string): ((...values: unknown[]) => unknown) => {
  try {
    return compileFunction(`'use strict'; return (async () => (${text}\n))();`, NAMES) as () => unknown;
  } catch (error) {
    throw new InvalidArgumentError(`It must be a JavaScript expression: ${(error as Error).message}.`);
  }
};

const explained = async (
  what: string,
  { instanceId }: QueryContext,
  act: () => unknown,
): Promise<unknown> => {
  try {
    return await act();
  } catch (cause) {
    throw new CliError(printable(`${what} throws at instance ${instanceId}: ${String(cause)}`), { cause });
  }
};

const queryOf = (
  machine: StateMachine,
  query: unknown,
  { groupIdx, instanceId, version = 1 }: QueryContext,
): unknown => {
  if (machine.query === undefined) throw new Error('this state machine has no query()');
  return machine.query(query, { groupIdx, instanceId, version });
};
