/**
 * The `migrations` of a `SqliteStateMachine` in one group (packages/sm-sqlite-base/README.md, "Steps of a SqliteStateMachine"). A step
 * with a version runs at that version's entry of the log. Any other step runs as soon as the steps before it have run, and so
 * must neither depend on rows nor change what later writes do.
 */

import type Database from 'better-sqlite3';
import { invalid } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { stepsOfVersion, stepsUnder, type DeclaredSteps, type StepHashes } from '@gaios/sm-base/internal';

import { toGaiosError, type Facts } from '../base/errors.ts';
import type { Migration } from '../base/machine-database.ts';
import type { ResultOptions } from '../base/safe-integers.ts';
import { NO_FEATURES } from '../sql/rules.ts';
import type { Summary } from '../sql/summary.ts';
import { MigrationSteps } from '../tables/migration-steps.ts';
import { EARLIER, isUnsafeAfter, rowStepError, RowSteps, type RowStep } from '../tables/row-steps.ts';
import { hashOf } from '../tables/step-hash.ts';
import { PositionRow } from './position.ts';
import { stepsDone } from './schema.ts';
import type { OpenDatabase } from './statements.ts';

/**
 * Where steps run.
 * - `start`: the node opens the database that it has used so far.
 * - `entry`: a version has come into force.
 * - `copy`: the database is new, or comes from a checkpoint. Only the log can tell whether the others have run the steps, too.
 */
type Place = 'start' | 'entry' | 'copy';

interface VersionedMigration {
  readonly version: number;
  readonly step: Migration;
}

interface Open {
  readonly raw: Database.Database;
  readonly writes: OpenDatabase;
}

interface Run {
  readonly done: number;
  readonly to: number;
  readonly place: Place;
  readonly isNew: boolean;
  /** The database comes from a checkpoint of cluster version 1. */
  readonly rounds?: boolean;
}

const isVersioned = (step: Migration | VersionedMigration): step is VersionedMigration =>
  typeof step === 'object' && step !== null;

/** `own` is the `static version` of the class. @throws GaiosError INVALID_ARGUMENT */
export const versionsOfSteps = (
  migrations: readonly (Migration | VersionedMigration)[],
  own: number,
): number[] => {
  let last = 2;
  return migrations.map((each, index) => {
    if (!isVersioned(each)) return 1;
    const { version, step } = each;
    const name = `step ${index + 1} of migrations`;
    if (typeof step !== 'string' && typeof step !== 'function')
      throw invalid(`${name} must be SQL, a function, or { version, step } with one of these`);
    if (!Number.isSafeInteger(version) || version < last)
      throw invalid(`the version of ${name} must be an integer of at least ${last}`);
    if (version > own)
      throw invalid(`${name} would never run: write \`static version = ${version}\` in the class`);
    return (last = version);
  });
};

/** SQL without these words changes no constraint. */
const MAY_CONSTRAIN = /\b(?:unique|alter|drop|trigger|into|update)\b/i;

/** A plain step that waits for a version counts as a step of that version, if it may change constraints. */
export const hashesOfSteps = (migrations: readonly (Migration | VersionedMigration)[]): StepHashes => {
  const texts = new Map<number, string>();
  let version = 1;
  for (const each of migrations) {
    if (isVersioned(each)) version = each.version;
    else if (version === 1 || (typeof each === 'string' && !MAY_CONSTRAIN.test(each))) continue;
    texts.set(version, `${texts.get(version) ?? ''}\0${String(isVersioned(each) ? each.step : each)}`);
  }
  return Array.from(texts, ([each, text]) => [each, hashOf(text)]);
};

export class GroupSteps {
  readonly #steps: readonly Migration[];
  readonly #versions: readonly number[];
  readonly #options: ResultOptions;
  /** What has run on a copy or at an entry, and is right only if the group has deployed it with earlier steps. */
  readonly #rowSteps = new Map<string, RowStep>();

  constructor(
    migrations: readonly (Migration | VersionedMigration)[],
    versions: readonly number[],
    options: ResultOptions,
  ) {
    this.#steps = migrations.map((each) => (isVersioned(each) ? each.step : each));
    this.#versions = versions;
    this.#options = options;
  }

  /** The version for which the next step of a database waits, if it has run `done` steps. Infinity: it has run all. */
  nextVersion(done: number): number {
    return this.#versions[done] ?? Infinity;
  }

