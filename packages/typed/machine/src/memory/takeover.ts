/** Carries a state in memory into a release: its migrations run, and each new field gets its initial value. */

import { invalid } from '@gaios/handles/internal';
import type { Definition } from '../replica/definition.ts';
import { reasonOf, synchronous } from '../replica/handlers.ts';
import { checksOrder } from '../strict/user-state.ts';
import { inOrder } from './migration-order.ts';
import { addNewFields, outlineOf } from './new-fields.ts';
import { isObject, kindOf, shapeOf } from './shape.ts';

/** By name, in the order in which they run. */
export type Migrations = ReadonlyMap<string, (old: unknown) => unknown>;

/** The `static migrations` of a class. @throws GaiosError INVALID_ARGUMENT */
export const migrationsOf = (definition: Definition): Migrations => {
  const machineClass = definition.machine.constructor;
  const given: unknown = Reflect.get(machineClass, 'migrations') ?? {};
  if (!isObject(given) || !Object.values(given).every((each) => typeof each === 'function'))
    throw invalid(
      `${machineClass.name}.migrations must be an object with a function for each name, such as { 'to-cents': (old) => next }`,
    );
  const names = checksOrder(definition) ? inOrder(Object.keys(given)) : Object.keys(given);
  return new Map(names.map((name) => [name, given[name] as (old: unknown) => unknown]));
};

interface Conversion {
  /** The initial states of the two releases. */
  readonly before: unknown;
  readonly initial: unknown;
  /** Those that have not run. */
  readonly migrations: Migrations;
}

/** Returns the new state, which may be `old` itself. `old` is a draft. @throws if the state does not fit the release */
export const convertState = (old: unknown, { before, initial, migrations }: Conversion): unknown => {
  const had =
    isObject(old) && isObject(initial) ? Object.keys(initial).filter((key) => old[key] !== undefined) : [];
  let state = old;
  for (const [name, migration] of migrations) state = runMigration(name, migration, state);
  const lost = had.filter((key) => !isObject(state) || !Object.hasOwn(state, key));
  if (lost.length > 0)
    throw invalid(
      `its result has no ${lost.join(' and no ')}, which would lose data. The result replaces the state, so copy the other fields with \`...old\``,
    );
  // Without a migration, a field that the old release does not know was left by an earlier one, and may have grown since.
  addNewFields({ state, initial, old: outlineOf(before) }, migrations.size === 0);
  checkKinds(state, before, initial);
  return state;
};

const runMigration = (name: string, migration: (old: unknown) => unknown, old: unknown): unknown => {
  try {
    const state = synchronous(migration(old));
    if (state === undefined) throw invalid('it must return the new state');
    return state;
  } catch (cause) {
    throw new Error(`"${name}": ${reasonOf(cause)}`, { cause });
  }
};

const NOTHING: ReadonlySet<string | undefined> = new Set(['null', 'undefined']);

/** Only a field whose declaration has changed is looked at, since handlers may store any value in a field. */
const checkKinds = (state: unknown, before: unknown, initial: unknown): void => {
  const [was, wanted] = [shapeOf(before), shapeOf(initial)];
  const check = (value: unknown, declared: unknown, path: string): void => {
    const [kind, found] = [wanted.get(path), kindOf(value)];
    if (kind === undefined || [kind, found, was.get(path)].some((each) => NOTHING.has(each))) return;
    if (kind !== found && kind !== was.get(path))
      throw invalid(
        `${path} is declared as ${kind}, but its data is ${found}. Convert it in \`static migrations\``,
      );
    if (isObject(value) && isObject(declared))
      for (const key of Object.keys(declared)) check(value[key], declared[key], `${path}.${key}`);
  };
  check(state, initial, 'state');
};
