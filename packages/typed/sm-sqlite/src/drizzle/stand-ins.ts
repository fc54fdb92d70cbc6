/**
 * Turns the function of `db.prepare` into a statement, by calling it with proxies, called stand-ins, in place of its arguments.
 *
 * Drizzle's own placeholders would not do: they have no types, skip the conversion of a column in `where`, and convert `null` as
 * if it were a value. So a stand-in looks like a plain value while the query is built, which makes Drizzle note its
 * column. It looks like a placeholder only while Drizzle writes the SQL. The conversion is then done in each run (prepare.ts).
 */

import { Column, getTableColumns, is, Param, Placeholder, type Query, type Table } from 'drizzle-orm';

import type { MachineDialect } from './dialect.ts';

/** A query of Drizzle that has not been run. */
export interface Preparable {
  prepare(): Record<'run' | 'get' | 'all', (values: never) => unknown> & { getQuery(): Query };
}

/** The user's function. With `table`, its one argument is a whole row. */
export interface QuerySource {
  readonly dialect: MachineDialect;
  readonly build: (...values: unknown[]) => Preparable;
  readonly table: Table | undefined;
}

/** The place of a value among the arguments: the index of an argument, followed by names of fields. */
type Path = readonly string[];

/** A parameter of the SQL that comes from an argument. `column` converts its value. */
interface Input {
  readonly path: Path;
  readonly column: Param['encoder'] | undefined;
}

/** A run of the function in which it gets `value` instead of the stand-in for `path`. */
interface Variation {
  readonly path: Path;
  readonly value: null | 0;
}

export interface Compiled {
  /** Takes the values of `inputs`, in their order. */
  readonly statement: ReturnType<Preparable['prepare']>;
  readonly inputs: readonly Input[];
  readonly sql: string;
  /** For each parameter of the SQL, its path or its constant value. */
  readonly parameters: readonly { readonly path?: Path; readonly constant?: unknown }[];
  /** The arguments and fields that the function has touched. */
  readonly paths: readonly Path[];
}

export const describeArgumentPath = ([index, ...fields]: Path): string =>
  [`argument ${Number(index) + 1}`, ...fields].join('.');

const isWithinArgumentPath = (path: Path, outer: Path): boolean =>
  outer.every((key, depth) => path[depth] === key);

export const misuseOfPrepare = (what: string): TypeError =>
  new TypeError(`the function of db.prepare runs before any call, so it cannot ${what}`);

/** Compiles the function, and refuses it if its query would not be the right one for every call. */
export const compileCheckedQuery = (source: QuerySource): Compiled => {
  const compiled = compileWithStandIns(source);
  const { sql, paths, inputs } = compiled;
  const differs = (variation?: Variation): boolean =>
    outlineOfQuery(compileWithStandIns(source, variation), variation) !== outlineOfQuery(compiled, variation);
  if (differs()) throw misuseOfPrepare('make an id or a random value. Pass it as an argument');
  // Drizzle takes a stand-in in `inArray` for a subquery, and writes ` in ?`. Quoted text is left out of the search.
  if (sql.replaceAll(/'[^']*'|"[^"]*"/g, '').includes(' in ?'))
    throw misuseOfPrepare(
      'take a list as an argument. Run the query for each element, or build it in the handler',
    );
  for (const path of paths) {
    const uses = inputs.filter((input) => isWithinArgumentPath(input.path, path));
    // A value that does not reach the SQL was tested by an `if` or the like, whose branch is now fixed.
    if (uses.length === 0 && source.table === undefined)
      throw misuseOfPrepare(
        `test ${describeArgumentPath(path)}, which the SQL does not use. Prepare one query for each case`,
      );
    if (uses.some((input) => input.path.length > path.length)) continue;
    // A stand-in cannot notice `??`, `||` or `if`. But these give another query for null, or for 0 if no column converts it.
    const isConverted = uses.some(
      ({ column }) => column && column.mapToDriverValue !== Column.prototype.mapToDriverValue,
    );
    for (const value of isConverted ? [null] : ([null, 0] as const))
      if (differs({ path, value }))
        throw misuseOfPrepare(
          `test ${describeArgumentPath(path)}, as with ??, || or if. Test it in the handler, and pass the result or prepare one query for each case`,
        );
  }
  return compiled;
};

/**
 * Describes the SQL and its parameters, leaving out what the variation replaces. The description must be the same with and
 * without that variation. The offset is left out, too, since Drizzle omits an offset of 0 or null.
 */
const outlineOfQuery = ({ sql, parameters }: Compiled, variation: Variation | undefined): string => {
  const kept = parameters.filter(
    ({ path, constant }) =>
      variation === undefined ||
      (path ? !isWithinArgumentPath(path, variation.path) : constant !== variation.value),
  );
  return JSON.stringify([sql.replaceAll(' offset ?', ''), kept], (_, each) =>
    typeof each === 'bigint' ? `${each}` : each,
  );
};

const compileWithStandIns = ({ dialect, build, table }: QuerySource, variation?: Variation): Compiled => {
  const paths = new Map<unknown, Path>();
  const standIn = (path: Path): unknown => {
    if (variation !== undefined && isWithinArgumentPath(path, variation.path)) return variation.value;
    const proxy = new Proxy({}, trapsOfStandIn(dialect, path, standIn));
    paths.set(proxy, path);
    return proxy;
  };
  const values = table
    ? [Object.fromEntries(Object.keys(getTableColumns(table)).map((key) => [key, standIn(['0', key])]))]
    : Array.from({ length: build.length }, (_, index) => standIn([String(index)]));
  const query = build(...values);
  if (typeof query?.prepare !== 'function')
    throw new TypeError('the function of db.prepare must return a query, without .run(), .get() or .all()');
  const statement = query.prepare();
  const { sql, params } = statement.getQuery();
  const inputs: Input[] = [];
  const parameters = params.map((param, index) => {
    const [value, column] = is(param, Param) ? [param.value, param.encoder] : [param];
    const path = paths.get(value);
    if (path === undefined) return { constant: param };
    params[index] = new Placeholder(String(inputs.push({ path, column }) - 1));
    return { path };
  });
  return { statement, inputs, sql, parameters, paths: [...paths.values()] };
};

/** A stand-in gives a stand-in for each of its fields, and refuses every other use that a proxy can notice. */
const trapsOfStandIn = (
  dialect: MachineDialect,
  path: Path,
  standIn: (path: Path) => unknown,
): ProxyHandler<object> => {
  const name = describeArgumentPath(path);
  const compute = (): never => {
    throw misuseOfPrepare(`compute with ${name}. Do that in the handler, or in sql\`…\``);
  };
  const list = (): never => {
    throw misuseOfPrepare(
      `list the fields of ${name}. Name each field, or write db.prepare(table, (row) => …)`,
    );
  };
  return {
    getPrototypeOf: () => (dialect.isWritingSql ? Placeholder : Object).prototype,
    // Drizzle asks for `getSQL` to tell SQL from values.
    get: (_, key) =>
      typeof key === 'symbol' ? compute : key === 'getSQL' ? undefined : standIn([...path, key]),
    ownKeys: list,
    has: list,
    getOwnPropertyDescriptor: list,
  };
};
