/**
 * Keeps the chained checksums of the most recent instances, for comparison with peers. The list is in order of
 * instance, and ends with the checksum at `chosenUpTo`.
 */

import type { LearnerState } from './state.ts';

/** At least this many checksums are kept. Live replicas do not drift further apart than this within a turn or two. */
const CHECKSUMS_KEPT = 1024;

/** Records `checksum`. Call it each time that `chosenUpTo` has advanced by one instance. */
export const noteChecksum = ({ checksums, checksum }: LearnerState): void => {
  if (checksums.length >= 2 * CHECKSUMS_KEPT) checksums.splice(0, CHECKSUMS_KEPT);
  checksums.push(checksum);
};

/**
 * The checksum at `instanceId`; undefined if the instance is not chosen here yet, or its checksum is no longer kept.
 */
export const checksumAt = (
  { checksums, chosenUpTo }: LearnerState,
  instanceId: number,
): number | undefined => {
  const at = checksums.length - 1 - (chosenUpTo - instanceId);
  // Check the bounds first, since reading outside an array is slow. The case is common: answers to a leader often name
  // an instance that the leader has not concluded yet.
  return at < 0 || instanceId > chosenUpTo ? undefined : checksums[at];
};
