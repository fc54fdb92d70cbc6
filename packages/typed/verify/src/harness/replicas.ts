/** Looks at the replicas of a typed machine in a run. */

import { replicaOf, type MachineReplica } from '@gaios/machine';
import type { World } from '@gaios/testkit-base/internal';

/** The first machine of each living member of a group. */
export const replicasIn = ({ living, roster }: World, groupIdx: number): MachineReplica[] =>
  living
    .filter(({ nodeId }) => roster.isMember(nodeId, groupIdx))
    .flatMap(({ checkpoints }) => replicaOf(checkpoints.witnesses.get(groupIdx)?.[0]) ?? []);
