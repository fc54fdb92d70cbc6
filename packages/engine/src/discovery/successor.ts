/** Decides from the answers to a node's own questions whether a repair has ended its cluster (identity/fencing.ts). Pure. */

import { boundStorage, votersOf, type Configuration } from '@gaios/core';
import type { Identity } from '@gaios/sm-base';
import { supersedes } from '../identity/fencing.ts';
import type { Answer, MemberInfo } from './process-info.ts';

export interface Survey {
  readonly own: MemberInfo;
  readonly group0: Configuration;
  readonly answers: readonly Answer[];
  /** The peers that are up. */
  readonly peers?: readonly Identity[];
  /** Where the node has met a successor before. */
  readonly known?: string | undefined;
}

/**
 * The address of a node that has repaired this cluster. A repair of copies, as for staging, does not count. It shows if all
 * voters are up, or if a repaired disk also runs in this cluster.
 */
export const successorOf = ({ own, group0, answers, peers = [], known }: Survey): string | undefined => {
  const repaired = answers.filter(({ member }) => member !== undefined && supersedes(member, own));
  const members = answers.flatMap(({ member }) => (member?.clusterId === own.clusterId ? member : []));
  const running = new Set([own, ...peers, ...members].map(({ storageId }) => storageId));
  const areVotersUp = votersOf(group0).every((nodeId) => running.has(boundStorage(group0, nodeId)));
  const isCopy = repaired.some(({ member }) => running.has(member!.storageId));
  return areVotersUp || isCopy ? undefined : (known ?? repaired[0]?.address);
};
