/** What the named nodes know of their cluster, for commands that must cover all groups or say what they have missed. */

import type { NodeStatus } from 'gaios';
import { distinct } from '@gaios/operations/internal';
import type { CliError } from '../failure.ts';
import { answersOf, askAll, errorsOf } from './ask.ts';
import type { AdminClient } from './client.ts';

export interface AnsweringNode {
  readonly client: AdminClient;
  readonly status: NodeStatus;
}

export interface Cluster {
  /** Each once, even if it was named by two addresses. */
  readonly nodes: readonly AnsweringNode[];
  /** Why the other named nodes have not answered. */
  readonly failures: readonly CliError[];
  /** All groups, in order, also those that none of these nodes runs. */
  readonly groupIdxs: readonly number[];
}

/** @throws CliError if no node answers */
export const askCluster = async (clients: readonly AdminClient[]): Promise<Cluster> => {
  const heard = await askAll(clients, async (client) => {
    const [status, { live }] = await Promise.all([
      client.status(),
      client.get('/placement', { also: [404] }),
    ]);
    return { client, status, groupIdxs: [...(live ?? []), ...status.groups.map(({ groupIdx }) => groupIdx)] };
  });
  const answers = answersOf(heard);
  return {
    nodes: [...new Map(answers.map((each) => [each.status.nodeId, each])).values()],
    failures: errorsOf(heard),
    groupIdxs: distinct(answers.flatMap(({ groupIdxs }) => groupIdxs)),
  };
};
