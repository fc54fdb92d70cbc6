/**
 * Says in one sentence whether the cluster is healthy, and if not, why. A pure function of what one node knows. The verdict
 * is that of `gaios status`. The console watches over time, so it adds the members that lag, and tells a fault from a change.
 */

import type { ForkStatus, GroupState, StallCause, StallStatus } from '@gaios/engine/internal';
import { printable } from '@gaios/sm-base';
import { nodesInWords } from '@gaios/services/internal';
import { groupBy } from '@gaios/backups/util/internal';
import { counted, groupsText } from '@gaios/sm-base/internal';
import type { NodeStatus } from '../api/node-types.ts';
import { problemsBesideReplication, problemsOf, type JudgedNode } from '../health/cluster.ts';
import { isStalledOn, isStoppedByFork, outageOf, stalledByError, type Outage } from '../health/group.ts';
import { isStuckMove, MOVE_ADVICE, MOVE_STEPS, slotProblems, type SlotsOfGroup } from '../health/slots.ts';
import type { Finding, Health, Link, Moves, NodeRow } from './data.ts';

export interface GroupHealth {
  readonly groupIdx: number;
  /** The state of this node's replica; `elsewhere`: it has none, and so knows no master. */
  readonly state: GroupState | 'elsewhere';
  readonly reason?: string | undefined;
  /** 0: none. */
  readonly master: number;
  readonly hasQuorum: boolean;
  /** The voters whose disks are full, if the group has no quorum without them. */
  readonly full?: readonly number[];
  /** Members that are up, with another disk than the bound one. */
  readonly rebuilding: readonly number[];
  /** Members that are up, and do not answer for this group. */
  readonly silent: readonly number[];
  readonly behind: readonly { readonly nodeId: number; readonly lag: number }[];
  /** Members that are joining or replaying, and make progress. That they are behind or have no vote yet is no fault. */
  readonly catchingUp?: readonly number[];
  /** The members have just changed, or one has begun to stop. A change of master and a short lag are no fault then. */
  readonly isSettling?: boolean;
  /** All voters are up, and the last master has only just left. */
  readonly isChangingMaster?: boolean;
  /** The group has just been created, all its voters are up, and they have not all started it yet. */
  readonly isNew?: boolean;
  readonly forks?: readonly ForkStatus[];
  readonly stall?: StallStatus | undefined;
  readonly stallCauses?: readonly StallCause[];
}

export interface ClusterFacts {
  readonly nodeId: number;
  readonly state: NodeStatus['state'] | 'removed';
  /** What `gaios status` would get from this node. */
  readonly status: JudgedNode;
  /** Including this one. */
  readonly nodes: readonly Pick<NodeRow, 'nodeId' | 'state'>[];
  readonly links: readonly Link[];
  readonly groups: readonly GroupHealth[];
  /** The autopilot replaces nodes. */
  readonly isManaged?: boolean;
  /** Members that have just shut down in order, or were just added. That they are not up is no fault. */
  readonly stopped?: readonly number[];
  readonly added?: readonly number[];
  /** Says that this node makes no progress in joining a group. */
  readonly stuck?: readonly string[];
  readonly moves?: Moves;
  /** What the leaders of all groups say about their slots, wherever they run. */
  readonly slotProblems?: readonly SlotsOfGroup[];
  /** This node has no `logger`. */
  readonly lacksLogger?: boolean;
}

/** The most characters of a finding in the sentence. */
const HEADLINE_MAX = 140;
/** Groups with further causes of the same kind share one finding. */
const CAUSES_MAX = 5;

const NO_LOGGER = 'A node that has no `logger` prints the error to the standard error of its process.';

const WHY_UNINFORMED = {
  closing: (nodeId: number) => `node ${nodeId} is stopping`,
  'storage-failed': (nodeId: number) => `the disk of node ${nodeId} has failed`,
  removed: (nodeId: number) => `node ${nodeId} was removed`,
};

