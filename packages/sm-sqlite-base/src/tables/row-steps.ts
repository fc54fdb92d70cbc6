/**
 * Finds the statements of steps whose effect depends on the place of the log at which they run. Only the SQL and the schema
 * count. The rows do not, since a table that is empty on one node has rows by the time the next one restarts.
 */

import { GaiosError, printable } from '@gaios/sm-base';

import type { Facts } from '../base/errors.ts';
import type { ReadDatabase } from '../base/machine-database.ts';
import { dependentTable } from '../sql/foreign-keys.ts';
import { tablesUsedBy, type Summary } from '../sql/summary.ts';
import { keywordAt, splitStatements, type Token } from '../sql/tokens.ts';
import { ConstraintSteps, type Effect } from './constraint-steps.ts';

/** A statement that concerns rows which operations may have written, if its table is older than the deployment of its step. */
export interface RowStep {
  /** The index of its step. */
  readonly index: number;
  /** The index of the step that has created the table, or `EARLIER`. */
  readonly createdIn: number;
  /** What the statement does, for a message. */
  readonly does: string;
  /** It changes only what later writes do. Gaios 0.12.0 ran such a statement without a version. */
  readonly isOfConstraint: boolean;
}

/** The table was there before the first of the steps that are checked. */
export const EARLIER = -1;

/** Whether the statement makes replicas differ that already have the first `count` steps. */
export const isUnsafeAfter = ({ index, createdIn }: RowStep, count: number): boolean =>
  createdIn < count && count <= index;

export const rowStepError = ({ index, does }: RowStep, facts: Facts): GaiosError =>
  new GaiosError(
    'MACHINE_SCHEMA_FAILED',
    `step ${index + 1} of migrations is refused: it ${does}, and each node would run it at another place of the log. Raise the class's \`static version\`, and write the step as \`{ version: N, step: … }\` with the new number`,
    { facts: { ...facts, step: index + 1 } },
  );

const OBJECTS =
  "SELECT type, lower(name) AS name, lower(tbl_name) AS owner FROM sqlite_schema WHERE type <> 'index'";

const TRIGGERS = "SELECT 1 FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = ? COLLATE NOCASE";

export class RowSteps {
  readonly #database: ReadDatabase;
  /** The step that has created each table. */
  readonly #created = new Map<string, number>();
  /** The table of each trigger. */
  readonly #triggers = new Map<string, string>();
  /** For a view, a virtual table or a table with triggers: the oldest other table that SQL reaches through it. */
  readonly #reaches = new Map<string, number>();
  /** The names of tables, and of columns as `table.column`, that were dropped or renamed, with the age of their table. */
  readonly #freed = new Map<string, number>();
  /** The step that has created each view. */
  readonly #views = new Map<string, number>();
  readonly #constraints: ConstraintSteps;

