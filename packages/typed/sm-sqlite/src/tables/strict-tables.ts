/** The database of a `StrictSqliteMachine`. Each handler runs within a savepoint, and each switch runs migrations. */

import { fingerprintOf, type Transaction, type UserState } from '@gaios/machine';
import {
  featuresOf,
  SQL_REVISION,
  type ClassState,
  type Features,
  type MigrationsCompared,
  type Takeover,
  type TakeoverPlan,
  type WriteHash,
} from '@gaios/machine/internal';
import { noteQuery, type Warning } from '@gaios/sm-base/internal';
import { invalid } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { watchingQueries } from '@gaios/machine/internal';
import {
  isOfStorage,
  messageOf,
  toGaiosError,
  brokenKey,
  tableWithBrokenKey,
  MigrationSteps,
  type StepRules,
  CHANGE_OF_SCHEMA,
  UserDatabase,
  type OwnDatabase,
} from '@gaios/sm-sqlite-base/connection/internal';
import { NOTE_QUERY, packed, type SqlParameters } from '@gaios/sm-sqlite-base/internal';
import type { MachineDatabase, Migration, SqliteMachineOptions } from '@gaios/sm-sqlite-base';

import { recordBinding } from './parameters.ts';
import { compareShortRecords, compareStepsInOrder, recordOf, shortRecordOf } from './step-record.ts';
import type { SharedDatabase } from './shared-database.ts';
import { createStrictTables } from './sqlite-store.ts';

export interface StrictTablesParts {
  readonly name: string;
  readonly migrations: readonly Migration[];
  readonly checksOrder: boolean;
  /** The API level of the release, if the class comes from one. */
  readonly level: number | undefined;
  readonly options: SqliteMachineOptions;
  readonly shared: SharedDatabase;
  /** Makes an object of the class that uses the same `shared`. Undefined if the class is not on SQLite. */
  readonly construct: (
    other: new () => object,
    options: SqliteMachineOptions,
  ) => { readonly migrations: readonly Migration[] } | undefined;
}

export class StrictTables implements Omit<UserState, keyof ClassState> {
  readonly newestRevision = SQL_REVISION;
  protected readonly parts: StrictTablesParts;
  /** The whole transaction is going to be rolled back. */
  #isRehearsing = false;

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(parts: StrictTablesParts) {
    if (!Array.isArray(parts.migrations)) throw invalid(`${parts.name}.migrations must be an array`);
    this.parts = parts;
  }

  begin(
    isTrial: boolean,
    revision: number,
    handler: number,
    hint?: (value: unknown) => void,
    writes?: WriteHash,
  ): Transaction {
    const { shared } = this.parts;
    const user = shared.database as MachineDatabase;
    const own = UserDatabase.unrestricted(user);
    const calls: unknown[] = [];
    const { lastInsertRowid } = own.run('SAVEPOINT gaios_handler');
    const watch = own.batches.watch(handler);
    const features = this.featuresAt(revision);
    let mayHaveAnalyzed = false;
    const rules = { isStrict: true, features, lastInsertRowid };
    UserDatabase.beginPart(user, 'operation', rules, ({ sql, isAboutRows }, parameters) => {
      writes?.statement(sql, parameters);
      hint?.(parameters);
      mayHaveAnalyzed ||= !isAboutRows;
      watch.beforeStatement();
    });
    if (isTrial) shared.database = recording(user, calls);
    // After an error of the disk, each further statement throws that error. So these do, even if the handler caught it.
    return {
      commit: () => {
        UserDatabase.end(user);
        watch.beforeCommit();
        const { mayDeferKeys = true, hasVirtualTables = true } = own.cache.schema ?? {};
        if (mayDeferKeys) {
          if (!features.countedDeferredKeys) scanDeferredKeys(own);
          checkDeferredKeys(own);
        }
        // A new savepoint makes a full-text index write its changes. If that fails, it has to fail this handler.
        if (hasVirtualTables) own.run('SAVEPOINT gaios_flush');
        own.run('RELEASE gaios_handler');
      },
      rollback: () => {
        shared.database = user;
        UserDatabase.end(user);
        watch.beforeRollback();
        if (mayHaveAnalyzed) own.exec(CHANGE_OF_SCHEMA);
        own.run('ROLLBACK TO gaios_handler');
        own.run('RELEASE gaios_handler');
      },
      fingerprint: () => fingerprintOf(calls),
    };
  }

  get migrations(): readonly string[] {
    return (this.parts.checksOrder ? recordOf : shortRecordOf)(this.parts.migrations);
  }

  compareMigrations(ran: readonly string[]): MigrationsCompared {
    return (this.parts.checksOrder ? compareStepsInOrder : compareShortRecords)(this.migrations, ran);
  }

  sibling(released: new () => object): object | undefined {
    // The other options come from the constructor of this process's class, which must not reach another release.
    return this.parts.construct(released, { directory: this.parts.options.directory });
  }

