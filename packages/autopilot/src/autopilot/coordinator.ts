/**
 * The part of the leader of group 0: it gathers the facts, follows the plan a few steps at a time, and gives each node its
 * orders. Nothing of its progress is stored, so the next leader simply plans anew.
 */

import { toTarget, type DirectoryCommand, type GroupEntry } from '@gaios/config-sm';
import type { Member } from '@gaios/core';
import type { AutopilotContext } from '@gaios/engine/internal';
import { InvariantViolation, isSameAddress } from '@gaios/sm-base';
import { vacatedAddress } from '@gaios/sm-base/internal';
import { haveSameIds, roundMs, sentence, validMs } from './context.ts';
import { Cluster, type Facts, type GroupFacts } from './facts.ts';
import { whyHeld } from './permits.ts';
import { idsOf } from './led-groups.ts';
import { plan, type Plan, type Step } from './policy.ts';
import type { Roster } from './roster.ts';
import type { AutopilotMessageOf, GroupReport } from './messages.ts';

export type Orders = AutopilotMessageOf<'Orders'>;

/** How many groups are changed at a time, and how many of them may need a large copy. */
const AT_ONCE = 32;
const LARGE_AT_ONCE = 4;
/** How many steps and problems the status names. */
const SHOWN_MAX = 5;

type Reports = ReadonlyMap<number, GroupReport & { readonly leader: number }>;

export class Coordinator {
  readonly #context: AutopilotContext;
  readonly #roster: Roster;
  /** The steps that are left. */
  #plan: Plan = { steps: [], waitsFor: [] };
  /** What the plan was made from, as JSON, and when. */
  #planned = { nodes: '', groups: '', atMs: -Infinity };
  /** The steps that were under way at the last round, as JSON. */
  #logged: ReadonlySet<string> = new Set();
  /** For each new node, by its id: the incarnation of each group that there was when this leader first saw the node. */
  readonly #earlier = new Map<number, ReadonlyMap<number, number>>();
  #isWriting = false;

  constructor(context: AutopilotContext, roster: Roster) {
    this.#context = context;
    this.#roster = roster;
  }

