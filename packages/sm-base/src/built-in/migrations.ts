/**
 * The interface through which the node runs the migration steps of a `SqliteStateMachine` at the right position in the
 * log (packages/sm-sqlite-base/README.md, "Steps of a SqliteStateMachine").
 */

/** What the log records about a machine's migration steps, as of the end of an instance. */
export interface DeclaredSteps {
  readonly instanceId: number;
  /** The version in force. */
  readonly version: number;
  /** The `stepsOfVersion` of the code that has put this version in force. */
  readonly versionSteps: number;
  /** How many steps the group is known to have run, or 0 if the log records no number. */
  readonly steps: number;
  /**
   * Like `steps`, but set only if the number was recorded under cluster version 3. Before that version, a step without
   * a version could change constraints, and the group may have run more steps than the log has recorded.
   */
  readonly checkedSteps?: number | undefined;
}

/** For each version that has migration steps, a hash of the text of those steps. */
export type StepHashes = readonly (readonly [version: number, hash: string])[];

export interface Migrations {
  /** For each step, the machine version at which it runs. 1 means that the step runs when the database is opened. */
  readonly versions: readonly number[];
  readonly hashes: StepHashes;
  /** Runs the missing steps of the version in force. Throws if the steps do not fit the log. */
  run(groupIdx: number, declared: DeclaredSteps): void | Promise<void>;
  /** Runs the missing steps up to this version, and rolls them back. Throws what they throw. */
  rehearse(groupIdx: number, version: number): void | Promise<void>;
}

/**
 * The key of a machine's method `() => Migrations | undefined`. It uses `Symbol.for`, so that it also works for
 * machines built with another copy of Gaios.
 */
export const MIGRATIONS: unique symbol = Symbol.for('gaios.migrations');

export const migrationsOf = (machine: object | undefined): Migrations | undefined =>
  machine && (machine as { [MIGRATIONS]?: () => Migrations | undefined })[MIGRATIONS]?.();

/** Returns how many steps may run while `version` is in force: all steps before the first step of a later version. */
export const stepsUnder = (versions: readonly number[], version: number): number => {
  const later = versions.findIndex((each) => each > version);
  return later < 0 ? versions.length : later;
};

/** Returns the number of steps up to and including the last step that names a version from 2 to `version`. */
export const stepsOfVersion = (versions: readonly number[], version: number): number =>
  versions.findLastIndex((each) => each > 1 && each <= version) + 1;

/** The first version beyond `inForce` for which two nodes have different steps, or Infinity. */
export const firstOtherSteps = (own: StepHashes, other: StepHashes, inForce: number): number => {
  const [ours, theirs] = [new Map(own), new Map(other)];
  const versions = [...ours.keys(), ...theirs.keys()];
  return Math.min(...versions.filter((each) => each > inForce && ours.get(each) !== theirs.get(each)));
};
