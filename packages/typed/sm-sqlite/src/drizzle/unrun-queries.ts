/**
 * Reports to Gaios each query that a handler builds, and again when the handler uses it. Gaios fails the handler if a query
 * stays unused (typed/machine/src/strict/unrun-queries.ts). Drizzle has no hook for this, so the methods that make queries are wrapped.
 */

import type { MachineDialect } from './dialect.ts';

/** The key of the method that takes the report, as in base/machine-database.ts. Its result marks the query as used. */
const NOTE_QUERY = Symbol.for('gaios.noteQuery');
type NoteQuery = (query: { readonly kind: string; readonly built: object; explain(): string }) => () => void;

/** Whether the running entry is from before cluster version 2. A class outside a release replays it with this file. */
export const isInOldEntry = (dialect: MachineDialect): boolean =>
  (dialect.running as { [NOTE_QUERY]?: { readonly isOldEntry?: boolean } } | undefined)?.[NOTE_QUERY]
    ?.isOldEntry === true;

/** Whether results keep the digits of large integers. An entry from before cluster version 3 must replay without that. */
export const keepsDigitsOfResults = (dialect: MachineDialect): boolean =>
  (dialect.running as { [NOTE_QUERY]?: { readonly keepsDigits?: boolean } } | undefined)?.[NOTE_QUERY]
    ?.keepsDigits === true;

/** A kind of query. Drizzle reads one of the members `users` whenever it runs the query, or makes it a part of another. */
interface Watched {
  readonly kind: 'write' | 'read' | 'subquery';
  readonly users: readonly string[];
  readonly advice: string;
}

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
} as const satisfies Record<string, Watched>;

/** The methods of an object that lead to queries. Each returns a query, or an object with further such methods. */
interface Methods {
  readonly [name: string]: Watched | Methods;
}

const BUILDER_METHODS: Methods = {
  insert: { values: QUERIES.write, select: QUERIES.write },
  update: { set: QUERIES.write },
  delete: QUERIES.write,
  select: { from: QUERIES.select },
  selectDistinct: { from: QUERIES.select },
};

/**
 * For how many queries the user's line is recorded: after the start, which covers tests, and again after each finding.
 * Recording it for every query would add a seventh to the time of a short command.
 */
const ORIGINS_RECORDED = 1_000;

export interface Watcher {
  readonly watchDatabase: <Db extends { readonly query: unknown }>(db: Db) => Db;
  readonly watchSession: (session: object) => void;
  /** Runs a transaction. If it throws, its writes count as used: it may not have reached them, and would have undone them. */
  readonly watchTransaction: <T>(transaction: () => T) => T;
}

export const watcherOf = (dialect: MachineDialect): Watcher => {
  /** For each write of the running transaction, the function that marks it as used. */
  let writes: (() => void)[] | undefined;
  let originsLeft = ORIGINS_RECORDED;

  const watch = (query: object, watched: Watched): void => {
    const noteQuery = (dialect.running as { [NOTE_QUERY]?: NoteQuery } | undefined)?.[NOTE_QUERY];
    if (noteQuery === undefined) return;
    const origin = originsLeft-- > 0 ? new Error() : undefined;
    const report = {
      kind: watched.kind,
      built: query,
      explain(): string {
        originsLeft = ORIGINS_RECORDED;
        return `the query of Drizzle${lineOf(origin?.stack)} was never run. ${watched.advice}`;
      },
    };
    const used = noteQuery(report);
    markWhenRead(query, watched.users, used);
    if (watched.kind === 'write') writes?.push(used);
    // A count that is converted for a comparison, a sum or a text cannot be a subquery, so it is reported as a read.
    if (watched === QUERIES.count)
      Reflect.set(query, Symbol.toPrimitive, (): string => {
        used();
        noteQuery({ ...report, kind: 'read' });
        return Object.prototype.toString.call(query);
      });
  };

  const follow = (object: object, methods: Methods): void => {
    const own = object as Record<string, (...given: unknown[]) => object>;
    for (const name of Object.keys(methods)) {
      const [method, next] = [own[name]!, methods[name]!];
      own[name] = (...given) => {
        const result = method.apply(object, given);
        if ('advice' in next) watch(result, next as Watched);
        else follow(result, next);
        return result;
      };
    }
  };

  return {
    watchDatabase: (db) => {
      follow(db, { ...BUILDER_METHODS, with: BUILDER_METHODS, $count: QUERIES.count });
      for (const table of Object.values(db.query as Record<string, object>))
        follow(table, { findFirst: QUERIES.relational, findMany: QUERIES.relational });
      return db;
    },
    watchSession: (session) => follow(session, { prepareQuery: { execute: QUERIES.execute } }),
    watchTransaction: (transaction) => {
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
    },
  };
};

/** The key under which a watched query keeps the function that marks it as used, and the values of its `users`. */
const QUERY_WATCH = Symbol('gaios.watch');
interface WatchedQuery {
  [QUERY_WATCH]: { readonly used: () => void; readonly members: Record<string, unknown> };
  [member: string]: unknown;
}

/** The getters by name. Queries share them, since V8 makes an object with a getter of its own slow. */
const markingProperties: Record<string, PropertyDescriptor> = {};

/** Calls `used` whenever one of these members of the query is read. */
const markWhenRead = (query: object, names: readonly string[], used: () => void): void => {
  const watched = query as WatchedQuery;
  const members: Record<string, unknown> = {};
  watched[QUERY_WATCH] = { used, members };
  for (const name of names) {
    members[name] = watched[name];
    markingProperties[name] ??= {
      configurable: true,
      get(this: WatchedQuery): unknown {
        this[QUERY_WATCH].used();
        return this[QUERY_WATCH].members[name];
      },
    };
    Object.defineProperty(query, name, markingProperties[name]);
  }
};

/** The place of the user's call. The message and two frames of this file come first. */
const lineOf = (stack = ''): string => {
  const frame = stack
    .split('\n')
    .slice(3)
    .find((each) => !each.includes('drizzle-orm'));
  const place = /([^ (]+:\d+):\d+\)?$/.exec(frame ?? '')?.[1];
  return place === undefined ? '' : ` at ${place}`;
};
