/**
 * `gaios/drizzle`: Drizzle ORM on the database of a machine (docs/drizzle.md).
 *
 * The build copies this source file into each release that imports it, and logs keep releases for good. So it may use only
 * Drizzle, the public methods of `StrictDatabase`, and `NOTE_QUERY`.
 *
 * Give new top-level variables unusual names. The bundler renames a user's variable of the same name, so `{ name }` becomes
 * `{ name: name2 }`, and a migration step with that text would count as edited.
 */

import { createTableRelationsHelpers, DefaultLogger, extractTablesRelationalConfig } from 'drizzle-orm';
import { Column, getTableColumns, getTableName, is, Param, Placeholder, SQL, Table } from 'drizzle-orm';
import type { DrizzleConfig, ExtractTablesWithRelations, Query, RelationalSchemaConfig } from 'drizzle-orm';
import { BetterSQLiteSession } from 'drizzle-orm/better-sqlite3/session';
import { BaseSQLiteDatabase, SQLiteSyncDialect, SQLiteTransaction } from 'drizzle-orm/sqlite-core';

import type { RunResult, SqlValue, StrictDatabase } from './base/machine-database.ts';

/** The database that `drizzle` returns, without `prepare`. A function that takes this type also accepts the `tx` of a transaction. */
export type DrizzleDatabase<Schema extends Record<string, unknown> = Record<string, never>> =
  BaseSQLiteDatabase<'sync', RunResult, Schema>;

/** A query of Drizzle that has not been run. */
interface Preparable {
  prepare(): Record<'run' | 'get' | 'all', (values: never) => unknown> & { getQuery(): Query };
}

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

/**
 * Gives a `StrictSqliteMachine` a typed database: `db = drizzle(() => this.database, { schema })`. Queries are
 * synchronous, so end each with `.run()`, `.all()` or `.get()`, and a relational query with `.sync()`.
 */
export const drizzle = <Schema extends Record<string, unknown> = Record<string, never>>(
  database: () => StrictDatabase,
  config: Pick<DrizzleConfig<Schema>, 'schema' | 'casing' | 'logger'> = {},
): DrizzleDatabase<Schema> & { readonly prepare: Prepare } => {
  if (typeof database !== 'function')
    throw new TypeError('drizzle needs a function; write drizzle(() => this.database, { schema })');
  type Tables = ExtractTablesWithRelations<Schema>;
  const dialect = new SQLiteSyncDialect(config.casing && { casing: config.casing });
  // In this order, defaults are checked before the preparer lets `$onUpdate` read the clock.
  const prepare = preparerOfDialect(dialect, database);
  refuseFrozenDefaults(dialect, database);
  dialect.escapeParam = placeholderOf;
  const schema = config.schema && relationsOf(config.schema);
  const logger = config.logger === true ? new DefaultLogger() : config.logger;
  const client = clientOf(database) as never;
  const session = new BetterSQLiteSession<Schema, Tables>(client, dialect, schema, logger ? { logger } : {});

  // Drizzle's own class would send SAVEPOINT, which a handler may not.
  class Transaction extends SQLiteTransaction<'sync', RunResult, Schema, Tables> {}
  const { watchDatabase, watchPrepared, watchTransaction } = watcherOf(database);
  afterEachCall(session, 'prepareQuery', watchPrepared);
  session.transaction = (body) =>
    watchTransaction(() =>
      database().transaction(() => body(watchDatabase(new Transaction('sync', dialect, session, schema)))),
    );
  const db: DrizzleDatabase<Schema> = new BaseSQLiteDatabase('sync', dialect, session, schema);
  return Object.assign(watchDatabase(db), { prepare });
};

// Prepared queries

/** The place of a value among the arguments: the index of an argument, followed by names of fields. */
type Path = readonly string[];
type Build = (...values: unknown[]) => Preparable;

/** A parameter of the SQL that comes from an argument. `column` converts its value. */
interface Input {
  readonly path: Path;
  readonly column: Param['encoder'] | undefined;
}

