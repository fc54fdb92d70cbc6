/** The read levels that take arguments, and the check of the `consistency` option. */

import { GaiosError } from '@gaios/sm-base';
import { isConsistency, LEVELS_TEXT } from '@gaios/sm-base/internal';
import type { Consistency, SessionRead } from './types.ts';

export { bounded } from '@gaios/sm-base/internal';

/**
 * Returns the consistency level of a read that must see this instance of the group, and all instances before it. Take
 * `gid` from the group's status.
 */
export const session = (gid: number, groupIdx: number, instanceId: number): SessionRead => ({
  level: 'session',
  gid,
  groupIdx,
  instanceId,
});

/** @throws GaiosError INVALID_ARGUMENT, FOREIGN_SESSION */
export const checkConsistency = (
  consistency: Consistency,
  group: { readonly groupIdx: number; readonly historyId: number },
): void => {
  if (!isConsistency(consistency)) throw wrong(consistency);
  if (typeof consistency === 'string' || consistency.level === 'bounded') return;
  const { gid, groupIdx } = consistency;
  if (groupIdx !== group.groupIdx) throw wrong(consistency);
  // A group's gid is 0 while this node does not know which incarnation of the group it runs. Accept the read then,
  // because the node checks it again before it answers.
  if (group.historyId === 0 || gid === group.historyId) return;
  throw new GaiosError('FOREIGN_SESSION', undefined, {
    facts: { groupIdx, gid: group.historyId, sessionGid: gid },
  });
};

const wrong = (consistency: unknown): GaiosError =>
  new GaiosError('INVALID_ARGUMENT', LEVELS_TEXT, { facts: { consistency } });
