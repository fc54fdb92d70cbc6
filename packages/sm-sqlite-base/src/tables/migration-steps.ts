/** Runs the steps of a schema within one transaction, and gives effect to their PRAGMAs (docs/sqlite-state-machine.md, "Schema migrations"). */

import { inspect, types } from 'node:util';
import { invalid } from '@gaios/handles/internal';
import { printable } from '@gaios/sm-base';
import type { BuiltQuery } from '@gaios/sm-base/internal';

import { brokenKey, dependentTable, tableWithBrokenKey } from '../sql/foreign-keys.ts';
import type { MachineDatabase, Migration } from '../base/machine-database.ts';
import { withOptions, type ResultOptions } from '../base/safe-integers.ts';
import type { SqlFeatures } from '../sql/rules.ts';
import type { Summary } from '../sql/summary.ts';
import {
  refused,
  UserDatabase,
  type OwnDatabase,
  type PartRules,
  type StatementListener,
} from '../sql/user-database.ts';
import { StepChecks } from './step-checks.ts';

export interface StepRules {
  /** The features of a strict machine. The other classes have none. */
  readonly features: SqlFeatures;
  /** Runs a step of a strict machine, and gives `found` each query that the step has built and not run. */
  readonly watchingQueries?: (step: () => unknown, found: (query: BuiltQuery) => void) => unknown;
  /**
   * Whether no step has run on this database yet. It then gets steps that others have run long ago, and that cannot
   * change any more.
   */
  readonly isNew: boolean;
  /** The log has the entry already, so whatever revision 1 allows has to run. */
  readonly isChosen: boolean;
  /** The steps of a class that is not strict run at an entry of the log, so their PRAGMAs can take effect. */
  readonly isAtEntry?: boolean;
  /** Called before each statement of a switch. It may throw. */
  readonly beforeStatement?: () => void;
}

/** What SQLite takes as true. Any other value is false. */
const TRUE = /^(on|yes|true|\+|0*[1-9]\d*)$/;
/** `exec` drops rows, Gaios has fixed the format of the file, and it counts the steps in `user_version`. */
const WITHOUT_EFFECT =
  /^(foreign_key_list|table_(x?info|list)|index_(x?info|list)|page_size|encoding|user_version)$/;

export class MigrationSteps {
  /** Looks for steps that hardly do what was meant. Only the steps of a strict class are checked. */
  readonly checks: StepChecks;
  readonly #rules: StepRules;
  readonly #options: ResultOptions;
  /** SQLite may have let a broken key pass, and does not count it. */
  #mustCheckKeys = false;

  constructor(rules: StepRules, options: ResultOptions) {
    this.#options = options;
    this.#rules = rules;
    this.checks = new StepChecks(rules.isNew);
  }

