/**
 * The history of a disk, by which a rolled-back copy is recognised (docs/internals/protocol.md, "Restored copies of a
 * disk"). Counters alone do not suffice: a copy that runs for a while passes every number that a peer remembers.
 */

/** One process that has run on a disk. */
export interface Run {
  readonly boot: number;
  /** The wall clock at its start. It tells two processes apart that have counted the same boot on copies of one disk. */
  readonly startedMs: number;
  /** The commits that it found on the disk. */
  readonly commits: number;
}

/** What a node remembers of a peer's disk: the last process that it has heard, and that process's last commits. */
export interface Sighting {
  readonly storageId: string;
  readonly boot: number;
  /** Absent if the process ran a release up to 0.6.0. */
  readonly startedMs?: number | undefined;
  readonly commits: number;
}

/** How many runs a disk remembers. A process that has made no commit leaves none. */
export const RUNS_MAX = 16;

/**
 * Whether a disk lacks something that was seen of it. `runs` end with the present process, which has `commits`. A run
 * that is missing proves nothing: it may have made no commit, or be too old to be remembered.
 */
export const lacks = (runs: readonly Run[], commits: number, seen: Sighting): boolean => {
  const same = runs.find(({ boot }) => boot === seen.boot);
  const next = runs.find(({ boot }) => boot > seen.boot);
  if (same === undefined && next === undefined) return true;
  const isAnother = same !== undefined && (seen.startedMs ?? same.startedMs) !== same.startedMs;
  return isAnother || (next?.commits ?? commits) < seen.commits;
};