  takeOver({ old, revision }: TakeoverPlan): Takeover {
    const user = this.parts.shared.database as MachineDatabase;
    const own = UserDatabase.unrestricted(user);
    // A savepoint copies every page that changes. So only a switch that has failed runs with one, a second time.
    if (own.needsSavepoint) own.exec(`SAVEPOINT gaios_switch; ${CHANGE_OF_SCHEMA}`);
    const watch = own.batches.watch(0);
    const rules = {
      isNew: old === undefined,
      features: this.featuresAt(revision),
      isChosen: true,
      beforeStatement: watch.beforeStatement,
    };
    let warnings: readonly Warning[] = [];
    return {
      get warnings() {
        return warnings;
      },
      run: (agreed) => {
        agreed(() => void (warnings = this.runSteps(user, rules, 0, !this.parts.checksOrder)));
        watch.beforeCommit();
        // A new savepoint makes a full-text index write its changes.
        own.run('SAVEPOINT gaios_flush');
      },
      commit: () => void own.run('RELEASE gaios_flush'),
      // After an error of the disk, these throw that error. So it stalls the replica, and does not void the switch.
      rollback: () => {
        watch.beforeRollback();
        if (this.#isRehearsing) return;
        if (!own.needsSavepoint) own.requireSavepoint();
        own.run('ROLLBACK TO gaios_switch');
        own.run('RELEASE gaios_switch');
      },
    };
  }

  rehearsing<T>(groupIdx: number, body: () => T): T {
    const { shared } = this.parts;
    const outer = shared.database;
    let result: T | undefined;
    this.#isRehearsing = true;
    try {
      shared.rehearse(groupIdx, (user) => {
        shared.database = user;
        result = body();
      });
    } finally {
      this.#isRehearsing = false;
      shared.database = outer;
    }
    return result as T;
  }

  protected featuresAt(revision: number): Features {
    return featuresOf(revision, this.parts.level);
  }

  protected runSteps(
    user: MachineDatabase,
    rules: StepRules & { readonly features: Features },
    legacySteps: number,
    alwaysChecksKeys = true,
  ): Warning[] {
    const { migrations } = this.parts;
    const own = UserDatabase.unrestricted(user);
    const done = Number(own.value('SELECT user_version FROM pragma_user_version'));
    const steps = new MigrationSteps({ ...rules, watchingQueries }, this.parts.options);
    // Not by `done`: a node that still has a `SqliteMachine` as its oldest class has run that class's steps at its start.
    const beginsWithIntegers = rules.isNew && rules.features.integerBinding;
    const { binding } = own;
    const becomesPortable = rules.features.portableBinding && !binding.bindsPortably;
    if (rules.isNew) binding.bindsIntegers = beginsWithIntegers;
    if (becomesPortable) binding.bindsPortably = true;
    for (const [index, migration] of migrations.entries()) {
      if (index < done) continue;
      try {
        steps.run(user, migration, index, {
          isStrict: index >= legacySteps,
          features: rules.features,
          step: index,
        });
        if (own.fault !== undefined) throw own.fault.error;
      } catch (error) {
        // Not by what the step throws, which may have any code.
        const fault = own.fault?.error;
        if (isOfStorage(fault)) throw toGaiosError(fault, 'MACHINE_SCHEMA_FAILED', { step: index + 1 });
        throw new GaiosError('MACHINE_SCHEMA_FAILED', `step ${index + 1}: ${messageOf(error)}`, {
          cause: error,
        });
      } finally {
        UserDatabase.end(user);
      }
    }
    // It reads whole tables. Gaios 0.4.0 did that even without a new step, so its entries still do.
    if (done < migrations.length || alwaysChecksKeys) steps.checkKeys(own);
    own.exec(`PRAGMA user_version = ${Math.max(done, migrations.length)}`);
    createStrictTables(own);
    if (beginsWithIntegers) recordBinding(own, 'bindsIntegers');
    if (becomesPortable) recordBinding(own, 'bindsPortably');
    return steps.checks.warnings(own);
  }
}

const checkDeferredKeys = (own: OwnDatabase): void => {
  if (own.hasDeferredViolations()) throw invalid(brokenKey(tableWithBrokenKey(own, 'deferred')));
};

/** Revision 1 reads the tables every time, and so also fails a handler for a key that was broken before it. */
const scanDeferredKeys = (own: OwnDatabase): void => {
  const table = tableWithBrokenKey(own, 'deferred');
  if (table !== undefined) throw invalid(brokenKey(table));
};

const recording = (database: MachineDatabase, calls: unknown[]): MachineDatabase =>
  new Proxy(database, {
    get: (_, name: keyof MachineDatabase | typeof NOTE_QUERY) =>
      name === NOTE_QUERY
        ? noteQuery
        : (first: string, ...parameters: SqlParameters): unknown => {
            calls.push(
              [first, ...parameters].filter(
                (each: unknown) => typeof each !== 'symbol' && typeof each !== 'function',
              ),
            );
            return database[name](first, ...packed(parameters));
          },
  });