  /**
   * Runs the steps that wait for no version, in one transaction.
   * @throws GaiosError `MACHINE_DATABASE_NEWER`, `MACHINE_SCHEMA_FAILED`, `STORAGE_FULL`
   */
  runAtOpen(open: Open, isReceived: boolean, facts: Facts, rounds = false): void {
    const { raw, writes } = open;
    const done = stepsDone(raw, this.#steps.length, facts);
    const to = done + stepsUnder(this.#versions.slice(done), 1);
    if (to === done) return;
    const isNew = done === 0 && new PositionRow(raw).read().instanceId === 0;
    // The connection is opened again afterwards, which closes the temporary files.
    if (!isNew) writes.temporary.closeFiles = () => {};
    const place = isNew || isReceived ? 'copy' : 'start';
    writes.migrating(raw.transaction(() => this.#run(open, { done, to, place, isNew, rounds }, facts)));
  }

  /** Runs the missing steps up to a version, within the caller's transaction. @throws GaiosError */
  runUpTo(open: Open, version: number, facts: Facts): void {
    const done = stepsDone(open.raw, this.#steps.length, facts);
    const to = stepsUnder(this.#versions, version);
    if (done < to) this.#run(open, { done, to, place: 'entry', isNew: false }, facts);
  }

  /** @throws GaiosError MACHINE_SCHEMA_FAILED if the version in force has come into force with other steps */
  checkVersion({ version, versionSteps }: DeclaredSteps, facts: Facts): void {
    const own = stepsOfVersion(this.#versions, version);
    if (own === versionSteps) return;
    const step = Math.max(own, versionSteps);
    const detail =
      own > versionSteps
        ? `step ${step} of migrations is refused: version ${version} is in force already, so the step can no longer run at one place of the log. Raise the class's \`static version\`, and give the step the new number`
        : `version ${version} has come into force with step ${step} of migrations, but this code does not have that step with a version up to ${version}: run the code that has it`;
    throw new GaiosError('MACHINE_SCHEMA_FAILED', detail, { facts: { ...facts, step, version } });
  }

  /** Why the group cannot use this replica's database, if a step that the group lacks has changed its rows or constraints. */
  refusalAfter({ steps: all, checkedSteps = 0 }: DeclaredSteps, facts: Facts): GaiosError | undefined {
    const found = [...this.#rowSteps.values()].find((each) => {
      const steps = each.isOfConstraint ? checkedSteps : all;
      return steps > 0 && isUnsafeAfter(each, steps);
    });
    return found && rowStepError(found, facts);
  }

  /** The same without the steps from this index on. */
  first(count: number): GroupSteps {
    return new GroupSteps(this.#steps.slice(0, count), this.#versions.slice(0, count), this.#options);
  }

  #note(found: RowStep): void {
    this.#rowSteps.set(`${found.index}/${found.createdIn}/${found.isOfConstraint}`, found);
  }

  #run({ raw, writes }: Open, { done, to, place, isNew, rounds = false }: Run, facts: Facts): void {
    const features = NO_FEATURES;
    const isAtEntry = place === 'entry';
    const steps = new MigrationSteps({ features, isNew, isChosen: false, isAtEntry }, this.#options);
    let rows: RowSteps | undefined;
    const judge = (found: RowStep): void => {
      const { index, createdIn, isOfConstraint } = found;
      if (isAtEntry && isOfConstraint) {
        // It runs at the same place on all replicas, if it has come with the versioned step before it.
        const versioned = this.#versions.findLastIndex((each, at) => each > 1 && at < index);
        this.#note({ ...found, createdIn: Math.max(createdIn, versioned) });
      } else if (place === 'copy') {
        // Gaios 0.11.0 may have run this statement on the rows of such a checkpoint, and the log goes on from its result.
        if (rounds && createdIn === EARLIER && !isOfConstraint) writes.roundIntegers();
        this.#note(found);
      } else if (createdIn === EARLIER) writes.abort(rowStepError(found, facts));
    };
    for (let index = done; index < to; index++) {
      const check = (summary: Summary): void => rows?.check(summary, index).forEach(judge);
      const isLast = index === to - 1 || this.#versions[index + 1] !== 1;
      try {
        rows = this.#versions[index] === 1 ? (rows ?? new RowSteps(writes)) : undefined;
        // Only at a start are the steps known to be deployed together.
        if (place !== 'start') rows?.forgetFreedNames();
        writes.step((database) => {
          steps.run(database, this.#steps[index]!, index, { isStrict: false, features }, check);
          rows?.checkKeys(index, isLast).forEach(judge);
        }, 'migration');
        if (isAtEntry && index === to - 1) steps.checkKeys(writes);
      } catch (error) {
        throw toGaiosError(error, 'MACHINE_SCHEMA_FAILED', { ...facts, step: index + 1 });
      }
    }
    raw.pragma(`user_version = ${to}`);
  }
}