  /** Returns the message for each node that is up. */
  round(members: readonly Member[], joining: readonly string[], nowMs: number): Map<number, Orders> {
    const { machine, calls } = this.#context.directory;
    if (machine.get(0) === undefined) {
      // Replicas can move only if there is a directory.
      this.#write(() => calls.bootstrap(this.#allowance));
      return new Map();
    }
    const reports = this.#reports(members, nowMs);
    const facts = this.#facts(members, joining, reports);
    const cluster = new Cluster(facts);
    const groups = new Map(facts.groups.map((group) => [group.groupIdx, group]));
    this.#update(cluster, groups, reports, nowMs);
    this.#relayMembers(cluster, reports);
    const steps = this.#underWay(members, cluster);
    const problems = steps.flatMap(({ groupIdx }) => {
      const problem = reports.get(groupIdx)?.problem ?? '';
      return problem === ''
        ? []
        : `the change of group ${groupIdx} has failed, and is tried again: ${problem}`;
    });
    const status = {
      steps: steps
        .slice(0, SHOWN_MAX)
        .map(({ groupIdx, reason }) => ({ groupIdx, reason: sentence(reason) })),
      stepsLeft: new Set(
        [...this.#plan.steps, ...facts.groups.filter(isJoint)].map(({ groupIdx }) => groupIdx),
      ).size,
      waitsFor: [...this.#plan.waitsFor, ...problems].slice(0, SHOWN_MAX).map(sentence),
    };
    const messages = new Map<number, Orders>();
    for (const node of facts.nodes) {
      const { nodeId, state, phase } = node;
      if (phase === undefined || (state !== 'up' && state !== 'stopping')) continue;
      const orders = steps
        .filter(({ groupIdx }) => groups.get(groupIdx)?.leader === nodeId)
        .map(({ groupIdx, from, members: target }) => ({ groupIdx, from, members: target }));
      messages.set(nodeId, {
        kind: 'Orders',
        orders,
        phase,
        heldFor: whyHeld(cluster, node) ?? '',
        samples: cluster.samplesOf(node),
        ...status,
      });
    }
    return messages;
  }

  /** Of two nodes that both report a group, the one with the newer configuration counts. */
  #reports(members: readonly Member[], nowMs: number): Reports {
    const sinceMs = nowMs - validMs(this.#context.node.options.tuning);
    const reports = new Map<number, GroupReport & { leader: number }>();
    for (const { nodeId } of members)
      for (const report of this.#roster.presenceOf(nodeId, sinceMs)?.groups ?? [])
        if (report.version > (reports.get(report.groupIdx)?.version ?? 0))
          reports.set(report.groupIdx, { leader: nodeId, ...report });
    return reports;
  }

  #facts(members: readonly Member[], joining: readonly string[], reports: Reports): Facts {
    const { node, directory, space, peers, stalls } = this.#context;
    const entries = directory.machine.entries.filter(
      ({ groupIdx, state }) => state === 'live' && !directory.awaitsBootstrap(groupIdx),
    );
    const listed = new Set(entries.slice(1).flatMap((entry) => entry.members.map(({ nodeId }) => nodeId)));
    const nodes = members.map((member) => ({
      kinds: directory.machine.announced(member.nodeId)?.kinds,
      hasAnnouncedKinds: directory.machine.announced(member.nodeId) !== undefined,
      isFull: space.isFull(member.nodeId),
      sharedStalls: stalls.sharedBy(member.nodeId),
      isListed: listed.has(member.nodeId),
      laterGroups: this.#laterGroups(member, entries),
      ...this.#roster.factsOf(member),
    }));
    const hasMoved = members.some(({ address }, at) => !isSameAddress(address, nodes[at]?.address));
    const groups = entries.map(({ groupIdx, kind, members: onRecord }): GroupFacts => {
      const report = reports.get(groupIdx);
      return {
        groupIdx,
        kind,
        leader: report?.leader ?? 0,
        voters: report?.voters ?? idsOf(onRecord, 'voter'),
        learners: report?.learners ?? idsOf(onRecord, 'learner'),
        outgoing: report?.outgoing ?? [],
        isChanging: report?.isChanging ?? false,
        isSmall: report?.isSmall ?? false,
        isStalled: report?.isStalled ?? false,
        machines: report?.machines ?? '',
        returning: report?.returning ?? [],
        mayReadmit: report?.mayReadmit ?? false,
        hasOldAddress: groupIdx === 0 ? hasMoved : (report?.hasOldAddress ?? false),
      };
    });
    const { isPaused } = directory.machine.autopilot;
    return {
      replicas: node.options.replicas,
      isPaused,
      nodes,
      groups,
      joining,
      recentIds: peers.liveness.nodeIds,
    };
  }

  #laterGroups({ nodeId }: Member, entries: readonly GroupEntry[]): number[] | undefined {
    if (this.#roster.lastPresenceOf(nodeId)?.phase !== 'new') return void this.#earlier.delete(nodeId);
    const incarnations =
      this.#earlier.get(nodeId) ?? new Map(entries.map(({ groupIdx, life }) => [groupIdx, life]));
    this.#earlier.set(nodeId, incarnations);
    return entries.flatMap(({ groupIdx, life }) =>
      life > (incarnations.get(groupIdx) ?? 0) ? groupIdx : [],
    );
  }

  /** Planning many groups takes a while, so while only the groups change, it is done once a round at most. */
  #update(cluster: Cluster, groups: ReadonlyMap<number, GroupFacts>, reports: Reports, nowMs: number): void {
    const { facts } = cluster;
    const open = this.#plan.steps.filter((step) => isOpen(cluster, step, groups.get(step.groupIdx)));
    const now = {
      nodes: JSON.stringify([facts.isPaused, facts.joining, facts.nodes]),
      groups: JSON.stringify(facts.groups),
      atMs: nowMs,
    };
    const isDue =
      open.length === 0 || nowMs >= this.#planned.atMs + roundMs(this.#context.node.options.tuning);
    const isStale = now.nodes !== this.#planned.nodes || (isDue && now.groups !== this.#planned.groups);
    const { steps, waitsFor } = isStale ? this.#checkedPlan(facts) : { ...this.#plan, steps: open };
    if (isStale) this.#planned = now;
    // A step that fails must not keep the others waiting.
    const hasFailed = ({ groupIdx }: Step): number => Number((reports.get(groupIdx)?.problem ?? '') !== '');
    this.#plan = { steps: steps.toSorted((a, b) => hasFailed(a) - hasFailed(b)), waitsFor };
  }

  /** A broken rule stops the autopilot, and not the groups. */
  #checkedPlan(facts: Facts): Plan {
    try {
      return plan(facts);
    } catch (error) {
      if (!(error instanceof InvariantViolation)) throw error;
      this.#context.node.telemetry.log('error', 'the autopilot has made an invalid plan', { error });
      return { steps: [], waitsFor: [`the autopilot has a bug, and changes nothing: ${error.message}`] };
    }
  }

