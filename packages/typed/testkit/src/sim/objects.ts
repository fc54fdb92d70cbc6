/** Makes objects of users' classes, and looks at their states. */

import { replicaOf } from '@gaios/machine';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import { inFolder, KEEP_FILES_IN, SimViolation, violated } from '@gaios/testkit-base/util/internal';
import type { SimulatedClass, StateCheck, Tables } from './machine-options.ts';

/** The member of `SqliteMachine` that its users do not see. */
interface OnSqlite {
  read<T>(groupIdx: number, body: (database: Tables) => T): T;
}

export const isOnSqlite = (machineClass: SimulatedClass): boolean => KEEP_FILES_IN in machineClass.prototype;

/** `directory` counts only for a `SqliteMachine`, and also if its constructor names another. */
export const construct = (machineClass: SimulatedClass, directory: string): StateMachine => {
  if (!isOnSqlite(machineClass)) return new (machineClass as unknown as new () => StateMachine)();
  return inFolder(() => new machineClass({ directory }) as unknown as StateMachine, directory);
};

/** Closes its database, if it has one. */
export const release = (machine: StateMachine): void => replicaOf(machine)?.release();

/** @throws GaiosError INVALID_ARGUMENT */
export const checkClasses = (classes: readonly SimulatedClass[]): void => {
  const isClass = (each: unknown): boolean =>
    typeof each === 'function' && Symbol.for('gaios.replica') in (each.prototype ?? {});
  if (Array.isArray(classes) && classes.length > 0 && classes.every(isClass)) return;
  const detail =
    '`machines` must be the URL of a module, or an array of classes that extend StrictMachine, StrictSqliteMachine, Machine or SqliteMachine';
  throw new GaiosError('INVALID_ARGUMENT', detail);
};

/** How many groups the classes need, by their `static groups`. */
export const groupsOf = (classes: readonly SimulatedClass[]): number => {
  checkClasses(classes);
  return Math.max(
    1,
    ...classes.map((each) => Reflect.get(each, 'groups') as number).filter(Number.isInteger),
  );
};

/** @throws GaiosError INVALID_ARGUMENT */
export const checkGroups = (classes: readonly SimulatedClass[], groupCount: number): void => {
  const wide = classes.find((each) => groupsOf([each]) > groupCount);
  if (wide === undefined) return;
  const detail = `${wide.name} is spread over ${groupsOf([wide])} groups, but \`groups\` is ${groupCount}; leave that option out`;
  throw new GaiosError('INVALID_ARGUMENT', detail);
};

/** `of.machine` is the class of the version in force. @throws SimViolation */
export const checkState = (
  name: 'invariant' | 'check',
  check: StateCheck<SimulatedClass> | undefined,
  machine: StateMachine,
  of: Parameters<StateCheck<SimulatedClass>>[1],
): void => {
  if (check === undefined) return;
  const problem = problemOf(() => check(stateIn(machine, of.groupIdx), of));
  if (problem !== undefined) violated(name, `${of.machine.name} of group ${of.groupIdx}: ${problem}`);
};

/** Runs a check of the user. Undefined if it holds. @throws SimViolation if the check does */
export const problemOf = (check: () => unknown): string | undefined => {
  try {
    const result = check();
    if (!(result instanceof Promise)) return result === false ? 'it returned false' : undefined;
    result.catch(() => {});
    return 'it must be synchronous';
  } catch (error) {
    if (error instanceof SimViolation) throw error;
    return (error as Partial<Error> | undefined)?.stack ?? String(error);
  }
};

/** The `state` of the version in force, or the database. */
export const stateIn = (machine: StateMachine, groupIdx: number): unknown => {
  if (!(KEEP_FILES_IN in machine))
    return Reflect.get(replicaOf(machine)?.inForce(groupIdx)?.machine ?? machine, 'state');
  const read = <T>(body: (database: Tables) => T): T => (machine as unknown as OnSqlite).read(groupIdx, body);
  const tables: Tables = {
    get: (sql, ...parameters) => read((each) => each.get(sql, ...parameters)),
    all: (sql, ...parameters) => read((each) => each.all(sql, ...parameters)),
    value: (sql, ...parameters) => read((each) => each.value(sql, ...parameters)),
  };
  return tables;
};