  constructor(database: ReadDatabase) {
    this.#database = database;
    this.#constraints = new ConstraintSteps(database, (table) => this.#created.get(table));
    for (const row of database.all(OBJECTS)) {
      const { type, name, owner } = row as Record<'type' | 'name' | 'owner', string>;
      if (type === 'trigger') this.#triggers.set(name, owner);
      else (type === 'table' ? this.#created : this.#reaches).set(name, EARLIER);
      if (type === 'view') this.#views.set(name, EARLIER);
    }
  }

  /** The next step may have been deployed long after this one, so it may use the names again. */
  forgetFreedNames(): void {
    this.#freed.clear();
  }

  /** Call before each statement of the step `index`. */
  check(summary: Summary, index: number): RowStep[] {
    const { tokens = [] } = splitStatements(summary.sql)[0] ?? {};
    // This comes first, since `#effectOf` forgets what the statement drops.
    const ofConstraints = stepsOf(this.#effectOnWrites(summary, tokens, index), index, true);
    return [...stepsOf(this.#effectOf(summary, tokens, index), index, false), ...ofConstraints];
  }

  /** Call after the step `index`. `isLast`: no plain step follows it in this transaction. */
  checkKeys(index: number, isLast: boolean): RowStep[] {
    const used = this.#constraints.afterStep().flatMap((effect) => stepsOf(effect, index, true));
    const dropped = isLast ? this.#constraints.afterLastStep() : [];
    return [...used, ...dropped.flatMap(([effect, step]) => stepsOf(effect, step, true))];
  }

  #effectOnWrites({ sql, definition }: Summary, tokens: readonly Token[], index: number): Effect {
    if (definition === undefined) return undefined;
    const { verb, kind, name } = definition;
    if (kind === 'table' || kind === 'index')
      return this.#constraints.beforeStatement(definition, { sql, tokens, at: nameAt(tokens, 2).end }, index);
    // The triggers of a view say what a write to the view does.
    const view = kind === 'view' ? name : this.#tableOfTrigger(verb, name, tokens);
    if (view === undefined) return undefined;
    const changes: Effect = [this.#views.get(view), `changes the triggers of ${printable(view)}`];
    if (kind === 'trigger') return changes;
    if (verb === 'create') return void this.#views.set(view, this.#views.get(view) ?? index);
    this.#views.delete(view);
    return this.#database.get(TRIGGERS, view) === undefined ? undefined : changes;
  }

  #tableOfTrigger(verb: string, name: string, tokens: readonly Token[]): string | undefined {
    const on = tokens.findIndex((_, at) => keywordAt(tokens, at) === 'on');
    return verb === 'drop' ? this.#triggers.get(name) : nameAt(tokens, on + 1).name;
  }

  #effectOf({ definition, isAboutRows }: Summary, tokens: readonly Token[], index: number): Effect {
    const [usedAge, used] = this.#oldest(tablesUsedBy(tokens));
    const uses: Effect = [usedAge, `reads or changes rows of ${printable(used)}`];
    if (definition === undefined) return isAboutRows ? uses : undefined;
    const { verb, kind, name, isOfQuery } = definition;
    if (kind === 'index') return undefined;
    if (kind === 'trigger') return this.#trigger(verb, name, tokens, usedAge);
    if (kind === 'view') return void this.#reaches.set(name, usedAge);
    if (verb === 'drop') return this.#drop(name);
    if (verb === 'alter') return this.#alter(name, tokens);
    // With IF NOT EXISTS, nothing happens.
    if (this.#created.has(name)) return undefined;
    if (keywordAt(tokens, 1) === 'virtual') this.#reaches.set(name, this.#oldest(tablesOfModule(tokens))[0]);
    this.#created.set(name, index);
    return isOfQuery && usedAge < index ? uses : this.#take(name);
  }

  #oldest(names: readonly string[]): [age: number, name: string] {
    let oldest: [number, string] = [Infinity, ''];
    for (const name of names) {
      const age = Math.min(this.#created.get(name) ?? Infinity, this.#reaches.get(name) ?? Infinity);
      if (age < oldest[0]) oldest = [age, name];
    }
    return oldest;
  }

  #trigger(verb: string, name: string, tokens: readonly Token[], usedAge: number): Effect {
    const table = this.#tableOfTrigger(verb, name, tokens);
    if (table === undefined) return undefined;
    this.#triggers.set(name, table);
    this.#reaches.set(table, Math.min(usedAge, this.#reaches.get(table) ?? Infinity));
    return [this.#created.get(table), `changes the triggers of ${printable(table)}`];
  }

  #drop(table: string): Effect {
    const child = dependentTable(this.#database, table);
    const childAge = child === undefined ? undefined : this.#created.get(child.toLowerCase());
    this.#free(table, this.#created.get(table));
    this.#created.delete(table);
    this.#reaches.delete(table);
    return [childAge, `changes rows of ${printable(child ?? '')} through a foreign key`];
  }

  #alter(table: string, tokens: readonly Token[]): Effect {
    const at = nameAt(tokens, 2).end;
    const [action, next] = [keywordAt(tokens, at), keywordAt(tokens, at + 1)];
    const [age, newName] = [this.#created.get(table), tokens.at(-1)?.text ?? ''];
    if (action === 'rename' && next === 'to') {
      this.#free(table, age);
      for (const ages of [this.#created, this.#reaches]) {
        ages.set(newName, ages.get(table) ?? Infinity);
        ages.delete(table);
      }
      return this.#take(newName);
    }
    const column = `${table}.${tokens[at + (next === 'column' ? 2 : 1)]?.text}`;
    if (action === 'add') return this.#take(column);
    this.#free(column, age);
    return action === 'rename' ? this.#take(`${table}.${newName}`) : undefined;
  }

  #free(name: string, age: number | undefined): void {
    if (age !== undefined) this.#freed.set(name, Math.min(age, this.#freed.get(name) ?? Infinity));
  }

  /** Operations go on writing under the name, so what they have written until then is replaced. */
  #take(name: string): Effect {
    return [this.#freed.get(name), `replaces ${printable(name)}`];
  }
}

const stepsOf = (effect: Effect, index: number, isOfConstraint: boolean): RowStep[] => {
  const [createdIn = index, does = ''] = effect ?? [];
  return createdIn < index ? [{ index, createdIn, does, isOfConstraint }] : [];
};

/** The modules whose arguments are columns and options. */
const WITH_COLUMNS = new Set(['fts3', 'fts4', 'fts5', 'rtree', 'rtree_i32', 'geopoly']);

/** The tables that a CREATE VIRTUAL TABLE may refer to. Any argument of another module may name one, as in `fts5vocab`. */
const tablesOfModule = (tokens: readonly Token[]): string[] => {
  const using = tokens.findIndex((_, at) => keywordAt(tokens, at) === 'using');
  const [module = '', ...words] = tokens.slice(using + 1).map(({ text }) => text);
  if (!WITH_COLUMNS.has(module)) return words;
  // FTS5 also takes the first letters of an option's name.
  return words.filter((_, at) => words[at - 1] === '=' && 'content'.startsWith(words[at - 2] ?? ''));
};

/** The name at this index, without `main.`, and the index after it. */
const nameAt = (tokens: readonly Token[], index: number): { name: string; end: number } => {
  const at = keywordAt(tokens, index + 1) === '.' ? index + 2 : index;
  return { name: tokens[at]?.text ?? '', end: at + 1 };
};