  /** Tells the directory the members of the groups whose leaders cannot, because group 0 is stalled on their nodes. */
  #relayMembers(cluster: Cluster, reports: Reports): void {
    const { machine, group0 } = this.#context.directory;
    const commands: DirectoryCommand[] = [];
    for (const { groupIdx, leader, gid, version, voters, learners, isChanging } of reports.values()) {
      if (groupIdx === 0 || isChanging || cluster.node(leader)?.unfit.includes(0) !== true) continue;
      const entry = machine.get(groupIdx);
      if (entry?.state !== 'live' || gid === 0 || (entry.gid || gid) !== gid || version <= entry.version)
        continue;
      const members = [...voters, ...learners].map((nodeId) => ({
        nodeId,
        address: cluster.node(nodeId)?.address ?? vacatedAddress(nodeId),
        role: voters.includes(nodeId) ? ('voter' as const) : ('learner' as const),
      }));
      commands.push({ op: 'update', groupIdx, gid, version, members: toTarget(members) });
    }
    if (commands.length > 0 && group0.mayPropose)
      this.#write(() => Promise.all(commands.map((command) => group0.propose(command, this.#allowance))));
  }

  #underWay(members: readonly Member[], cluster: Cluster): Step[] {
    const isRecorded = this.#recordForgotten(
      members,
      cluster,
      this.#plan.steps.find(({ groupIdx }) => groupIdx === 0),
    );
    let large = 0;
    const steps = this.#plan.steps
      .filter(({ groupIdx, isLargeCopy }) =>
        groupIdx === 0 ? isRecorded : !isLargeCopy || ++large <= LARGE_AT_ONCE,
      )
      .slice(0, AT_ONCE);
    const texts = steps.map(({ groupIdx, reason }) => `${groupIdx} ${reason}`);
    for (const [at, { groupIdx, reason }] of steps.entries())
      if (!this.#logged.has(texts[at]!))
        this.#context.node.telemetry.log('info', 'the autopilot changes a group', { groupIdx, reason });
    this.#logged = new Set(texts);
    return steps;
  }

  /**
   * A disk that the cluster removes by itself is noted first, since its node may come back as a new one, and a node that an
   * operator has removed may not. Returns whether the directory is up to date for the step of group 0.
   */
  #recordForgotten(members: readonly Member[], cluster: Cluster, step: Step | undefined): boolean {
    const { forgotten } = this.#context.directory.machine.autopilot;
    const commands = members.flatMap(({ nodeId, storageId }): DirectoryCommand[] => {
      const leaves = step?.members.every((member) => member.nodeId !== nodeId) === true;
      const isForgotten = forgotten.includes(storageId) ? cluster.stateOf(nodeId) !== 'up' : leaves;
      const isRight = storageId === '' || forgotten.includes(storageId) === isForgotten;
      return isRight ? [] : [{ op: 'forget', storageId, isForgotten }];
    });
    if (commands.length === 0 || cluster.facts.groups[0]?.isStalled === true) return true;
    const { group0 } = this.#context.directory;
    this.#write(() => Promise.all(commands.map((command) => group0.propose(command, this.#allowance))));
    return false;
  }

  /** One write to the directory at a time. The next round repeats one that has failed. */
  #write(write: () => Promise<unknown>): void {
    if (this.#isWriting) return;
    this.#isWriting = true;
    const ended = (): void => void (this.#isWriting = false);
    write().then(ended, ended);
  }

  get #allowance(): { readonly timeoutMs: number } {
    return { timeoutMs: this.#context.node.options.tuning.timeoutMs };
  }
}

const isJoint = ({ outgoing }: GroupFacts): boolean => outgoing.length > 0;

/** Whether the group still has the voters from which the step was planned, and not yet what the step asks for. */
const isOpen = (cluster: Cluster, { from, members }: Step, group: GroupFacts | undefined): boolean => {
  if (group === undefined || !haveSameIds(group.voters, from)) return false;
  const hasMembers =
    haveSameIds(group.voters, idsOf(members, 'voter')) &&
    haveSameIds(group.learners, idsOf(members, 'learner'));
  return (
    !hasMembers || group.hasOldAddress || group.returning.some((id) => cluster.awaitsReadmission(id, group))
  );
};
