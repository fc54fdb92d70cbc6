/**
 * `/placement`: what `gaios rebalance` and `gaios drain` need of a node (docs/membership.md). Each action names the state
 * to reach, so it may be repeated.
 */

import { awaitsBootstrap } from '@gaios/config-sm/internal';
import { GaiosError } from '@gaios/sm-base';
import { NODE_ID_MAX, type TargetMember } from '@gaios/engine/internal';
import type { NodeEvents } from '../../api/node-types.ts';
import { failure } from '../answer.ts';
import { invalid, requiredInteger, type Fields } from '../body.ts';
import { get, optionsOf, post, requiredGroup, timeoutOf } from '../source.ts';

export const placementRoutes = {
  '/placement': get((source, query, { placement }) => {
    if (query.size > 0) return failure(400, 'unknown parameter');
    const { nodeId, zone, groups: running } = source.status();
    const groups = running.map(({ groupIdx, kind, leader, master }) => {
      const { gid, version, members, outgoing } = source.showMembership(groupIdx);
      const [voters, learners] = [idsOf(members, 'voter'), idsOf(members, 'learner')];
      const [isJoint, usesMaster] = [outgoing !== undefined, master !== undefined];
      return { groupIdx, kind, gid, version, voters, learners, isJoint, leader, usesMaster };
    });
    const entries = source.showGroups().filter(({ state }) => state === 'live');
    const live = entries.map(({ groupIdx }) => groupIdx);
    // For each live group, its members according to the directory.
    const listed = entries.map(({ members }) => members.map((member) => member.nodeId));
    // The live groups that have not reported their bootstrap to the directory.
    const unfounded = entries.filter(awaitsBootstrap).map(({ groupIdx }) => groupIdx);
    // This node's `masterPriority` in each live group.
    const priorities = live.map((groupIdx) => placement.priorityOf(nodeId, groupIdx));
    const { kinds } = placement;
    return { code: 200, body: { nodeId, zone, kinds, live, listed, priorities, unfounded, groups } };
  }),

  /**
   * Bootstraps the directory of groups. Without one, every node runs every initial group, whether it is a member or not.
   */
  '/placement/directory': post('a request to bootstrap the directory', ['timeoutMs'], async (call) => {
    await call.placement.bootstrapDirectory(optionsOf(call));
    return {};
  }),

  /** Gives a group these voters and learners, with the addresses that they have in group 0. */
  '/placement/members': post(
    'a placement',
    ['group', 'voters', 'learners', 'timeoutMs'],
    async ({ source, placement, fields, signal, progress }) => {
      const groupIdx = requiredGroup(fields);
      const options = { ...timeoutOf(fields), signal };
      // This node may not have heard yet of one that was just added.
      await source.readBarrier(0, options);
      const nodes = source.showMembership(0).members;
      const membersOf = (name: string, role: TargetMember['role']): TargetMember[] =>
        nodeIdsOf(fields, name).map((nodeId) => {
          const address = nodes.find((node) => node.nodeId === nodeId)?.address;
          if (address !== undefined) return { nodeId, address, role };
          const facts = { groupIdx, nodeId };
          throw new GaiosError('UNKNOWN_MEMBER', `node ${nodeId} is not a member of group 0`, { facts });
        });
      const target = [...membersOf('voters', 'voter'), ...membersOf('learners', 'learner')];
      // A node that was added while the plan was carried out must not be removed by it.
      for (const { nodeId, address, role } of groupIdx === 0 ? nodes : [])
        if (target.every((member) => member.nodeId !== nodeId)) target.push({ nodeId, address, role });
      const follow = (event: NodeEvents['membershipProgress'][0]): void => {
        if (event.groupIdx === groupIdx) progress(event);
      };
      source.on('membershipProgress', follow);
      try {
        await placement.move(groupIdx, target, options);
        return { groupIdx };
      } finally {
        source.off('membershipProgress', follow);
      }
    },
  ),

  /**
   * If this node leads the group, it hands it to `nodeId`, or keeps it against `balanceMasters` if it is that node.
   * Returns the leader as far as this node knows.
   */
  '/placement/master': post(
    'a placement',
    ['group', 'nodeId', 'timeoutMs'],
    async ({ source, placement, fields, signal }) => {
      const groupIdx = requiredGroup(fields);
      const nodeId = requiredInteger(fields, 'nodeId', 1, NODE_ID_MAX);
      const options = { ...timeoutOf(fields), signal };
      const leader = placement.leaderOf(groupIdx);
      if (leader !== source.nodeId) return { groupIdx, leader };
      if (nodeId === leader) placement.keepMaster(groupIdx);
      else await source.transferMaster(groupIdx, nodeId, options);
      return { groupIdx, leader: nodeId };
    },
  ),
};

const idsOf = (members: readonly TargetMember[], wanted: TargetMember['role']): number[] =>
  members.flatMap(({ nodeId, role }) => (role === wanted ? nodeId : [])).toSorted((a, b) => a - b);

const nodeIdsOf = (fields: Fields, name: string): number[] => {
  const list = fields[name];
  if (!Array.isArray(list)) throw invalid(`${name} is not a list of node ids`);
  return list.map((nodeId: unknown) => requiredInteger({ nodeId }, 'nodeId', 1, NODE_ID_MAX));
};
