/**
 * The plan of a change: its steps, the quorums before, during and after it, which nodes are live and how far they are
 * behind, and which failures the group could not survive. Users can look at a plan, and the changer follows it.
 */

import { GaiosError } from '@gaios/sm-base';
import type { Configuration, Member } from '@gaios/core';
import { readyAmong, report, reportForVote, type GroupFacts, type NodeReport } from './facts.ts';
import { everybody, voterIds, type Sides, type Target } from './members.ts';
import { targetOf, type MembershipOperation } from './operations.ts';
import { isMet, sidesOf, type SideQuorum } from './quorums.ts';
import { stepsTo, takingBack, type Step, type StepKind } from './steps.ts';

/** One of the configurations that the group passes through during a change. */
export interface Stage {
  /** The step that leads to this configuration, or `now`. */
  readonly after: 'now' | StepKind;
  readonly sides: readonly SideQuorum[];
  /**
   * The voters that count: live, bound and caught up. New voters are included, since the step waits until they are
   * ready.
   */
  readonly counted: readonly number[];
  /** Whether the counted voters are a quorum. */
  readonly holds: boolean;
  /** The voters that the quorum cannot do without: the failure of any one of them would break it. */
  readonly critical: readonly number[];
}

export interface Plan {
  readonly fromVersion: number;
  readonly target: Target;
  readonly steps: readonly Step[];
  /** The present configuration, then one for each step that changes it. */
  readonly stages: readonly Stage[];
  /** All present members. */
  readonly nodes: readonly NodeReport[];
  /** The reasons to refuse the change unless it is forced; empty: it can be done. */
  readonly refusals: readonly GaiosError[];
}

/** @throws GaiosError if the operation is invalid, whatever the state of the nodes */
export const planMembership = (
  configuration: Configuration,
  operation: MembershipOperation,
  facts: GroupFacts,
): Plan => {
  const target = targetOf(configuration, operation);
  const steps =
    operation.kind === 'takeBack' ? takingBack(target) : stepsTo(configuration, target, facts.leader);
  const stages = stagesOf(configuration, steps, facts);
  const nodes = everybody(configuration).map((member) =>
    steps.some(({ ready }) => ready.includes(member.nodeId))
      ? reportForVote(member, facts, configuration)
      : report(member, facts, configuration.formerDisks),
  );
  const refusals = [...promotionRefusal(operation, nodes, steps), ...quorumRefusals(stages, steps)];
  return { fromVersion: configuration.version, target, steps, stages, nodes, refusals };
};

const stagesOf = (configuration: Configuration, steps: readonly Step[], facts: GroupFacts): Stage[] => {
  const good = readyAmong(everybody(configuration), facts);
  const stages = [stageOf('now', configuration, good)];
  for (const step of steps) {
    if (step.kind === 'handOver') continue;
    for (const nodeId of step.ready) good.add(nodeId);
    stages.push(stageOf(step.kind, step, good));
  }
  return stages;
};

const stageOf = (after: Stage['after'], at: Sides, good: ReadonlySet<number>): Stage => {
  const sides = sidesOf(at);
  const voters = new Set(sides.flatMap((side) => side.voters));
  const counted = [...voters].filter((nodeId) => good.has(nodeId)).toSorted((a, b) => a - b);
  const holds = isMet(sides, new Set(counted));
  const breaks = (failed: number): boolean =>
    !isMet(sides, new Set(counted.filter((nodeId) => nodeId !== failed)));
  return { after, sides, counted, holds, critical: holds ? counted.filter(breaks) : [] };
};

/**
 * Refuses a `promote` whose learner is not ready, because whoever asks for a promotion claims that the learner is
 * ready. All other operations wait for their nodes instead.
 */
const promotionRefusal = (
  operation: MembershipOperation,
  nodes: readonly NodeReport[],
  steps: readonly Step[],
): GaiosError[] => {
  if (operation.kind !== 'promote' || steps.length === 0) return [];
  const node = nodes.find(({ nodeId }) => nodeId === operation.nodeId);
  if (node === undefined || node.missing.length === 0) return [];
  return [new GaiosError('LEARNER_BEHIND', undefined, { facts: { ...node } })];
};

/**
 * Returns a refusal for each stage that would lack a live quorum. Without a quorum now, nothing can be changed. Without
 * a quorum later, nothing could be changed back.
 */
const quorumRefusals = (stages: readonly Stage[], steps: readonly Step[]): GaiosError[] =>
  (steps.length === 0 ? [] : stages)
    .filter(({ holds }) => !holds)
    .map(({ after, sides, counted }) => {
      const detail = `no live and caught-up quorum ${after === 'now' ? 'now' : `after ${after}`}`;
      return new GaiosError('QUORUM_AT_RISK', detail, { facts: { after, sides, counted } });
    });

/** What a step waits for: future voters that are not ready, and quorums that would not be live. */
export interface Unmet {
  readonly nodes: readonly NodeReport[];
  readonly sides: readonly SideQuorum[];
}

/**
 * Returns what a step still waits for, or undefined if it can be taken now. Even a forced step waits until each new
 * voter has a usable bound disk. Otherwise that node's vote might be needed for the very change that binds its disk.
 */
export const unmetOf = (
  configuration: Configuration,
  step: Step,
  facts: GroupFacts,
  force = false,
): Unmet | undefined => {
  const members = everybody(configuration);
  const ready = members.filter(({ nodeId }) => step.ready.includes(nodeId));
  const reported = (member: Member): NodeReport => reportForVote(member, facts, configuration);
  if (force) {
    const nodes = ready.filter((member) => !couldVote(member, facts)).map(reported);
    return nodes.length === 0 ? undefined : { nodes, sides: [] };
  }
  const nodes = ready.map(reported).filter(({ missing }) => missing.length > 0);
  const good = readyAmong(members, facts);
  const sides = sidesOf(step).filter((side) => !isMet([side], good));
  return nodes.length === 0 && sides.length === 0 ? undefined : { nodes, sides };
};

/**
 * Whether the member has a bound disk that could vote. That is not the case if the node answers with another disk,
 * since the bound disk may then be lost.
 */
const couldVote = (member: Member, facts: GroupFacts): boolean => {
  const { answers, bound } = report(member, facts);
  return member.storageId !== '' && (bound || !answers);
};

/** Whether a quorum of this configuration has executed the change that led to it, on bound disks. */
export const isExecutedByQuorum = (configuration: Configuration, facts: GroupFacts): boolean =>
  isMet(sidesOf(configuration), executedAt(configuration, facts));

export const executedAt = (configuration: Configuration, { nodes }: GroupFacts): Set<number> => {
  const { members, version } = configuration;
  const has = (nodeId: number, storageId: string): boolean => {
    const known = nodes.get(nodeId);
    // Count a node only if it answers with its bound disk. Otherwise whatever the bound disk had executed is gone.
    return known !== undefined && known.storageId === storageId && known.executedUpTo >= version;
  };
  const voters = new Set(voterIds(members));
  return new Set(
    members
      .filter(({ nodeId, storageId }) => voters.has(nodeId) && has(nodeId, storageId))
      .map(({ nodeId }) => nodeId),
  );
};
