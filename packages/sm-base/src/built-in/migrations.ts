/**
 * How the node runs the steps of a `SqliteStateMachine` at their place of the log (packages/sm-sqlite/README.md, "Steps of a SqliteStateMachine").
 */

/** What the log has fixed about a machine's steps, as of the end of an instance. */
export interface DeclaredSteps {
  readonly instanceId: number;
  /** The version in force. */
  readonly version: number;
  /** The `stepsOfVersion` of the code that has put this version in force. */
  readonly versionSteps: number;
  /** How many steps the group has been known to work with. 0: no number is recorded. */
  readonly steps: number;
  /**
   * The same number, if it was recorded under cluster version 3. Before that, a plain step could change constraints, and the
   * group may have run more steps than the log has recorded.
   */
  readonly checkedSteps?: number | undefined;
}

/** For each version that steps name, a hash of their text. */
export type StepHashes = readonly (readonly [version: number, hash: string])[];

export interface Migrations {
  /** For each step, the version with which it runs. 1: it runs when the database is opened. */
  readonly versions: readonly number[];
  readonly hashes: StepHashes;
  /** Runs the missing steps of the version in force. Throws if the steps do not fit the log. */
  run(groupIdx: number, declared: DeclaredSteps): void | Promise<void>;
  /** Runs the missing steps up to this version, and rolls them back. Throws what they throw. */
  rehearse(groupIdx: number, version: number): void | Promise<void>;
}

/** The key of a machine's method `() => Migrations | undefined`. Registered, for machines of another copy of Gaios. */
export const MIGRATIONS: unique symbol = Symbol.for('gaios.migrations');

export const migrationsOf = (machine: object | undefined): Migrations | undefined =>
  machine && (machine as { [MIGRATIONS]?: () => Migrations | undefined })[MIGRATIONS]?.();

/** How many steps may run while this version is in force: all before the first one of a later version. */
export const stepsUnder = (versions: readonly number[], version: number): number => {
  const later = versions.findIndex((each) => each > version);
  return later < 0 ? versions.length : later;
};

/** How many steps there are up to the last one that names this version or an earlier one. */
export const stepsOfVersion = (versions: readonly number[], version: number): number =>
  versions.findLastIndex((each) => each > 1 && each <= version) + 1;

/** The first version beyond `inForce` for which two nodes have different steps, or Infinity. */
export const firstOtherSteps = (own: StepHashes, other: StepHashes, inForce: number): number => {
  const [ours, theirs] = [new Map(own), new Map(other)];
  const versions = [...ours.keys(), ...theirs.keys()];
  return Math.min(...versions.filter((each) => each > inForce && ours.get(each) !== theirs.get(each)));
};
