/**
 * The chained checksums of the most recent instances, for comparison with peers. They are in order; the last one is
 * that of `chosenUpTo`.
 */

import type { LearnerState } from './state.ts';

/** At least this many are kept. Within a turn or two, live replicas do not get further apart than this. */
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
  // Reading beyond the ends of an array is slow, and answers to a leader often name an instance that is being chosen.
  return at < 0 || instanceId > chosenUpTo ? undefined : checksums[at];
};
