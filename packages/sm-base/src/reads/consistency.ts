/** The levels of reads, which the engine and handles share. */

/**
 * What a read sees. All levels but `lease` work on every node, unless it was removed from the group.
 * - `linearizable` (default): every operation that was acknowledged anywhere before the call.
 * - `lease`: the same without a round trip, as long as the clocks keep `tuning.maxClockDriftPpm` and never stand still. Only a
 *   leader that holds a lease answers. Other nodes reject with NO_LEASE.
 * - `bounded(ms)`: every operation that was acknowledged anywhere at least `ms` before the call.
 * - `session(gid, groupIdx, instanceId)`: at least everything up to that instance.
 * - `local`: what this node has executed, however old that is.
 */
export type Consistency = 'linearizable' | 'lease' | 'local' | BoundedRead | SessionRead;

export interface BoundedRead {
  readonly level: 'bounded';
  readonly ms: number;
}

export interface SessionRead {
  readonly level: 'session';
  /**
   * The `gid` from the group's status. If the group under this index has another gid, the read fails with
   * FOREIGN_SESSION.
   */
  readonly gid: number;
  readonly groupIdx: number;
  /** The highest `instanceId` that the session has received from a read or a proposal. */
  readonly instanceId: number;
}

/**
 * The read sees every operation that was acknowledged anywhere at least `ms` before the call. It asks the leader only
 * if no recent answer can be reused.
 */
export const bounded = (ms: number): BoundedRead => ({ level: 'bounded', ms });

export const LEVELS_TEXT = 'consistency must be linearizable, lease, local, bounded(ms) or session(…)';

export const isConsistency = (value: unknown): value is Consistency => {
  if (typeof value === 'string') return ['linearizable', 'lease', 'local'].includes(value);
  const read = value as BoundedRead | SessionRead | null | undefined;
  if (read?.level === 'bounded') return read.ms >= 0;
  return read?.level === 'session' && Number.isSafeInteger(read.instanceId) && read.instanceId >= 0;
};
