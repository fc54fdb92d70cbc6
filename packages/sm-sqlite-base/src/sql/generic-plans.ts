/**
 * Keeps frequent queries compiled (docs/typed/sqlite.md, "Frequent queries"). SQLite compiles a statement again for each run if
 * its planner has looked at a parameter, as in `LIMIT ?`. A plus sign hides the parameter, and changes no value.
 *
 * Only queries outside the log get such a generic plan. Another plan may give rows in another order, and old entries must
 * replay as they ran.
 */

import type Database from 'better-sqlite3';

import { isPlainObject } from '../base/machine-database.ts';
import type { Cache, SchemaFacts } from './cache.ts';
import { splitStatements, TOKEN } from './tokens.ts';

/** A query is examined at this run. That takes several compilations, which a rare query would not repay. */
export const FREQUENT_RUNS = 16;

interface Use {
  runs: number;
  /** The statement with hidden parameters, and the schema under which it has the same plan. */
  generic?: { readonly statement: Database.Statement; readonly schema: SchemaFacts };
}

export class GenericPlans {
  readonly #cache: Pick<Cache, 'schema'>;
  /** By the statement as the user has written it, so an entry ends when that statement leaves its cache. */
  readonly #uses = new WeakMap<Database.Statement, Use>();

  constructor(cache: Pick<Cache, 'schema'>) {
    this.#cache = cache;
  }

  /** The statement to run in place of `written`. */
  choose(written: Database.Statement, parameters: readonly unknown[]): Database.Statement {
    if (parameters.length === 0) return written;
    let use = this.#uses.get(written);
    if (use === undefined || (use.generic !== undefined && use.generic.schema !== this.#cache.schema))
      this.#uses.set(written, (use = { runs: 0 }));
    const schema = ++use.runs === FREQUENT_RUNS ? this.#cache.schema : undefined;
    if (schema !== undefined && !dependsOnValues(written.source, schema)) {
      const statement = genericOf(written, parameters);
      if (statement !== undefined) use.generic = { statement, schema };
    }
    return use.generic?.statement ?? written;
  }
}

/** With statistics or a partial index, the best plan for one value can be far worse for another. */
const dependsOnValues = (sql: string, { hasStatistics, partiallyIndexed }: SchemaFacts): boolean =>
  hasStatistics ||
  splitStatements(sql).some(({ tokens }) => tokens.some(({ text }) => partiallyIndexed.has(text)));

/** The statement with hidden parameters, if it has the same plan and the same names of columns. */
const genericOf = (
  written: Database.Statement,
  parameters: readonly unknown[],
): Database.Statement | undefined => {
  const { database, source } = written;
  const sql = withHiddenParameters(source);
  if (sql === source) return undefined;
  const values = parameters.filter((each) => typeof each !== 'symbol');
  const outlineOf = (statement: Database.Statement): string => {
    const plan = database.prepare<unknown[], { detail: string }>(`EXPLAIN QUERY PLAN ${statement.source}`);
    const steps = [values, values.map(withOnes)].map((each) => plan.all(...each).map(({ detail }) => detail));
    return JSON.stringify([statement.columns(), steps]);
  };
  try {
    const generic = database.prepare(sql);
    return outlineOf(generic) === outlineOf(written) ? generic : undefined;
  } catch {
    // If the query or its parameters are at fault, its own run reports that.
    return undefined;
  }
};

/** Replaces each integer in a parameter by 1. The lower a limit is, the likelier it gets a plan of its own. */
const withOnes = (parameter: unknown): unknown => {
  if (Array.isArray(parameter)) return parameter.map(withOnes);
  if (!isPlainObject(parameter)) return typeof parameter === 'bigint' ? 1n : parameter;
  return Object.fromEntries(
    Object.entries(parameter).map(([name, value]) => [name, typeof value === 'bigint' ? 1n : value]),
  );
};

const withHiddenParameters = (sql: string): string => {
  let previous = '';
  return sql.replace(TOKEN, (token: string, skipped: string | undefined) => {
    if (skipped !== undefined) return token;
    const isSeen = /^[?:@$]/.test(token) && /^(=|limit|offset)$/i.test(previous);
    previous = token;
    return isSeen ? `+${token}` : token;
  });
};
