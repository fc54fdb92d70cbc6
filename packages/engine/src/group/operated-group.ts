/**
 * The read-only view of a group that the package `operations` gets. To change anything, that package uses the node's
 * calls.
 */

import type { Group } from './group.ts';

type Facts =
  | 'groupIdx'
  | 'historyId'
  | 'state'
  | 'view'
  | 'members'
  | 'leads'
  | 'isStopped'
  | 'isRemoved'
  | 'refusal'
  | 'clusterVersion'
  | 'requireClusterVersion';

type Progress = 'executedUpTo' | 'executedOfNext' | 'availableUpTo' | 'checksum' | 'nowMs';

export interface OperatedGroup extends Readonly<Pick<Group, Facts>> {
  readonly bootstrap: Pick<Group['bootstrap'], 'life' | 'kind'>;
  readonly machines: Pick<Group['machines'], 'get'>;
  readonly executor: Readonly<Pick<Group['executor'], Progress | 'isStalled' | 'lacksLog'>>;
  readonly quorum: Pick<Group['quorum'], 'waitsFor'>;
  readonly leadership: Pick<Group['leadership'], 'isKnown'>;
  readonly master: Pick<Group['master'], 'isUsed'>;
  readonly membership: Pick<
    Group['membership'],
    'steps' | 'own' | 'askHowFar' | 'answerOf' | 'told' | 'awaitsAddition' | 'without'
  >;
  readonly disk: Pick<Group['disk'], 'lines' | 'isRoutine'>;
  readonly audit: { readonly forks: Pick<Group['audit']['forks'], 'status'> };
  readonly logRepair: Pick<Group['logRepair'], 'read'>;
}
