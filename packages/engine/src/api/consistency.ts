/** The read levels that take arguments, and the check of the `consistency` option. */

import { GaiosError } from '@gaios/sm-base';
import type { BoundedRead, Consistency, SessionRead } from './types.ts';

/**
 * The read sees every operation that was acknowledged anywhere at least `ms` before the call. It asks the leader only
 * if no recent answer can be reused.
 */
export const bounded = (ms: number): BoundedRead => ({ level: 'bounded', ms });

/** The read sees this instance of the group, and all before it. `gid` is that of the group's status. */
export const session = (gid: number, groupIdx: number, instanceId: number): SessionRead => ({
  level: 'session',
  gid,
  groupIdx,
  instanceId,
});

const WORDS: readonly unknown[] = ['linearizable', 'lease', 'local'];

/** @throws GaiosError INVALID_ARGUMENT, FOREIGN_SESSION */
export const checkConsistency = (
  consistency: Consistency,
  group: { readonly groupIdx: number; readonly gid: number },
): void => {
  if (WORDS.includes(consistency)) return;
  if (typeof consistency !== 'object' || consistency === null) throw wrong(consistency);
  if (consistency.level === 'bounded') {
    if (!(consistency.ms >= 0)) throw wrong(consistency);
    return;
  }
  if (consistency.level !== 'session') throw wrong(consistency);
  const { gid, groupIdx, instanceId } = consistency;
  if (groupIdx !== group.groupIdx || !Number.isSafeInteger(instanceId) || instanceId < 0)
    throw wrong(consistency);
  // gid 0: this node does not know yet which incarnation of the group it is in. It checks the read again before it
  // answers.
  if (group.gid === 0 || gid === group.gid) return;
  throw new GaiosError('FOREIGN_SESSION', undefined, {
    facts: { groupIdx, gid: group.gid, sessionGid: gid },
  });
};

const wrong = (consistency: unknown): GaiosError =>
  new GaiosError(
    'INVALID_ARGUMENT',
    'consistency must be linearizable, lease, local, bounded(ms) or session(…)',
    {
      facts: { consistency },
    },
  );
