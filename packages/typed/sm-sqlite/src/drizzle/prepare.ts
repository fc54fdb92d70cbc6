/** `db.prepare`, which builds a query once, and converts the arguments of each run. */

import { is, SQL, Table } from 'drizzle-orm';

import { withClockGuarded } from './clock-guard.ts';
import type { MachineDialect } from './dialect.ts';
import { isPlainBuilder } from './plain-builders.ts';
import { compileCheckedQuery, describeArgumentPath, misuseOfPrepare } from './stand-ins.ts';
import type { Compiled, Preparable, QuerySource } from './stand-ins.ts';
import { isInOldEntry } from './unrun-queries.ts';

/** What `db.prepare` returns. Its methods take the arguments of the function that has built the query. */
export type PreparedQuery<Arguments extends unknown[], Built extends Preparable> = {
  readonly [End in 'run' | 'get' | 'all']: (
    ...values: Arguments
  ) => ReturnType<ReturnType<Built['prepare']>[End]>;
};

/** The type of `db.prepare`, which builds a query once, in a field, so that handlers only have to run it. */
export interface Prepare {
  /**
   * Calls `build` with stand-ins for its arguments, which it may only pass to Drizzle:
   * `#byId = this.db.prepare((id: number) => this.db.select().from(notes).where(eq(notes.id, id)))`.
   */
  <Arguments extends unknown[], Built extends Preparable>(
    build: (...values: Arguments) => Built,
  ): PreparedQuery<Arguments, Built>;
  /**
   * Prepares a query whose argument is a whole row of `table`: `this.db.prepare(notes, (row) =>
   * this.db.insert(notes).values(row))`.
   */
  <Of extends Table, Built extends Preparable>(
    table: Of,
    build: (row: Of['$inferSelect']) => Built,
  ): PreparedQuery<[row: Of['$inferSelect']], Built>;
}

export const preparerOfDialect = (dialect: MachineDialect): Prepare =>
  ((first: Table | QuerySource['build'], second: QuerySource['build']) => {
    // A query that a handler kept for later calls would be prepared again after a restart, from the values of another call.
    if (dialect.running !== undefined)
      throw new TypeError(
        'db.prepare cannot run in a handler or a migration. Call it in a field of the machine',
      );
    const [build, table] = is(first, Table) ? [second, first] : [first, undefined];
    const refuse = (what: 'clock' | 'random'): void => {
      if (dialect.isCallingOnUpdate) return;
      throw misuseOfPrepare(
        what === 'clock'
          ? 'read the clock. Pass the time as an argument'
          : 'make a random value. Pass it as an argument',
      );
    };
    const { statement, inputs } = withClockGuarded(refuse, () =>
      compileCheckedQuery({ dialect, build, table }),
    );
    const count = table ? 1 : build.length;
    const isPlain = count === 0 || isPlainBuilder(build);
    const runner =
      (end: 'run' | 'get' | 'all') =>
      (...values: unknown[]): unknown => {
        const parameters = valuesOfInputs(inputs, count, values);
        if (isPlain || isInOldEntry(dialect)) return statement[end](parameters);
        // The function may test its arguments, so only the values themselves give the right query.
        const built = build(...values).prepare();
        return built[end]({} as never);
      };
    return { run: runner('run'), get: runner('get'), all: runner('all') };
  }) as Prepare;

/** Takes each input from the arguments of a run, and converts it as its column demands. `count` arguments are allowed. */
const valuesOfInputs = (inputs: Compiled['inputs'], count: number, values: unknown[]): never => {
  if (values.length > count)
    throw new TypeError(
      `the prepared query got ${values.length} arguments, but takes ${count}. Its function cannot have default or rest parameters`,
    );
  return inputs.map(({ path, column }) => {
    let value: unknown = values;
    for (const key of path) value = (value as Record<string, unknown> | undefined)?.[key];
    if (value === undefined)
      throw new TypeError(
        `${describeArgumentPath(path)} of the prepared query is undefined. Pass a value, or null`,
      );
    const converted = value === null || column === undefined ? value : column.mapToDriverValue(value);
    if (value instanceof SQL || converted instanceof SQL)
      throw new TypeError(
        `${describeArgumentPath(path)} of the prepared query is SQL, or its column converts it to SQL. Build this query in the handler`,
      );
    return converted;
  }) as never;
};
