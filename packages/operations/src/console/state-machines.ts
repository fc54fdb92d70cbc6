/** The `StateMachine` classes of a cluster, over all groups and nodes. The console and the `gaios` command show them. */

import type { GroupStatus } from '@gaios/services/internal';
import { distinct, groupBy, grouped } from '@gaios/backups/util/internal';
import type { StateMachineSummary } from './data.ts';

interface Replica {
  readonly nodeId: number;
  readonly absentLearners: readonly number[];
  readonly group: Pick<GroupStatus, 'groupIdx' | 'members' | 'stateMachines' | 'versions'>;
}

interface SeenNode {
  readonly nodeId: number;
  readonly absentLearners?: readonly number[];
  readonly groups: readonly Replica['group'][];
}

/** In the order of their ids. The groups in which a class has the same standing share an entry. */
export const summarizeStateMachines = (nodes: readonly SeenNode[]): StateMachineSummary[] => {
  const replicas = nodes.flatMap(({ nodeId, groups, absentLearners = [] }) =>
    groups.map((group) => ({ nodeId, group, absentLearners })),
  );
  const standings = [...groupBy(replicas, ({ group }) => group.groupIdx)]
    .toSorted(([a], [b]) => a - b)
    .flatMap(([groupIdx, all]) => {
      const smIds = all.flatMap(({ group }) => (group.stateMachines ?? []).map(({ smId }) => smId));
      return distinct(smIds).map((smId) => ({ groupIdx, standing: standingOf(smId, all) }));
    });
  return grouped(standings, ({ standing }) => JSON.stringify(standing))
    .map((some) => ({ ...some[0].standing, groups: some.map(({ groupIdx }) => groupIdx) }))
    .toSorted((a, b) => a.smId - b.smId);
};

/** One machine in one group. During a deployment the nodes may know it by different names, and the newest code names it. */
const standingOf = (smId: number, replicas: readonly Replica[]): Omit<StateMachineSummary, 'groups'> => {
  const known = replicas
    .map(({ nodeId, group }) => ({
      nodeId,
      name: group.stateMachines?.find((each) => each.smId === smId)?.name,
      ...(group.versions?.find((each) => each.smId === smId) ?? { inForce: 1, own: 1, heldBack: undefined }),
    }))
    .toSorted((a, b) => b.own - a.own);
  const name = known.find((each) => each.name !== undefined)?.name;
  const version = Math.max(...known.map(({ inForce }) => inForce));
  const to = Math.max(...known.map(({ own }) => own));
  const standing = { smId, ...(name !== undefined && { name }), version };
  if (to <= version) return standing;
  const members = distinct(replicas.flatMap(({ group }) => group.members.map(({ nodeId }) => nodeId)));
  const waitsFor = members.filter((id) => known.some(({ nodeId, own }) => nodeId === id && own < to));
  const unheard = members.filter(
    (id) => !replicas.some(({ nodeId, absentLearners }) => nodeId === id || absentLearners.includes(id)),
  );
  const [heldBack] = known.flatMap(({ nodeId, heldBack: failed = 0 }) =>
    failed > version ? { version: failed, nodeId } : [],
  );
  return { ...standing, upgrade: { to, waitsFor, unheard, ...(heldBack && { heldBack }) } };
};