/** A trial of the function, in which it gets `value` instead of the stand-in for `path`. */
interface Trial {
  readonly path: Path;
  readonly value: null | 0;
}

const describeArgumentPath = ([index, ...fields]: Path): string =>
  [`argument ${Number(index) + 1}`, ...fields].join('.');

const isWithinArgumentPath = (path: Path, outer: Path): boolean =>
  outer.every((key, depth) => path[depth] === key);

const misuseOfPrepare = (what: string): TypeError =>
  new TypeError(`the function of db.prepare runs before any call, so it cannot ${what}`);

/**
 * Makes `db.prepare`. It calls the user's function with proxies, called stand-ins, in place of the arguments. Drizzle's
 * own placeholders would not do: they have no types, skip the conversion of a column in `where`, and convert `null` as
 * if it were a value. So a stand-in looks like a plain value while the query is built, which makes Drizzle note its
 * column. It looks like a placeholder only while Drizzle writes the SQL. The conversion is then done here, in each run.
 */
const preparerOfDialect = (dialect: SQLiteSyncDialect, database: () => StrictDatabase): Prepare => {
  let isWritingSql = false;
  const sqlToQuery = dialect.sqlToQuery.bind(dialect);
  dialect.sqlToQuery = (...given) => {
    const outer = isWritingSql;
    isWritingSql = true;
    try {
      return sqlToQuery(...given);
    } finally {
      isWritingSql = outer;
    }
  };

  // Drizzle calls `$onUpdate` even for a column that is given a value, and drops the result. So that call may read the clock.
  let isCallingOnUpdate = false;
  const buildUpdateSet = dialect.buildUpdateSet.bind(dialect);
  dialect.buildUpdateSet = (...given) => {
    isCallingOnUpdate = true;
    try {
      return buildUpdateSet(...given);
    } finally {
      isCallingOnUpdate = false;
    }
  };

  const compile = (build: Build, table: Table | undefined, trial?: Trial) => {
    const paths = new Map<unknown, Path>();
    const standIn = (path: Path): unknown => {
      if (trial !== undefined && isWithinArgumentPath(path, trial.path)) return trial.value;
      const refuse = (what: string) => (): never => {
        throw misuseOfPrepare(what);
      };
      const compute = refuse(
        `compute with ${describeArgumentPath(path)}. Do that in the handler, or in sql\`…\``,
      );
      const list = refuse(
        `list the fields of ${describeArgumentPath(path)}. Name each field, or write db.prepare(table, (row) => …)`,
      );
      const proxy = new Proxy<Record<string, unknown>>(
        {},
        {
          getPrototypeOf: () => (isWritingSql ? Placeholder : Object).prototype,
          // Drizzle asks for `getSQL` to tell SQL from values.
          get: (_, key) =>
            typeof key === 'symbol' ? compute : key === 'getSQL' ? undefined : standIn([...path, key]),
          ownKeys: list,
          has: list,
          getOwnPropertyDescriptor: list,
        },
      );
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
    /** For each parameter, its path or its constant value. */
    const sources = params.map((param, index) => {
      const [value, column] = is(param, Param) ? [param.value, param.encoder] : [param];
      const path = paths.get(value);
      if (path === undefined) return { constant: param };
      params[index] = new Placeholder(String(inputs.push({ path, column }) - 1));
      return { path };
    });
    /**
     * Describes the SQL and its parameters, leaving out what the trial `of` has replaced. The description must be the
     * same with and without that trial. The offset is left out, too, since Drizzle omits an offset of 0 or null.
     */
    const outline = (of?: Trial): string =>
      JSON.stringify(
        [
          sql.replaceAll(' offset ?', ''),
          sources.filter(
            ({ path, constant }) =>
              of === undefined || (path ? !isWithinArgumentPath(path, of.path) : constant !== of.value),
          ),
        ],
        (_, each) => (typeof each === 'bigint' ? `${each}` : each),
      );
    return { statement, sql, paths: [...paths.values()], inputs, outline };
  };

  /** Compiles the function, and refuses it if its query would not be the right one for every call. */
  const compileChecked = (build: Build, table: Table | undefined) => {
    const { statement, sql, paths, inputs, outline } = compile(build, table);
    if (compile(build, table).outline() !== outline())
      throw misuseOfPrepare('make an id or a random value. Pass it as an argument');
    // Drizzle takes a stand-in in `inArray` for a subquery, and writes ` in ?`. Quoted text is left out of the search.
    if (sql.replaceAll(/'[^']*'|"[^"]*"/g, '').includes(' in ?'))
      throw misuseOfPrepare(
        'take a list as an argument. Run the query for each element, or build it in the handler',
      );
    for (const path of paths) {
      const uses = inputs.filter((input) => isWithinArgumentPath(input.path, path));
      // A value that does not reach the SQL was tested by an `if` or the like, whose branch is now fixed.
      if (uses.length === 0 && table === undefined)
        throw misuseOfPrepare(
          `test ${describeArgumentPath(path)}, which the SQL does not use. Prepare one query for each case`,
        );
      if (uses.some((input) => input.path.length > path.length)) continue;
      // A stand-in cannot notice `??`, `||` or `if`. But these give another query for null, or for 0 if no column converts it.
      const isConverted = uses.some(
        ({ column }) => column && column.mapToDriverValue !== Column.prototype.mapToDriverValue,
      );
      for (const value of isConverted ? [null] : ([null, 0] as const))
        if (compile(build, table, { path, value }).outline({ path, value }) !== outline({ path, value }))
          throw misuseOfPrepare(
            `test ${describeArgumentPath(path)}, as with ??, || or if. Test it in the handler, and pass the result or prepare one query for each case`,
          );
    }
    return { statement, inputs };
  };

  return ((first: Table | Build, second: Build) => {
    // A query that a handler kept for later calls would be prepared again after a restart, from the values of another call.
    if (isInHandler(database))
      throw new TypeError(
        'db.prepare cannot run in a handler or a migration. Call it in a field of the machine',
      );
    const [build, table] = is(first, Table) ? [second, first] : [first, undefined];
    const { statement, inputs } = withClockRefused(
      () => compileChecked(build, table),
      () => isCallingOnUpdate,
    );
    const count = table ? 1 : build.length;
    const bind = (values: unknown[]): never => {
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
    return {
      run: (...values: unknown[]) => statement.run(bind(values)),
      get: (...values: unknown[]) => statement.get(bind(values)),
      all: (...values: unknown[]) => statement.all(bind(values)),
    };
  }) as Prepare;
};

/**
 * Runs `body` while the clock and `Math.random` throw, except when `isExcused`. Each node builds its fields when it starts, so a
 * query that kept a time or a random number from that start would make the replicas differ.
 */
const withClockRefused = <T>(body: () => T, isExcused: () => boolean): T => {
  const real = Date;
  const refuse = (): never => {
    throw misuseOfPrepare('read the clock. Pass the time as an argument');
  };
  const refuseRandom = (): never => {
    throw misuseOfPrepare('make a random value. Pass it as an argument');
  };
  const refusing = new Proxy(real, {
    apply: refuse,
    construct: (_, given) => (given.length === 0 ? refuse() : (Reflect.construct(real, given) as Date)),
    get: (_, key): unknown => (key === 'now' ? refuse() : Reflect.get(real, key)),
  });
  // With the bare names `Intl` and `Temporal`, the bundler would rename a user's polyfills.
  const formats = globalThis.Intl.DateTimeFormat.prototype;
  const replacements: [owner: object, key: string, get: () => unknown][] = [
    [globalThis, 'Date', () => refusing],
    [Reflect.get(globalThis, 'Temporal') ?? {}, 'Now', refuse],
    [formats, 'format', refuse],
    [formats, 'formatToParts', refuse],
    [Math, 'random', refuseRandom],
  ];
  const restorers = replacements.map(([first, key, replacement]) => {
    // Fake timers put a prototype of their own in front of that of `DateTimeFormat`.
    let owner: object | null = first;
    while (owner !== null && !Object.hasOwn(owner, key)) owner = Reflect.getPrototypeOf(owner);
    if (owner === null) return undefined;
    const property = Object.getOwnPropertyDescriptor(owner, key)!;
    const current = (receiver?: unknown): never =>
      (isExcused() ? (property.get?.call(receiver) ?? property.value) : replacement()) as never;
    // A getter stays a getter, since in a release it gives each handler its values. A value stays a value, since that can be
    // exchanged even if the property is not configurable.
    const guard: PropertyDescriptor = property.get
      ? {
          get(this: unknown): unknown {
            return current(this);
          },
        }
      : {
          value: new Proxy(Object(property.value), {
            apply: (_, receiver, given): unknown => Reflect.apply(current(), receiver, given),
            construct: (_, given): object => Reflect.construct(current(), given),
            get: (_, name): unknown => Reflect.get(current(), name),
          }),
        };
    // Every attribute is given. A context of `node:vm`, as in Jest, takes a missing `configurable` for false, and the global
    // could then not be restored. A frozen property stays as it is.
    if (!Reflect.defineProperty(owner, key, { ...property, ...guard })) return undefined;
    return () => Reflect.defineProperty(owner, key, property);
  });
  try {
    return body();
  } finally {
    for (const restore of restorers) restore?.();
  }
};

// Queries that are built, and never run

/**
 * The key of the method that reports a built query, as in base/machine-database.ts. That method returns a function, and
 * Gaios fails the handler unless this function is called.
 */
const NOTE_QUERY = Symbol.for('gaios.noteQuery');
type NoteQuery = (query: { readonly kind: string; readonly built: object; explain(): string }) => () => void;

/**
 * The kinds of query that are watched. `users` names the members that mark a query as used: Drizzle reads one of them
 * whenever it runs the query, or makes it a part of another.
 */
const QUERIES = {
  write: { kind: 'write', users: ['getSQL'], advice: 'End it with .run(), .all() or .get()' },
  select: {
    kind: 'subquery',
    users: ['getSQL'],
    advice: 'Unless it is a subquery, end it with .all() or .get()',
  },
  relational: { kind: 'read', users: ['getSQL', '_toSQL'], advice: 'End it with .sync()' },
  execute: {
    kind: 'write',
    users: ['resultCb'],
    advice: 'Write .run(), .all() or .get() in place of .execute()',
  },
  count: {
    kind: 'subquery',
    users: ['queryChunks'],
    advice:
      '$count gives a number only after an await. Unless it is a subquery, write db.select({ n: count() }).from(table).get() instead',
  },
} as const;

/** Calls `then` with each result of a method. */
const afterEachCall = (object: object, name: string, then: (result: object) => void): void => {
  const methods = object as Record<string, (...given: unknown[]) => object>;
  const method = methods[name]!;
  methods[name] = (...given) => {
    const result = method.apply(object, given);
    then(result);
    return result;
  };
};

/** The key under which a watched query keeps the function that marks it as used, and the values of its `users`. */
const QUERY_WATCH = Symbol('gaios.watch');
interface WatchedQuery {
  [QUERY_WATCH]: { readonly used: () => void; readonly members: Record<string, unknown> };
  [member: string]: unknown;
}

/** A property that marks its query as used when it is read. Queries share it, since V8 makes an object with a getter of its own slow. */
const markingProperty = (name: string): PropertyDescriptor => ({
  configurable: true,
  get(this: WatchedQuery): unknown {
    const { used, members } = this[QUERY_WATCH];
    used();
    return members[name];
  },
});

const watcherOf = (database: () => StrictDatabase) => {
  /** For each write of the running transaction, the function that marks it as used. */
  let writes: (() => void)[] | undefined;
  // `Error` is kept in a variable, because a release looks up globals slowly.
  const Origin = Error;
  const watch = (name: keyof typeof QUERIES): ((query: object) => void) => {
    const { kind, users, advice } = QUERIES[name];
    const properties = users.map((user) => [user, markingProperty(user)] as const);
    return (query) => {
      const noteQuery =
        isInHandler(database) && (Reflect.get(database(), NOTE_QUERY) as NoteQuery | undefined);
      if (!noteQuery) return;
      // Each frame of the stack takes time to record. It is formatted only on demand.
      const { stackTraceLimit } = Origin;
      let origin: Error;
      try {
        Origin.stackTraceLimit = ORIGIN_FRAMES;
        origin = new Origin();
      } finally {
        Origin.stackTraceLimit = stackTraceLimit;
      }
      const built: Parameters<NoteQuery>[0] = {
        kind,
        built: query,
        explain() {
          return `the query of Drizzle${lineOf(origin)} was never run. ${advice}`;
        },
      };
      const used = noteQuery(built);
      // A count that is converted for a comparison, a sum or a text cannot be a subquery, so it is reported as a read.
      if (name === 'count')
        Reflect.set(query, Symbol.toPrimitive, (): string => {
          used();
          noteQuery({ ...built, kind: 'read' });
          return Object.prototype.toString.call(query);
        });
      if (kind === 'write') writes?.push(used);
      const watched = query as WatchedQuery;
      const members: Record<string, unknown> = {};
      watched[QUERY_WATCH] = { used, members };
      for (const [user, property] of properties) {
        members[user] = watched[user];
        Object.defineProperty(query, user, property);
      }
    };
  };
  const [watchWrite, watchSelect, watchExecute] = [watch('write'), watch('select'), watch('execute')];
  const [watchCount, watchRelational] = [watch('count'), watch('relational')];
  const watchBuilders = (db: object): void => {
    afterEachCall(db, 'insert', (builder) =>
      ['values', 'select'].forEach((name) => afterEachCall(builder, name, watchWrite)),
    );
    afterEachCall(db, 'update', (builder) => afterEachCall(builder, 'set', watchWrite));
    afterEachCall(db, 'delete', watchWrite);
    for (const name of ['select', 'selectDistinct'])
      afterEachCall(db, name, (builder) => afterEachCall(builder, 'from', watchSelect));
  };
  const watchDatabase = <Db extends { readonly query: unknown }>(db: Db): Db => {
    watchBuilders(db);
    afterEachCall(db, 'with', watchBuilders);
    afterEachCall(db, '$count', watchCount);
    for (const table of Object.values(db.query as Record<string, object>))
      for (const name of ['findFirst', 'findMany']) afterEachCall(table, name, watchRelational);
    return db;
  };
  /**
   * Runs a transaction, and marks its writes as used if it throws. It may not have reached them, and would have undone
   * them anyway.
   */
  const watchTransaction = <T>(transaction: () => T): T => {
    const outer = writes;
    const own = (writes ??= []);
    const first = own.length;
    try {
      return transaction();
    } catch (error) {
      for (const used of own.splice(first)) used();
      throw error;
    } finally {
      writes = outer;
    }
  };
  const watchPrepared = (prepared: object): void => afterEachCall(prepared, 'execute', watchExecute);
  return { watchDatabase, watchPrepared, watchTransaction };
};

/** How many stack frames are recorded for a query: two of this file, at most one of Drizzle, and the user's call. */
const ORIGIN_FRAMES = 4;

/** The place of the user's call. The message and two frames of this file come first. */
const lineOf = ({ stack = '' }: Error): string => {
  const frame = stack
    .split('\n')
    .slice(3)
    .find((each) => !each.includes('drizzle-orm'));
  const place = /([^ (]+:\d+):\d+\)?$/.exec(frame ?? '')?.[1];
  return place === undefined ? '' : ` at ${place}`;
};

// Other mistakes

/** The most parameters that SQLite allows in a statement. */
const PARAMETERS_MAX = 32_766;

/**
 * Returns the placeholder for a parameter, or throws if there are too many. Drizzle spreads the parameters of a query
 * onto the stack, and an overflow would stall the group.
 */
const placeholderOf = (index: number): string => {
  if (index < PARAMETERS_MAX) return '?';
  throw new RangeError(
    `a statement can have at most ${PARAMETERS_MAX} parameters. Split the list or the rows among several statements`,
  );
};

/**
 * Refuses a statement that is built in a field and relies on `$defaultFn` or `$onUpdate`. Drizzle calls those when it
 * builds the statement, so all rows would get that one result.
 */
const refuseFrozenDefaults = (dialect: SQLiteSyncDialect, database: () => StrictDatabase): void => {
  const [insert, update] = [dialect.buildInsertQuery.bind(dialect), dialect.buildUpdateSet.bind(dialect)];
  dialect.buildInsertQuery = (config) => {
    if (Array.isArray(config.values) && !isInHandler(database))
      for (const row of config.values)
        checkDefaults(config.table, row, (column) =>
          (column.default ?? null) === null ? (column.defaultFn ?? column.onUpdateFn) : undefined,
        );
    return insert(config);
  };
  dialect.buildUpdateSet = (table, set) => {
    if (!isInHandler(database)) checkDefaults(table, set, (column) => column.onUpdateFn);
    return update(table, set);
  };
};

const isInHandler = (database: () => StrictDatabase): boolean => {
  try {
    return database() !== undefined;
  } catch {
    return false;
  }
};

const checkDefaults = (
  table: Table,
  row: Readonly<Record<string, unknown>>,
  functionOf: (column: Column) => (() => unknown) | undefined,
): void => {
  for (const [key, column] of Object.entries(getTableColumns(table))) {
    const [given, compute] = [row[key], functionOf(column)];
    if (
      (is(given, Param) ? given.value : given) === undefined &&
      compute !== undefined &&
      !is(compute(), SQL)
    )
      throw new TypeError(
        `a prepared statement would give every row the same ${getTableName(table)}.${key}, because Drizzle calls $defaultFn and $onUpdate only once for it. Pass that column's value as an argument, or build the query in the handler`,
      );
  }
};

// The adapter

const relationsOf = <Schema extends Record<string, unknown>>(
  fullSchema: Schema,
): RelationalSchemaConfig<ExtractTablesWithRelations<Schema>> => {
  const { tables, tableNamesMap } = extractTablesRelationalConfig(fullSchema, createTableRelationsHelpers);
  return { fullSchema, schema: tables as ExtractTablesWithRelations<Schema>, tableNamesMap };
};

/**
 * What Drizzle uses of better-sqlite3. A statement keeps only its text, so it can be prepared in a field. It has methods,
 * because the build would name arrow functions anew for each statement, which is slow.
 */
const clientOf = (database: () => StrictDatabase): object => ({
  prepare: (sql: string) => ({
    run(...values: SqlValue[]) {
      return database().run(sql, values);
    },
    get(...values: SqlValue[]) {
      return database().get(sql, values);
    },
    all(...values: SqlValue[]) {
      return database().all(sql, values);
    },
    raw() {
      return {
        get(...values: SqlValue[]) {
          return database().array(sql, values);
        },
        all(...values: SqlValue[]) {
          return database().arrays(sql, values);
        },
      };
    },
  }),
});

/**
 * Returns the `migrations` of a machine, one step for each SQL file. Pass the default export of `migrations.js`, which
 * `drizzle-kit generate` writes if its configuration has `driver: 'durable-sqlite'`.
 */
export const migrationsOf = (generated: {
  readonly journal: { readonly entries: readonly { readonly idx: number; readonly tag: string }[] };
  readonly migrations: Readonly<Record<string, string>>;
}): string[] => {
  if (generated?.journal?.entries === undefined)
    throw new TypeError(
      "migrationsOf needs the default export of migrations.js; drizzle-kit generate writes that file with driver: 'durable-sqlite'",
    );
  return generated.journal.entries.map(({ idx, tag }) => {
    const sql = generated.migrations[`m${String(idx).padStart(4, '0')}`];
    if (typeof sql !== 'string')
      throw new TypeError(
        `the journal of Drizzle lists ${tag}.sql, but migrations.js lacks it; import it there`,
      );
    // In a custom migration, a breakpoint may be all that ends a statement.
    return sql.replaceAll(/(?<!;\s*)--> statement-breakpoint/g, '\n;');
  });
};
