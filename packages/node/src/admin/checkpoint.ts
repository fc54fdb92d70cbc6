/** `/checkpoint`: lets all replicas of a group make a checkpoint at the same instance. */

import { integerField, invalid, onlyFields } from './body.ts';
import { GROUP_MAX } from '../api/limits.ts';
import { timeoutOf, type Action } from './source.ts';

export const createCheckpoint: Action = async ({ source, fields, signal }) => {
  onlyFields(fields, ['group', 'timeoutMs'], 'a checkpoint');
  const groupIdx = integerField(fields, 'group', 0, GROUP_MAX);
  if (groupIdx === undefined) throw invalid('group is missing');
  return { groupIdx, ...(await source.checkpoint(groupIdx, { ...timeoutOf(fields), signal })) };
};