export const healthOf = (facts: ClusterFacts): Health => {
  const { nodeId, state, groups, stuck = [] } = facts;
  // A node in one of these states hears nothing new, so what it knows of the others is worthless.
  if (state !== 'running') {
    const text = WHY_UNINFORMED[state](nodeId);
    const sentence = `${capital(text)}, so ask another node about the cluster.`;
    return { level: 'unavailable', sentence, findings: [{ text }] };
  }
  const outages = outagesOf(facts);
  const findings = [
    ...outages,
    ...forksOf(facts),
    ...stallsOf(facts, 'some'),
    ...stallsOf(facts, 'remaining'),
    ...replicaFaults(facts),
    ...stuck.map((text) => ({ text })),
    ...nodeFaults(facts),
    ...memberFaults(facts),
    ...problemsBesideReplication([facts.status]).map((text) => ({ text: printable(text) })),
    ...slotFaults(facts),
  ];
  const [first] = findings;
  if (first === undefined) {
    const change = changesInBrief(facts) || problemsOf([facts.status])[0];
    if (change !== undefined)
      return { level: 'changing', sentence: `The cluster is changing: ${change}.`, findings };
    const here = groups.filter((group) => group.state !== 'elsewhere').length;
    const served = every(groups.length, 'group', 'has', 'have');
    const sentence = `The cluster is healthy: ${every(facts.nodes.length, 'node', 'is up', 'are up')}, and ${served} a ${here < groups.length ? 'quorum' : 'master'}.`;
    return { level: 'healthy', sentence, findings };
  }
  const headline = headlineOf(first.text);
  if (outages.length > 0) return { level: 'unavailable', sentence: `${capital(headline)}.`, findings };
  return { level: 'degraded', sentence: `The cluster is degraded: ${headline}.`, findings };
};

