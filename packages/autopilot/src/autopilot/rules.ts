/** The rules that every step of the policy keeps. Pure. */

import { InvariantViolation } from '@gaios/sm-base';
import { membersOf, runsKind, type Cluster, type GroupFacts } from './facts.ts';
import type { Order } from './messages.ts';

/** @throws InvariantViolation */
export const assertRules = (cluster: Cluster, group: GroupFacts, step: Order): void => {
  const assert = (holds: boolean, rule: string): void => {
    if (!holds) throw new InvariantViolation(rule, { group, step });
  };
  const { nodes, groups } = cluster.facts;
  const voters = step.members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));
  const promoted = nodes.filter(({ nodeId }) => voters.includes(nodeId) && !group.voters.includes(nodeId));
  const demoted = nodes.filter(({ nodeId }) => group.voters.includes(nodeId) && !voters.includes(nodeId));
  const removed = nodes.filter(
    ({ nodeId }) => membersOf(group).includes(nodeId) && step.members.every((each) => each.nodeId !== nodeId),
  );

  assert(voters.length >= group.voters.length, 'no group gets fewer voters');
  assert(
    group.leader !== 0 && !group.isChanging,
    'only a group with a leader and without a change under way is changed',
  );
  assert(
    promoted.every((node) => cluster.canTake(node, group)),
    'a vote goes only to a node that is up, and not unfit',
  );
  if (!group.isStalled && demoted.some(({ state }) => state === 'up' || state === 'down'))
    assert(
      cluster.areAllVotersUp && promoted.every(({ isSteady, isReliable }) => isSteady || isReliable),
      'votes move for balance only while all voters are up, and only to nodes that have been up for a while',
    );
  for (const node of removed) {
    const { nodeId, state, isEverywhere } = node;
    const isFree = (other: GroupFacts): boolean => other.leader !== 0 && !membersOf(other).includes(nodeId);
    assert(
      state === 'lost' || !isEverywhere || !runsKind(node, group),
      'a node that asks for every group keeps them',
    );
    assert(
      group.groupIdx !== 0 || (state === 'lost' && groups.slice(1).every(isFree)),
      'a node leaves group 0 only when it is lost, and all other groups have reported that they do not have it',
    );
  }
};
