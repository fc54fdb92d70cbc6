/** Decides from the answers to a node's own questions whether a repair has ended its cluster (identity/fencing.ts). Pure. */

import { boundStorage, votersOf, type Configuration } from '@gaios/core';
import { supersedes } from '@gaios/engine/internal';
import type { Identity } from '@gaios/sm-base';
import type { Answer, MemberInfo } from './process-info.ts';

export interface Survey {
  readonly own: MemberInfo;
  readonly group0: Configuration;
  readonly answers: readonly Answer[];
  /** The peers that are up. */
  readonly peers?: readonly Identity[];
  /** Where the node has met a successor before. */
  readonly known?: string | undefined;
  /** The clusters that `copiesIn` has named before. */
  readonly copyIds?: ReadonlySet<number>;
}

/** The disks that run in this node's cluster. */
const runningDisks = ({ own, answers, peers = [] }: Survey): Set<string> => {
  const members = answers.flatMap(({ member }) => (member?.clusterId === own.clusterId ? member : []));
  return new Set([own, ...peers, ...members].map(({ storageId }) => storageId));
};

/** The ids of the clusters that were repaired from copies, as for staging. One of their disks also runs in this cluster. */
export const copiesIn = (survey: Survey): number[] => {
  const running = runningDisks(survey);
  return survey.answers.flatMap(({ member }) =>
    member && supersedes(member, survey.own) && running.has(member.storageId) ? member.clusterId : [],
  );
};

/** The address of a node that has repaired this cluster. A copy does not count, and nothing counts while all voters are up. */
export const successorOf = (survey: Survey): string | undefined => {
  const { own, group0, answers, known, copyIds } = survey;
  const running = runningDisks(survey);
  const areVotersUp = votersOf(group0).every((nodeId) => running.has(boundStorage(group0, nodeId)));
  if (areVotersUp || copiesIn(survey).length > 0) return undefined;
  const isSuccessor = ({ member }: Answer): boolean =>
    member !== undefined && supersedes(member, own) && copyIds?.has(member.clusterId) !== true;
  return known ?? answers.find(isSuccessor)?.address;
};
