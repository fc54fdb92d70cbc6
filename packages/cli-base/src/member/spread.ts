/** Sends a change of members, or its plan, to nodes that can make it, in every group that it concerns. */

import type { MembershipOperation } from 'gaios/engine';
import { askAllGroups, type Ask, type Failed } from '../admin/all-groups.ts';
import { ableFirst, askFirst } from '../admin/ask.ts';
import type { AdminClient } from '../admin/client.ts';
import { askCluster, type Cluster } from '../admin/cluster.ts';

/** Without `group`, a group that no named node runs has failed. */
export const askMembers = async <A extends { readonly groups: readonly { readonly groupIdx: number }[] }>(
  clients: readonly AdminClient[],
  operation: MembershipOperation | { readonly kind: 'leave' },
  group: number | undefined,
  ask: Ask<A>,
): Promise<A> => {
  if (group !== undefined || operation.kind === 'leave')
    return askFirst(ableFirst(clients, group), (client) => ask(client, group));
  // A node that has not answered a moment ago would only delay the command.
  const answering = clients.filter(({ knownStatus }) => knownStatus !== undefined);
  const cluster = await askCluster(answering.length > 0 ? answering : clients);
  const concerned = cluster.groupIdxs.filter(
    (each) => !cluster.awaitingBootstrap.includes(each) && concerns(operation, each, cluster),
  );
  // A node refuses a change that concerns none of its groups.
  const involved = clients.filter(({ knownStatus }) =>
    (knownStatus?.groups ?? []).some(({ groupIdx }) => concerned.includes(groupIdx)),
  );
  const asked = involved.length > 0 ? involved : clients;
  const { answer, groups, unreached } = await askAllGroups(asked, cluster, concerned, ask);
  const all = [...groups, ...unreached.map((groupIdx) => notNamed(groupIdx, cluster))];
  return { ...answer, groups: all.toSorted((a, b) => a.groupIdx - b.groupIdx) };
};

const concerns = (operation: MembershipOperation, group: number, cluster: Cluster): boolean => {
  const { kind } = operation;
  if (kind === 'addMember' || kind === 'addLearner' || kind === 'changeMembership') return true;
  if (cluster.joint.includes(group)) return true;
  if (kind === 'takeBack') return false;
  return membersOf(group, cluster).includes(kind === 'changeMember' ? operation.from : operation.nodeId);
};

/** The directory hears of a change late, so the group's own replicas count, too. */
const membersOf = (group: number, { members, nodes }: Cluster): number[] => [
  ...(members.get(group) ?? []),
  ...nodes.flatMap(({ status }) =>
    (status.groups.find(({ groupIdx }) => groupIdx === group)?.members ?? []).map(({ nodeId }) => nodeId),
  ),
];

const notNamed = (groupIdx: number, { members }: Cluster): Failed => {
  const nodeIds = members.get(groupIdx) ?? [];
  const message = `no node that has answered runs this group: add one of the nodes ${nodeIds.join(', ')} to --admin`;
  return { groupIdx, error: { code: 'NOT_A_MEMBER', message, facts: { groupIdx, nodeIds } } };
};
