/** Small clusters as the policy sees them, and what its steps do to them. */

import type { Facts, GroupFacts, NodeFacts } from '../../src/autopilot/facts.ts';
import type { Step } from '../../src/autopilot/policy.ts';

export const nodeOf = (nodeId: number, given: Partial<NodeFacts> = {}): NodeFacts => ({
  nodeId,
  address: `host-${nodeId}:7100`,
  zone: undefined,
  kinds: undefined,
  state: 'up',
  phase: 'serving',
  isBound: true,
  isSteady: true,
  isReliable: false,
  isEverywhere: false,
  isFull: false,
  unfit: [],
  sharedStalls: [],
  isListed: false,
  hasAnnouncedKinds: true,
  ...given,
});

export const groupOf = (groupIdx: number, voters: number[], given: Partial<GroupFacts> = {}): GroupFacts => ({
  groupIdx,
  kind: '',
  leader: 0,
  voters,
  learners: [],
  outgoing: [],
  isChanging: false,
  isSmall: true,
  hasOldAddress: false,
  isStalled: false,
  machines: '',
  returning: [],
  mayReadmit: false,
  ...given,
});

export const isReached = (node: NodeFacts | undefined): boolean =>
  node?.state === 'up' || node?.state === 'stopping';

/** Group 0 gets all other nodes as learners. Each group with a quorum is led by its first voter that is up, or its last. */
export const factsOf = (nodes: readonly NodeFacts[], groups: readonly GroupFacts[], leaderAt = 0): Facts => ({
  replicas: 3,
  isPaused: false,
  joining: [],
  recentIds: [],
  nodes,
  groups: groups.map((group) => {
    const up = group.voters.filter((id) => isReached(nodes.find(({ nodeId }) => nodeId === id)));
    const others = nodes.flatMap(({ nodeId }) => (group.voters.includes(nodeId) ? [] : nodeId));
    return {
      ...group,
      leader: up.length * 2 > group.voters.length ? up.at(leaderAt)! : 0,
      learners: group.groupIdx === 0 ? others : group.learners,
    };
  }),
});

export const idsIn = ({ members }: Step, wanted: string): number[] =>
  members.flatMap(({ nodeId, role }) => (role === wanted ? nodeId : []));

export const applied = ({ nodes, groups }: Facts, steps: readonly Step[]): Facts => {
  const stepOf = (groupIdx: number) => steps.find((step) => step.groupIdx === groupIdx);
  return factsOf(
    nodes.filter((node) => stepOf(0)?.members.some(({ nodeId }) => nodeId === node.nodeId) ?? true),
    groups.map((group) => {
      const step = stepOf(group.groupIdx);
      return step ? { ...group, voters: idsIn(step, 'voter'), learners: idsIn(step, 'learner') } : group;
    }),
  );
};

export const show = ({ nodes, groups }: Facts): string =>
  [
    ...nodes.map(
      ({ nodeId, state, phase, isBound, isSteady, zone = '' }) =>
        `${nodeId}${zone} ${state} ${phase}${isBound ? '' : ' unbound'}${isSteady ? ' steady' : ''}`,
    ),
    ...groups.map(
      ({ voters, learners, outgoing, isSmall, isChanging }) =>
        `${isSmall ? 'small' : 'large'} [${voters.join()}] [${learners.join()}]${isChanging ? ` after [${outgoing.join()}]` : ''}`,
    ),
  ].join('; ');
