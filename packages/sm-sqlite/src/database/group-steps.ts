/**
 * The `migrations` of a `SqliteStateMachine` in one group (packages/sm-sqlite/README.md, "Steps of a SqliteStateMachine"). A step
 * with a version runs at that version's entry of the log. Any other step runs as soon as the steps before it have run, and so
 * must not depend on rows.
 */

import type Database from 'better-sqlite3';
import { featuresOf, invalid } from '@gaios/machine/internal';
import { GaiosError } from '@gaios/sm-base';
import { stepsOfVersion, stepsUnder, type DeclaredSteps, type StepHashes } from '@gaios/sm-base/internal';

import { toGaiosError, type Facts } from '../base/errors.ts';
import type { Migration } from '../base/machine-database.ts';
import type { ResultOptions } from '../base/safe-integers.ts';
import type { Summary } from '../sql/summary.ts';
import { MigrationSteps } from '../tables/migration-steps.ts';
import { EARLIER, isUnsafeAfter, rowStepError, RowSteps, type RowStep } from '../tables/row-steps.ts';
import { hashOf } from '../tables/step-record.ts';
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

export const hashesOfSteps = (migrations: readonly (Migration | VersionedMigration)[]): StepHashes => {
  const texts = new Map<number, string>();
  for (const { version, step } of migrations.filter(isVersioned))
    texts.set(version, `${texts.get(version) ?? ''}\0${String(step)}`);
  return Array.from(texts, ([version, text]) => [version, hashOf(text)]);
};

export class GroupSteps {
  readonly #steps: readonly Migration[];
  readonly #versions: readonly number[];
  readonly #options: ResultOptions;
  /** What has run on a copy. */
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
  runAtOpen(open: Open, isReceived: boolean, facts: Facts): void {
    const { raw, writes } = open;
    const done = stepsDone(raw, this.#steps.length, facts);
    const to = done + stepsUnder(this.#versions.slice(done), 1);
    if (to === done) return;
    const isNew = done === 0 && new PositionRow(raw).read().instanceId === 0;
    // The connection is opened again afterwards, which closes the temporary files.
    if (!isNew) writes.temporary.closeFiles = () => {};
    const place = isNew || isReceived ? 'copy' : 'start';
    writes.migrating(raw.transaction(() => this.#run(open, { done, to, place, isNew }, facts)));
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

  /** Why the group cannot use this replica's database, if a step that the group lacks has changed its rows. */
  refusalAfter({ steps }: DeclaredSteps, facts: Facts): GaiosError | undefined {
    const found = [...this.#rowSteps.values()].find((each) => steps > 0 && isUnsafeAfter(each, steps));
    return found && rowStepError(found, facts);
  }

  /** The same without the steps from this index on. */
  first(count: number): GroupSteps {
    return new GroupSteps(this.#steps.slice(0, count), this.#versions.slice(0, count), this.#options);
  }

  #run(
    { raw, writes }: Open,
    { done, to, place, isNew }: { done: number; to: number; place: Place; isNew: boolean },
    facts: Facts,
  ): void {
    const features = featuresOf(1);
    const isAtEntry = place === 'entry';
    const steps = new MigrationSteps({ features, isNew, isChosen: false, isAtEntry }, this.#options);
    let rows: RowSteps | undefined;
    for (let index = done; index < to; index++) {
      const check = (summary: Summary): void => {
        const found = rows?.check(summary, index);
        if (found === undefined) return;
        // Only Gaios 0.11.0 can have run this statement on the rows of a checkpoint, and the log goes on from its result.
        if (place === 'copy' && found.createdIn === EARLIER) writes.roundIntegers();
        if (place === 'copy') this.#rowSteps.set(`${index}/${found.createdIn}`, found);
        else if (found.createdIn === EARLIER) writes.abort(rowStepError(found, facts));
      };
      try {
        rows = this.#versions[index] === 1 ? (rows ?? new RowSteps(writes)) : undefined;
        // Only at a start are the steps known to be deployed together.
        if (place !== 'start') rows?.forgetFreedNames();
        writes.step(
          (database) => steps.run(database, this.#steps[index]!, index, { isStrict: false, features }, check),
          'migration',
        );
        if (isAtEntry && index === to - 1) steps.checkKeys(writes);
      } catch (error) {
        throw toGaiosError(error, 'MACHINE_SCHEMA_FAILED', { ...facts, step: index + 1 });
      }
    }
    raw.pragma(`user_version = ${to}`);
  }
}
