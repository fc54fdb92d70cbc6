/** Adds to a strict machine's database what a class outside a release needs: upgrades from `static previous` (docs/typed/without-releases.md). */

import { replicaOf, STRICT, type UserState } from '@gaios/machine';
import { invalid } from '@gaios/handles/internal';
import type { Warning } from '@gaios/sm-base/internal';
import type { MachineDatabase, Migration } from '@gaios/sm-sqlite-base';

import { fieldsOf, recordOf } from './step-record.ts';
import { StrictTables, type StrictTablesParts } from './strict-tables.ts';

export class UpgradableTables extends StrictTables implements UserState {
  readonly fields: readonly string[];
  readonly entryFields: readonly string[];

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(parts: StrictTablesParts) {
    super(parts);
    this.fields = fieldsOf(parts.migrations);
    this.entryFields = parts.migrations.map((_, index) => `migration ${index + 1}`);
  }

  construct(previousClass: new () => object): object {
    const { name, construct, options } = this.parts;
    const previous = construct(previousClass, options);
    if (previous === undefined || replicaOf(previous) === undefined)
      throw invalid(`${name}.previous must extend StrictSqliteMachine or SqliteMachine`);
    if (!(STRICT in previous)) this.parts.shared.legacySteps = previous.migrations.length;
    const changed = fieldsOf(previous.migrations).findIndex((field, index) => field !== this.fields[index]);
    if (changed < 0) return previous;
    throw invalid(
      `${name}.migrations must begin with all steps of the previous version, unchanged, but step ${changed + 1} differs. Add new steps at the end`,
    );
  }

  migrate(previous: object | undefined, revision: number, warn?: (warning: Warning) => void): void {
    const { database, legacySteps } = this.parts.shared;
    const warnings = this.runSteps(
      database as MachineDatabase,
      { isNew: previous === undefined, features: this.featuresAt(revision), isChosen: true },
      legacySteps,
    );
    for (const warning of warnings) warn?.(warning);
  }

  rehearse(groupIdx: number, previous: object | undefined, revision: number): void {
    const { shared } = this.parts;
    const { migrations = [] } = (previous ?? {}) as { readonly migrations?: readonly Migration[] };
    const { error } = this.compareMigrations(recordOf(migrations));
    if (error !== undefined) throw invalid(error);
    const rules = { isNew: previous === undefined, features: this.featuresAt(revision), isChosen: false };
    shared.rehearse(groupIdx, (user) => void this.runSteps(user, rules, shared.legacySteps));
  }

  get ranByClass(): readonly string[] {
    return this.migrations;
  }
}