  /** `index` is that of the step in `migrations`. `check` is called before each statement, and may throw. */
  run(
    user: MachineDatabase,
    step: Migration,
    index: number,
    part: PartRules,
    check?: StatementListener,
  ): void {
    const { isStrict } = part;
    const own = UserDatabase.unrestricted(user);
    const { features, isNew, isChosen, isAtEntry = false } = this.#rules;
    const { watchingQueries = (unwatched) => unwatched() } = this.#rules;
    const mustRun = isChosen && !features.revisedSteps;
    const isRevised = isStrict && features.revisedSteps;
    const guard = isNew || mustRun ? undefined : lossGuard(own, isStrict);
    const before = (summary: Summary): void => {
      check?.(summary);
      if (isRevised) {
        this.#rules.beforeStatement?.();
        this.checks.beforeStatement(own, summary);
      }
      if (isRevised || isAtEntry) this.#obey(own, summary);
      else guard?.(summary);
    };
    if (isRevised) this.checks.beforeStep(own, step, index + 1);
    UserDatabase.beginPart(user, 'migration', part, before);
    const result: unknown =
      typeof step === 'string'
        ? user.exec(step)
        : watchingQueries(
            () => step(withOptions(user, this.#options)),
            (query) => {
              if (query.kind !== 'subquery') this.checks.warn(query.explain());
            },
          );
    if (isUnfinished(result) && !mustRun)
      throw invalid('a step must be synchronous, but it returned a promise; remove async and await');
    // The next step must do the same, whether it runs now or in a later upgrade.
    if (isRevised || isAtEntry) own.exec('PRAGMA legacy_alter_table = 0');
    if (isRevised) this.checks.afterStep(own);
  }

  /** Checks the foreign keys after the last step at an entry of the log. @throws GaiosError INVALID_ARGUMENT */
  checkKeys(own: OwnDatabase): void {
    const isDeferred = Number(own.value('SELECT defer_foreign_keys FROM pragma_defer_foreign_keys')) === 1;
    const isRevised = this.#rules.features.revisedSteps || this.#rules.isAtEntry === true;
    const areAllInDoubt = isDeferred || (isRevised && (this.#mustCheckKeys || !own.enforcesKeys));
    const table = tableWithBrokenKey(own, areAllInDoubt ? 'all' : 'deferred');
    if (table !== undefined) throw invalid(brokenKey(table) + (own.enforcesKeys ? '' : KEYS_WERE_OFF));
    own.exec('PRAGMA defer_foreign_keys = 0');
  }

  #obey(own: OwnDatabase, summary: Summary): void {
    const { sql, control } = summary;
    if (control?.kind !== 'pragma') return;
    const { name } = control;
    if (turnsKeysOff(summary)) own.requireKeysOff();
    // Turning it off makes SQLite forget the violations.
    else if (name === 'defer_foreign_keys') this.#mustCheckKeys = true;
    else if (name === 'foreign_key_check') {
      const table = own.value(sql);
      if (table !== undefined) throw invalid(brokenKey(String(table)));
    } else if (name === 'integrity_check' || name === 'quick_check') {
      const verdict = own.value(sql);
      if (verdict !== 'ok') throw invalid(`PRAGMA ${name} has found: ${printable(String(verdict))}`);
    } else if (WITHOUT_EFFECT.test(name) && !this.#rules.isNew)
      throw refused(sql, 'this PRAGMA would have no effect; remove it');
  }
}

const KEYS_WERE_OFF =
  '. Foreign keys were off for all new steps, so ON DELETE and ON UPDATE did nothing; change or delete those rows yourself';

const turnsKeysOff = ({ control }: Summary): boolean =>
  control?.kind === 'pragma' &&
  control.name === 'foreign_keys' &&
  control.value !== undefined &&
  !TRUE.test(control.value);

/**
 * Returns a check that refuses a statement which expects foreign keys to be off, and would reach the rows of other
 * tables. Under revision 1, the keys stay on. Only the schema counts, since replicas and trials see different rows. The
 * check goes on after `PRAGMA foreign_keys = ON`, which Drizzle may write before the last table is rebuilt.
 */
const lossGuard = (own: OwnDatabase, isStrict: boolean): ((summary: Summary) => void) => {
  let expectsKeysOff = false;
  return (summary) => {
    expectsKeysOff ||= turnsKeysOff(summary);
    if (!expectsKeysOff || summary.deletesFrom === undefined) return;
    const child = dependentTable(own, summary.deletesFrom);
    if (child === undefined) return;
    const why = isStrict
      ? 'until every voter runs Gaios 0.4.0 or later; finish that upgrade first'
      : 'when a database is opened; give the step a version, or run it in a StrictSqliteMachine';
    const loss = `it would delete or change rows of ${printable(child)}`;
    own.abort(refused(summary.sql, `${loss}, because PRAGMA foreign_keys = OFF has no effect ${why}`));
  };
};

/** An async function without `await` has done all its work. Only `inspect` tells that without waiting. */
const isUnfinished = (result: unknown): boolean => {
  if (!types.isPromise(result)) return false;
  result.catch(() => {});
  return /^[^{]*\{\s*<(pending|rejected)>/.test(inspect(result, { depth: 0, colors: false }));
};
