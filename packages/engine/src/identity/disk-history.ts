/**
 * The history of a disk, by which peers recognise a disk that was rolled back to an older copy
 * (docs/internals/protocol.md, "Restored copies of a disk"). Counters of boots and commits are not enough: if the copy
 * runs for a while, its counters overtake those that a peer remembers.
 */

/** One process that has run on a disk. */
export interface Run {
  readonly boot: number;
  /**
   * The wall clock when the process started. It tells apart two processes that have the same boot number on copies of
   * one disk.
   */
  readonly startedMs: number;
  /** The number of commits that the disk had when the process started. */
  readonly commits: number;
}

/**
 * What a node remembers of a peer's disk: the last process on it that the node has heard from, and the number of
 * commits that this process last reported.
 */
export interface Sighting {
  readonly storageId: string;
  readonly boot: number;
  /** Absent if the process ran a release up to 0.6.0. */
  readonly startedMs?: number | undefined;
  readonly commits: number;
}

/** How many runs a disk remembers. A process that has made no commit leaves no run on the disk. */
export const RUNS_MAX = 16;

/**
 * Whether a disk lacks something that a peer has seen of it, which proves that the disk was rolled back. `runs` is the
 * disk's history. It ends with the present process, which has reached `commits`. A gap in the history proves nothing:
 * the missing process may have made no commit, or be too old to be remembered.
 */
export const lacks = (runs: readonly Run[], commits: number, seen: Sighting): boolean => {
  const same = runs.find(({ boot }) => boot === seen.boot);
  const next = runs.find(({ boot }) => boot > seen.boot);
  if (same === undefined && next === undefined) return true;
  const isAnother = same !== undefined && (seen.startedMs ?? same.startedMs) !== same.startedMs;
  return isAnother || (next?.commits ?? commits) < seen.commits;
};
