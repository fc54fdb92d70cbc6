/** `/master`: shows the masters of the groups, hands groups over, drops them, and distributes them evenly. */

import { GaiosError } from '@gaios/sm-base';
import { eachAtOnce } from '@gaios/backups/internal';
import { NODE_ID_MAX } from '@gaios/engine/internal';
import { requiredInteger } from '../body.ts';
import { movesToBalance, type Move } from './balance.ts';
import { get, optionsOf, post, queriedGroups, requiredGroup, timeoutOf } from '../source.ts';

/** Transfers that run together share their messages and syncs. More of them would lengthen the pause of each group. */
const TRANSFERS_AT_ONCE = 16;

export const masterRoutes = {
  '/master': get((source, query) => {
    const wanted = new Set(queriedGroups(source, query));
    const groups = source
      .status()
      .groups.filter(({ groupIdx }) => wanted.has(groupIdx))
      .map(({ groupIdx, leader, gid, holdsLease, master }) => ({
        groupIdx,
        gid,
        leader,
        holdsLease,
        master,
      }));
    return { code: 200, body: { nodeId: source.nodeId, groups } };
  }),

  '/master/transfer': post('a transfer', ['group', 'nodeId', 'timeoutMs'], async (call) => {
    const groupIdx = requiredGroup(call.fields);
    const nodeId = requiredInteger(call.fields, 'nodeId', 1, NODE_ID_MAX);
    await call.source.transferMaster(groupIdx, nodeId, optionsOf(call));
    return { groupIdx, ...call.source.getMasterWithVersion(groupIdx) };
  }),

  /**
   * In the API, dropping a group at another node than the master keeps that node from standing for election. A user of
   * the admin port means the master.
   */
  '/master/drop': post('a drop', ['group'], ({ source, fields }) => {
    const groupIdx = requiredGroup(fields);
    const { node } = source.getMasterWithVersion(groupIdx);
    if (node !== source.nodeId) {
      throw new GaiosError('NOT_MASTER', undefined, { facts: { groupIdx, leader: node } });
    }
    source.dropMaster(groupIdx);
    return { groupIdx };
  }),

  /**
   * This node hands over the groups for which another voter has a higher priority, and those that it leads beyond its
   * share.
   */
  '/master/balance': post(
    'balancing',
    ['timeoutMs'],
    async ({ source, placement, fields, signal, progress }) => {
      const options = { ...timeoutOf(fields), signal };
      const moved: Move[] = [];
      const failed: (Move & { readonly error: unknown })[] = [];
      const moves = movesToBalance(
        source.status(),
        (...whose) => placement.priorityOf(...whose),
        (groupIdx) => placement.preferredLeaderOf(groupIdx),
      );
      await eachAtOnce(moves, TRANSFERS_AT_ONCE, async (move) => {
        try {
          await source.transferMaster(move.groupIdx, move.to, options);
          moved.push(move);
          progress({ kind: 'transferred', ...move });
        } catch (error) {
          if (signal.aborted || isOver(error)) throw error;
          failed.push({ ...move, error });
        }
      });
      const leads = source.status().groups.filter(({ leader }) => leader === source.nodeId).length;
      return {
        nodeId: source.nodeId,
        leads,
        moved: moved.toSorted(byGroup),
        failed: failed.toSorted(byGroup),
      };
    },
  ),
};

const byGroup = (a: Move, b: Move): number => a.groupIdx - b.groupIdx;

const isOver = (error: unknown): boolean =>
  error instanceof GaiosError && ['CLOSED', 'MASTER_NOT_USED'].includes(error.code);
