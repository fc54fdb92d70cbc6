/** What the named nodes know of their cluster, for commands that must cover all groups or say what they have missed. */

import type { NodeStatus } from 'gaios/engine';
import { distinct } from '@gaios/operations/client/internal';
import type { CliError } from '../failure.ts';
import { answersOf, askAll, errorsOf } from './ask.ts';
import type { AdminClient } from './client.ts';

export interface AnsweringNode {
  readonly client: AdminClient;
  readonly status: NodeStatus;
}

export interface Cluster {
  /** The nodes that have answered. Each is listed once, even if it was named by two addresses. */
  readonly nodes: readonly AnsweringNode[];
  /** Why the other named nodes have not answered. */
  readonly failures: readonly CliError[];
  /** All groups, in order, also those that none of these nodes runs. */
  readonly groupIdxs: readonly number[];
  /** The groups that were created, but are not bootstrapped yet. They have no data, so no command waits for them. */
  readonly awaitingBootstrap: readonly number[];
  /** The groups in which a joint change is under way. */
  readonly joint: readonly number[];
  /** The members of each group, according to the directory. */
  readonly members: ReadonlyMap<number, readonly number[]>;
}

/** @throws CliError if no node answers */
export const askCluster = async (clients: readonly AdminClient[]): Promise<Cluster> => {
  const heard = await askAll(clients, async (client) => {
    const [status, placement] = await Promise.all([client.status(), client.get('/placement')]);
    const { live, listed, unfounded, groups } = placement;
    const groupIdxs = [...live, ...status.groups.map(({ groupIdx }) => groupIdx)];
    const members = listed.map((nodeIds, at) => [live[at]!, nodeIds] as const);
    const joint = groups.flatMap(({ groupIdx, isJoint }) => (isJoint ? groupIdx : []));
    return { client, status, groupIdxs, unfounded, joint, members };
  });
  const answers = answersOf(heard);
  return {
    nodes: [...new Map(answers.map((each) => [each.status.nodeId, each])).values()],
    failures: errorsOf(heard),
    groupIdxs: distinct(answers.flatMap(({ groupIdxs }) => groupIdxs)),
    awaitingBootstrap: groupsAwaitingBootstrap(answers),
    joint: distinct(answers.flatMap(({ joint }) => joint)),
    members: new Map(answers.flatMap(({ members }) => members)),
  };
};

/** A group's own log knows of its bootstrap before the directory does. */
export const groupsAwaitingBootstrap = (
  answers: readonly { readonly status: NodeStatus; readonly unfounded?: readonly number[] }[],
): number[] => {
  const bootstrapped = new Set(
    answers.flatMap(({ status }) =>
      status.groups.flatMap(({ groupIdx, membershipVersion }) => (membershipVersion > 0 ? groupIdx : [])),
    ),
  );
  return distinct(answers.flatMap(({ unfounded = [] }) => unfounded)).filter(
    (each) => !bootstrapped.has(each),
  );
};
