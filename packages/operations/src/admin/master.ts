/** `/master`: shows the masters of the groups, hands groups over, drops them, and distributes them evenly. */

import { GaiosError } from '@gaios/sm-base';
import { NODE_ID_MAX } from '@gaios/engine/internal';
import { onlyFields, requiredInteger } from './body.ts';
import { movesToBalance, type Move } from './balance.ts';
import { queriedGroups, requiredGroup, timeoutOf, type Action, type Query } from './source.ts';

export const showMasters: Query = (source, query) => {
  const wanted = new Set(queriedGroups(source, query));
  const groups = source
    .status()
    .groups.filter(({ groupIdx }) => wanted.has(groupIdx))
    .map(({ groupIdx, leader, gid, holdsLease, master }) => ({ groupIdx, gid, leader, holdsLease, master }));
  return { code: 200, body: { nodeId: source.nodeId, groups } };
};

export const transferMaster: Action = async ({ source, fields, signal }) => {
  onlyFields(fields, ['group', 'nodeId', 'timeoutMs'], 'a transfer');
  const groupIdx = requiredGroup(fields);
  const nodeId = requiredInteger(fields, 'nodeId', 1, NODE_ID_MAX);
  await source.transferMaster(groupIdx, nodeId, { ...timeoutOf(fields), signal });
  return { groupIdx, ...source.getMasterWithVersion(groupIdx) };
};

/**
 * In the API, dropping a group at another node than the master keeps that node from standing for election. A user of
 * the admin port means the master.
 */
export const dropMaster: Action = ({ source, fields }) => {
  onlyFields(fields, ['group'], 'a drop');
  const groupIdx = requiredGroup(fields);
  const { node } = source.getMasterWithVersion(groupIdx);
  if (node !== source.nodeId) {
    throw new GaiosError('NOT_MASTER', undefined, { facts: { groupIdx, leader: node } });
  }
  source.dropMaster(groupIdx);
  return { groupIdx };
};

/**
 * This node hands over the groups that it leads beyond its share, one after the other. It only counts groups. The
 * option `balanceMasters` also considers priorities.
 */
export const balanceMasters: Action = async ({ source, fields, signal, progress }) => {
  onlyFields(fields, ['timeoutMs'], 'balancing');
  const options = { ...timeoutOf(fields), signal };
  const moved: Move[] = [];
  const failed: (Move & { readonly error: unknown })[] = [];
  for (const move of movesToBalance(source.status())) {
    try {
      await source.transferMaster(move.groupIdx, move.to, options);
      moved.push(move);
      progress({ kind: 'transferred', ...move });
    } catch (error) {
      if (signal.aborted || isOver(error)) throw error;
      failed.push({ ...move, error });
    }
  }
  const leads = source.status().groups.filter(({ leader }) => leader === source.nodeId).length;
  return { nodeId: source.nodeId, leads, moved, failed };
};

const isOver = (error: unknown): boolean =>
  error instanceof GaiosError && ['CLOSED', 'MASTER_NOT_USED'].includes(error.code);
