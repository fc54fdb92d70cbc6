/**
 * What is currently known about the nodes of a group: which nodes answer, with which disk, and how far their logs go.
 * The runtime collects these facts, and plans and duties are computed from them. Facts may be out of date, so they only
 * decide whether a change makes sense now. Safety depends on the log, and on how much of the log a disk holds before it
 * is bound (M9).
 */

import type { Configuration, Member } from '@gaios/core';

export interface NodeFacts {
  /** The disk with which the node answers. */
  readonly storageId: string;
  /** The node is up, and has answered within the interval at which facts are requested. */
  readonly answers: boolean;
  /** Every instance up to this one is chosen, and the node knows its value. */
  readonly chosenUpTo: number;
  /** The last instance that the node has executed. The log up to there is therefore on its disk. */
  readonly executedUpTo: number;
}

export interface GroupFacts {
  /** The node that leads the group, or 0 if none is known. */
  readonly leader: number;
  /** The highest `chosenUpTo` that any node has reported. */
  readonly chosenUpTo: number;
  /** The facts of each node by its id, including this node. A node of which nothing is known has no entry. */
  readonly nodes: ReadonlyMap<number, NodeFacts>;
  /**
   * The newest configuration that any node has reported. A removed node needs this, since the log no longer reaches it.
   */
  readonly configuration?: Configuration;
}

/**
 * A node counts as caught up if it lacks at most this many instances. The limit is not 0, because a busy group always
 * has some instances in flight. This many instances fit into one or two messages, so a voter that lacks them delays a
 * commit by no more than a round trip.
 */
export const CAUGHT_UP_LAG_INSTANCES = 256;

/**
 * What a node lacks to count as a voter. `answer`: it does not answer. `disk`: its disk is not bound yet. `newDisk`:
 * its disk has lost its binding, and this change does not readmit it. `log`: it has not caught up.
 */
export type Missing = 'answer' | 'disk' | 'newDisk' | 'log';

export interface NodeReport {
  readonly nodeId: number;
  readonly answers: boolean;
  /** Whether the node answers with the disk that the configuration binds to it. */
  readonly bound: boolean;
  /** How many instances the node lacks, or has yet to execute before it may vote; Infinity: nothing is known of it. */
  readonly behind: number;
  readonly missing: readonly Missing[];
}

export const report = (
  { nodeId, storageId }: Member,
  { nodes, chosenUpTo }: GroupFacts,
  formerDisks: readonly string[] = [],
): NodeReport => {
  const facts = nodes.get(nodeId);
  if (facts === undefined)
    return { nodeId, answers: false, bound: false, behind: Infinity, missing: ['answer'] };
  const bound = facts.storageId === storageId && storageId !== '';
  const behind = Math.max(0, chosenUpTo - facts.chosenUpTo);
  const missing: Missing[] = [];
  if (!facts.answers) missing.push('answer');
  if (!bound) missing.push(formerDisks.includes(facts.storageId) ? 'newDisk' : 'disk');
  if (behind > CAUGHT_UP_LAG_INSTANCES) missing.push('log');
  return { nodeId, answers: facts.answers, bound, behind, missing };
};

/**
 * Like `report`, for a member that is about to become a voter. Such a member must also have executed the present
 * configuration, and so its own addition (M4). Having the log is not enough, since even a short log may follow a large
 * state that takes long to load.
 */
export const reportForVote = (
  member: Member,
  facts: GroupFacts,
  { version, formerDisks }: Configuration,
): NodeReport => {
  const known = report(member, facts, formerDisks);
  const { executedUpTo = version } = facts.nodes.get(member.nodeId) ?? {};
  if (executedUpTo >= version) return known;
  const behind = Math.max(known.behind, version - executedUpTo);
  return { ...known, behind, missing: [...new Set([...known.missing, 'log' as const])] };
};

/** The members that would count as voters now: they answer with the bound disk, and have caught up. */
export const readyAmong = (members: readonly Member[], facts: GroupFacts): Set<number> =>
  new Set(members.filter((member) => report(member, facts).missing.length === 0).map(({ nodeId }) => nodeId));