/** A long finding has its cause in brackets, or goes on with advice. */
const headlineOf = (text: string): string => {
  if (text.length <= HEADLINE_MAX) return text;
  const [first = ''] = text.split(/ \(|\. /, 1);
  return first.length <= HEADLINE_MAX ? first : `${first.slice(0, HEADLINE_MAX)}…`;
};

/** The nodes that come or go, the groups that are being created, and the slots that move. */
const changesInBrief = ({ groups, stopped = [], added = [], moves }: ClusterFacts): string => {
  const created = groups.flatMap(({ groupIdx, isNew }) => (isNew === true ? groupIdx : []));
  const spreads = (moves?.spreads ?? []).map(
    ({ smId, groups: count }) => `machine ${smId} is being spread over ${counted(count, 'group', digits)}`,
  );
  const joining = [...new Set([...added, ...groups.flatMap(({ catchingUp = [] }) => catchingUp)])];
  const clauses = [
    ...(stopped.length === 0 ? [] : [`${nodesAre(stopped)} shut down`]),
    ...(joining.length === 0 ? [] : [`${nodesAre(joining.toSorted((a, b) => a - b))} catching up`]),
    ...(spreads.length === 0 && moves !== undefined && moves.slots.length > 0
      ? ['slots are moving']
      : spreads),
    ...(created.length === 0
      ? []
      : [`${groupsText(created)} ${created.length === 1 ? 'is' : 'are'} being created`]),
  ];
  return clauses.join(', ');
};

/** A conflict of slots has its advice in its own text. */
const slotFaults = ({ slotProblems: all = [] }: ClusterFacts): Finding[] =>
  all.slice(0, CAUSES_MAX).flatMap((group) =>
    slotProblems([group]).map((problem) => {
      const finding = { text: printable(problem), groupIdx: group.groupIdx };
      return isStuckMove(group) ? { ...finding, note: `${MOVE_ADVICE}.`, steps: MOVE_STEPS } : finding;
    }),
  );

/** A replica that is stopped, or elsewhere, knows nothing of a master. */
const outageIn = (group: GroupHealth): Outage | undefined => {
  const outage = outageOf(group, group.hasQuorum, group.master);
  const isExcused =
    group.isSettling === true ||
    group.isChangingMaster === true ||
    group.isNew === true ||
    ['elsewhere', 'stopped'].includes(group.state);
  return outage === 'leader' && isExcused ? undefined : outage;
};

/** Whether calls to the group fail on every node that this one reaches. */
export const isOut = (group: GroupHealth): boolean => outageIn(group) !== undefined;

const outagesOf = (facts: ClusterFacts): Finding[] => {
  const lacking = (what: string, some: readonly GroupHealth[], why = ''): Finding[] =>
    about(some, facts, (name) => {
      if (some.length === 1) return `${name} has no ${what}${why}`;
      return some.length === facts.groups.length
        ? `no group has a ${what}${why}`
        : `${name} have no ${what}${why}`;
    });
  const withoutQuorum = facts.groups.filter((group) => outageIn(group) === 'quorum');
  const withoutMaster = facts.groups.filter((group) => outageIn(group) === 'leader');
  return [
    ...lacking('quorum', withoutQuorum, whyNoQuorum(facts)),
    ...stallsOf(facts, 'all'),
    ...lacking('master', withoutMaster, whyNoMaster(withoutMaster, facts)),
    ...withoutRoom(facts),
  ];
};

const withoutRoom = (facts: ClusterFacts): Finding[] => {
  const some = facts.groups.filter((group) => group.full !== undefined && !isOut(group));
  const where = nodesInWords([...new Set(some.flatMap(({ full = [] }) => full))].toSorted((a, b) => a - b));
  const verb = some.length === 1 ? 'refuses' : 'refuse';
  const found = about(
    some,
    facts,
    (name) => `${name} ${verb} commands, because the disk is full on ${where}`,
  );
  const note = 'Grow the volume, or free space outside the data folder. Commands then resume by themselves.';
  return found.map((finding) => ({ ...finding, note, steps: 'docs/recovery.md, "A disk fills up"' }));
};

const whyNoQuorum = ({ nodeId, nodes, groups }: ClusterFacts): string => {
  const missing = nodes.filter(({ state }) => state !== 'up').map((node) => node.nodeId);
  if (missing.length > 0 && missing.length === nodes.length - 1)
    return `: ${nodesAre(missing)} down, or node ${nodeId} is cut off`;
  const rebuilding = [...new Set(groups.flatMap((group) => (group.hasQuorum ? [] : group.rebuilding)))];
  const causes = [
    ...(missing.length === 0 ? [] : [`${nodesAre(missing)} out of reach`]),
    ...(rebuilding.length === 0 ? [] : [`${nodesAre(rebuilding)} rebuilding`]),
  ];
  return causes.length === 0 ? '' : `: ${causes.join(', and ')}`;
};

/** What keeps this node's replica from leading, such as a machine that throws, often keeps the others, too. */
const whyNoMaster = (some: readonly GroupHealth[], { nodeId }: ClusterFacts): string => {
  const ill = some.find(({ state }) => state === 'stalled' || state === 'joining');
  if (ill === undefined) return '';
  const name = some.length === 1 ? 'it' : `group ${ill.groupIdx}`;
  return `: ${name} is ${ill.state} on node ${nodeId}${inBrackets(ill.reason)}`;
};

const inBrackets = (reason: string | undefined): string => (reason === undefined ? '' : ` (${reason})`);

/**
 * One finding for each node, whose other groups most likely differ for the same reason. If none has a majority, all nodes
 * share one. A fork that has stopped all replicas is told as an outage.
 */
const forksOf = ({ groups }: ClusterFacts): Finding[] => {
  const found = new Map<number | 'split', Finding>();
  for (const { groupIdx, forks = [], stall } of groups) {
    for (const { nodeId, cause, text } of stall?.extent === 'all' ? [] : forks) {
      const key = cause === 'split' ? cause : nodeId;
      if (!found.has(key)) found.set(key, { text, groupIdx });
    }
  }
  return [...found.values()];
};

/** One finding for each cause. `say` gets no group if the causes are too many to tell. */
const byCause = (
  groups: readonly GroupHealth[],
  causeOf: (group: GroupHealth) => string | undefined,
  say: (some: readonly GroupHealth[], example: GroupHealth | undefined) => Finding[],
): Finding[] => {
  const alike = [...groupBy(groups, causeOf).values()];
  const others = alike.slice(CAUSES_MAX).flat();
  return [...alike.slice(0, CAUSES_MAX).flatMap((some) => say(some, some[0])), ...say(others, undefined)];
};

const OTHER_CAUSES = 'for other causes, which the page of each group shows';

/** One finding for each set of stalled nodes, and each cause. */
const stallsOf = (facts: ClusterFacts, extent: StallStatus['extent']): Finding[] => {
  const stalledIn = (group: GroupHealth): readonly number[] =>
    extent === 'all' ? (group.stall?.nodeIds ?? []) : stalledByError([group]);
  const causeOf = (group: GroupHealth): StallCause | undefined =>
    group.stallCauses?.find(({ nodeId }) => stalledIn(group).includes(nodeId));
  const stalled = facts.groups.filter(
    (group) => group.stall?.extent === extent && (extent === 'all' || stalledIn(group).length > 0),
  );
  const byNodes = groupBy(stalled, (group) =>
    extent === 'all' && stalledIn(group).length > 1 ? 'all voters' : nodesInWords(stalledIn(group)),
  );
  return [...byNodes].flatMap(([where, groups]) =>
    byCause(
      groups,
      (group) => causeOf(group)?.key,
      (some, example) => {
        const are = `${some.length === 1 ? 'is' : 'are'} stalled on ${where}`;
        if (example === undefined) return about(some, facts, (name) => `${name} ${are}, ${OTHER_CAUSES}`);
        const cause = causeOf(example);
        const why = inBrackets(cause?.text);
        // The reason of a fork has its own advice.
        if (isStoppedByFork(example, facts.nodeId))
          return about(some, facts, (name) => `${name} ${are}${why}`);
        const found = about(some, facts, (name) => `${name} ${are}${why}. ${example.stall?.advice}`);
        const more = {
          ...stepsOfStall(example.groupIdx, extent, cause),
          ...(facts.lacksLogger === true && { note: NO_LOGGER }),
        };
        return found.map((finding) => ({ ...finding, ...more }));
      },
    ),
  );
};

const stepsOfStall = (
  groupIdx: number,
  extent: StallStatus['extent'],
  cause: StallCause | undefined,
): Pick<Finding, 'remedy' | 'steps'> => {
  const steps =
    extent === 'some'
      ? 'docs/recovery.md, "A node refuses new code"'
      : 'docs/recovery.md, "A group is stalled"';
  const at = cause?.instanceId ?? 0;
  const command = `gaios log dump --group ${groupIdx} --from ${at} --to ${at}`;
  return { steps, ...(at > 0 && { remedy: { purpose: 'See the entry', command } }) };
};

const isCatchingUp = ({ catchingUp = [] }: GroupHealth, nodeId: number): boolean =>
  catchingUp.includes(nodeId);

const replicaFaults = (facts: ClusterFacts): Finding[] =>
  (['stopped', 'stalled', 'joining'] as const).flatMap((state) => {
    const isExplained = (group: GroupHealth): boolean =>
      (isOut(group) && group.hasQuorum) ||
      (state === 'joining' && (group.isNew === true || isCatchingUp(group, facts.nodeId))) ||
      isStalledOn(group, facts.nodeId) ||
      isStoppedByFork(group, facts.nodeId);
    return byCause(
      facts.groups.filter((group) => group.state === state && !isExplained(group)),
      // The numbers are those of the group and its instances.
      ({ reason }) => reason?.replace(/\d+/g, ''),
      (some, example) => {
        const why = example === undefined ? `, ${OTHER_CAUSES}` : inBrackets(example.reason);
        const verb = some.length === 1 ? 'is' : 'are';
        return about(some, facts, (name) => `${name} ${verb} ${state} on node ${facts.nodeId}${why}`);
      },
    );
  });

const nodeFaults = ({
  nodes,
  links,
  groups,
  isManaged,
  stopped = [],
  added = [],
}: ClusterFacts): Finding[] => {
  const excused = [...stopped, ...added];
  const down = nodes.flatMap(({ nodeId, state }) =>
    state === 'down' && !excused.includes(nodeId) ? nodeId : [],
  );
  const cuts = links
    .filter(
      ({ between, state }) =>
        state === 'down' && !between.some((end) => down.includes(end) || excused.includes(end)),
    )
    .map(({ between: [one, other] }) => ({ text: `nodes ${one} and ${other} do not reach each other` }));
  // The finding about a lost quorum names these nodes already, and without one no membership can change.
  if (down.length === 0 || groups.some(({ hasQuorum }) => !hasQuorum)) return cuts;
  const text = `${nodesAre(down)} down`;
  if (isManaged === true) return [{ text }, ...cuts];
  // A removal changes one group after the other, so it would end halfway at a group that cannot execute the change.
  if (groups.some((group) => isOut(group) || group.stall !== undefined || group.state === 'stopped'))
    return [
      {
        text,
        note: 'Start what is down, if you can. Remove no node while a group is stalled, stopped or without a master.',
      },
      ...cuts,
    ];
  // A node must leave the groups that run elsewhere first, and `gaios status` knows how.
  const remedy = groups.some(({ state }) => state === 'elsewhere')
    ? { purpose: 'See the next step', command: 'gaios status', alsoAsks: 'every other node' }
    : { purpose: `If node ${down[0]} is gone for good`, command: `gaios member remove ${down[0]}` };
  return [{ text, remedy }, ...cuts];
};

const memberFaults = (facts: ClusterFacts): Finding[] =>
  facts.nodes.flatMap(({ nodeId }) => {
    const lagOf = ({ behind }: GroupHealth): number =>
      behind.find((each) => each.nodeId === nodeId)?.lag ?? 0;
    const silent = facts.groups.filter((group) => group.silent.includes(nodeId));
    const rebuilding = facts.groups.filter(
      (group) => group.rebuilding.includes(nodeId) && !isCatchingUp(group, nodeId),
    );
    // That a replica does not run is a finding already, and says more than its lag.
    const runs = (group: GroupHealth): boolean =>
      (nodeId !== facts.nodeId || group.state === 'running') &&
      group.stall?.extent !== 'all' &&
      group.isSettling !== true &&
      !isCatchingUp(group, nodeId) &&
      !isStalledOn(group, nodeId);
    const behind = facts.groups.filter((group) => lagOf(group) > 0 && runs(group));
    const most = behind.reduce((max, group) => Math.max(max, lagOf(group)), 0);
    const by = `${behind.length > 1 ? 'up to ' : ''}${counted(most, 'instance', digits)}`;
    return [
      ...about(silent, facts, (name) => `node ${nodeId} does not answer for ${name}`),
      ...about(
        rebuilding,
        facts,
        (name) => `node ${nodeId} has a new disk, and does not vote in ${name} yet`,
      ),
      ...about(behind, facts, (name) => `node ${nodeId} is ${by} behind in ${name}`),
    ];
  });

/** One finding for all of `some`, or none if there are none. */
const about = (
  some: readonly GroupHealth[],
  { groups }: ClusterFacts,
  say: (name: string) => string,
): Finding[] => {
  const [first] = some;
  if (first === undefined) return [];
  const { groupIdx } = first;
  if (some.length === 1) return [{ text: say(`group ${groupIdx}`), groupIdx }];
  const share = some.length === groups.length ? 'all' : `${digits(some.length)} of`;
  return [{ text: say(`${share} ${digits(groups.length)} groups`), groupIdx }];
};

const every = (count: number, noun: string, one: string, many: string): string =>
  count === 1 ? `its only ${noun} ${one}` : `all ${counted(count, noun, digits)} ${many}`;

const nodesAre = (nodeIds: readonly number[]): string =>
  `${nodesInWords(nodeIds)} ${nodeIds.length === 1 ? 'is' : 'are'}`;

const digits = (count: number): string => count.toLocaleString('en-US');
const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
