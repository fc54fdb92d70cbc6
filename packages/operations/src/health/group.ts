/** What one node's view of a group means. `gaios status` and the console both judge by this, each in its own words. */

import type { GroupStatus } from '@gaios/services/internal';

type View = { readonly [K in 'stall' | 'forks']?: GroupStatus[K] | undefined };

export type Outage = 'quorum' | 'stall' | 'leader';

export const runs = ({ state }: { readonly state: string }): boolean =>
  state === 'running' || state === 'draining';

/** Why calls to the group fail. Only the first cause counts: without a quorum, for example, no leader can be elected. */
export const outageOf = ({ stall }: View, hasQuorum: boolean, leader: number): Outage | undefined => {
  if (!hasQuorum) return 'quorum';
  if (stall?.extent === 'all') return 'stall';
  return leader === 0 ? 'leader' : undefined;
};

/** By an error, or by a fork. */
export const isStalledOn = ({ stall }: View, nodeId: number): boolean =>
  stall?.nodeIds.includes(nodeId) === true;

export const isStoppedByFork = ({ forks = [] }: View, nodeId: number): boolean =>
  forks.some((fork) => fork.nodeId === nodeId && fork.reaction !== 'serves');

/** The stalled nodes in these views of one group, without those that a fork has stopped. */
export const stalledByError = (views: readonly View[]): number[] =>
  views
    .flatMap(({ stall }) => stall?.nodeIds ?? [])
    .filter((nodeId) => !views.some((view) => isStoppedByFork(view, nodeId)));
