/** Gathers what the console shows (docs/operating.md) from the parts of a running node. It changes nothing. */

import { quorumSystem, type Member } from '@gaios/core';
import { printable, RESERVED_SM_ID } from '@gaios/sm-base';
import { GRACE_MS, waitUntil, type OperatedGroup, type OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices } from '@gaios/services/internal';
import { shortRanges } from '@gaios/sm-base/internal';
import type { NodeEvents, NodeStatus } from '../api/node-types.ts';
import type { JudgedGroup } from '../health/cluster.ts';
import { runs } from '../health/group.ts';
import { autopilotLines } from '../health/members.ts';
import { summarizeBackups } from './backups.ts';
import type {
  Condition,
  Entry,
  GivenUpRow,
  Grid,
  GroupDetail,
  MemberRow,
  NodeRow,
  Overview,
} from './data.ts';
import { machineNameOf, newestEntries } from './entries.ts';
import { RecentEvents } from './events.ts';
import { healthOf, isOut, type GroupHealth } from './health.ts';
import { machineRow, summarizeMachines, type SeenGroup } from './machines.ts';
import type { MoveReports } from './move-reports.ts';
import { linksOf, nodeStateOf, type Reaches } from './reach.ts';
import { groupCommands } from './group-commands.ts';
import { summarizeReleases } from './releases.ts';
import { Returns } from './returns.ts';
import { isRoutineStep } from './routine.ts';
import { summarizeStateMachines } from './state-machines.ts';
import { ROUND_GROUPS_MAX, Survey } from './survey.ts';

/** An overview looks at every group. It lets the node work after this many, or heartbeats would be late. */
const SLICE_GROUPS = 250;
/** All pages share an overview for this many times as long as it took to make, within these bounds. */
const SHARED = { factor: 20, minMs: 400, maxMs: 4_000 };
const GIVEN_UP_MAX = 20;
/** How long an overview waits for answers of peers on which its verdict depends. */
const ANSWER_MS = 250;
/** How many election timeouts a node that has come up has for connecting to all others, and a group for a change of master. */
const SETTLE_TIMEOUTS = 3;

export type OwnStatus = Pick<NodeStatus, 'state' | 'version' | 'notices' | 'backups' | 'releases'>;

export class NodeConsole {
  readonly #runtime: OperatedRuntime<MachineServices>;
  readonly #own: () => OwnStatus;
  readonly #nodeId: number;
  readonly #survey: Survey;
  readonly #events: RecentEvents;
  readonly #returns: Returns;
  readonly #moves: MoveReports;
  /** When the directory listed each new group, until the group has been seen to run on all its members. */
  readonly #createdMs = new Map<number, number>();
  /** The last change that `#isSettling` has seen in each group, and when it first saw it. */
  readonly #changes = new WeakMap<OperatedGroup, { readonly change: string; readonly atMs: number }>();
  /** When each group has last lost its leader. */
  readonly #leaderLostMs = new WeakMap<OperatedGroup, number>();
  #shared: Promise<Overview> | undefined;
  #sharedUntilMs = Infinity;

  constructor(runtime: OperatedRuntime<MachineServices>, own: () => OwnStatus, moves: MoveReports) {
    this.#runtime = runtime;
    this.#moves = moves;
    this.#own = own;
    this.#nodeId = runtime.options.nodeId;
    this.#survey = new Survey(this.#nodeId, (groupIdx) => this.#arriving(runtime.groups.at(groupIdx)));
    this.#events = new RecentEvents(runtime.ports.clock, (groupIdx, smId) =>
      smId < RESERVED_SM_ID ? machineNameOf(runtime.groups.at(groupIdx)?.machines.get(smId)) : undefined,
    );
    this.#returns = new Returns(this.#nodeId, () => runtime.ports.clock.monotonicMs());
    this.#returns.connected(runtime.groups.all);
    runtime.telemetry.onLogged = (name, event, isRoutine) => {
      this.#events.add(name, event, isRoutine);
      if (name === 'leaderChange') this.#leaderChanged(event as NodeEvents['leaderChange'][0]);
      else if (name === 'groupChange') this.#groupChanged(event as NodeEvents['groupChange'][0]);
      else if (name === 'peerUp')
        this.#returns.peerUp((event as NodeEvents['peerUp'][0]).peer.nodeId, runtime.groups.all);
    };
  }

  overview(): Promise<Overview> {
    const { ports, groups } = this.#runtime;
    const startMs = ports.clock.monotonicMs();
    this.#survey.advance(groups.all, startMs);
    if (this.#shared !== undefined && startMs < this.#sharedUntilMs) return this.#shared;
    this.#sharedUntilMs = Infinity;
    this.#shared = this.#hearPeers().then(() => {
      const beginMs = ports.clock.monotonicMs();
      return this.#overview().finally(() => {
        const endMs = ports.clock.monotonicMs();
        const { factor, minMs, maxMs } = SHARED;
        this.#sharedUntilMs = endMs + Math.min(maxMs, Math.max(minMs, factor * (endMs - beginMs)));
      });
    });
    return this.#shared;
  }

  /** @throws GaiosError UNKNOWN_GROUP */
  group(groupIdx: number): GroupDetail {
    const group = this.#runtime.calls.group(groupIdx);
    this.#survey.watch(group);
    const { state, reason } = group.state;
    const { minChosen, chosenUpTo } = group.view;
    const { checkpoints } = this.#runtime.checkpoints.status(groupIdx);
    const causes = this.#runtime.stalls.causes(group);
    const members = group.members.map((member) => {
      const stall = causes.find(({ nodeId }) => nodeId === member.nodeId)?.text;
      const isDiskFull = this.#runtime.space.isFull(member.nodeId);
      return { ...this.#memberRow(group, member), stall: stall && printable(stall), isDiskFull };
    });
    const stored = checkpoints?.notOfferedBy.length === 0 ? checkpoints.stored.toReversed() : undefined;
    return {
      groupIdx,
      kind: printable(group.bootstrap.kind),
      state,
      reason: reason && printable(reason),
      master: masterOf(group),
      minChosen,
      chosenUpTo,
      members,
      membershipSteps: [...group.membership.steps.values(), ...group.disk.lines].filter(
        (line) => !isRoutineStep(line),
      ),
      checkpoints: stored,
      ...groupCommands(this.#nodeId, this.#healthOf(group, this.#reaches()), {
        members,
        usesMaster: group.master.isUsed,
        makesCheckpoints: stored !== undefined,
      }),
    };
  }

  /** @throws GaiosError UNKNOWN_GROUP, STORAGE_DAMAGED */
  entries(groupIdx: number, withValues: boolean): Promise<Entry[]> {
    return newestEntries(this.#runtime.calls.group(groupIdx), withValues);
  }

  #leaderChanged({ groupIdx, leader }: NodeEvents['leaderChange'][0]): void {
    const { groups, ports } = this.#runtime;
    const group = leader === 0 ? groups.at(groupIdx) : undefined;
    if (group !== undefined) this.#leaderLostMs.set(group, ports.clock.monotonicMs());
  }

  /** While group 0 replays its log, the directory lists old groups as if they were new. */
  #groupChanged({ groupIdx, state, life, version }: NodeEvents['groupChange'][0]): void {
    const { groups, ports } = this.#runtime;
    if (state !== 'live') this.#createdMs.delete(groupIdx);
    else if (life > 0 && version === 0 && groups.at(0)?.state.state === 'running')
      this.#createdMs.set(groupIdx, ports.clock.monotonicMs());
  }

  /** Waits briefly for the peers' reports of moves, and for the answers of members that have come back. */
  #hearPeers(): Promise<void> {
    const { ports, liveness } = this.#runtime;
    // With more groups, the survey takes several rounds, for which no overview should wait.
    const groups = this.#runtime.groups.all.length <= ROUND_GROUPS_MAX ? this.#runtime.groups.all : [];
    const awaitsReturn = (group: OperatedGroup): boolean =>
      group.members.some(
        ({ nodeId }) =>
          (nodeId === this.#nodeId || liveness.isUp(nodeId)) && this.#returns.isUnheard(group, nodeId),
      );
    this.#moves.ask();
    return waitUntil(ports.clock, () => !this.#moves.isAsking && !groups.some(awaitsReturn), ANSWER_MS);
  }

  async #overview(): Promise<Overview> {
    const { options, ports } = this.#runtime;
    const { all } = this.#runtime.groups;
    const { state, version, notices, backups, releases } = this.#own();
    const here: GroupHealth[] = [];
    const seen: (SeenGroup & JudgedGroup)[] = [];
    const reaches = this.#reaches();
    for (let at = 0; at < all.length; at += SLICE_GROUPS) {
      await new Promise<void>((resolve) => ports.clock.defer(resolve));
      for (const group of all.slice(at, at + SLICE_GROUPS)) {
        here.push(this.#healthOf(group, reaches));
        seen.push(this.#seen(group));
      }
    }
    const nodeId = this.#nodeId;
    const { autopilot, absentLearners, absences, stuckJoins, groups, space } = this.#runtime;
    const nodes = this.#nodes(here, reaches).filter((node) => !absentLearners.includes(node.nodeId));
    const down = nodes.filter((node) => node.state !== 'up').map((node) => node.nodeId);
    const links = linksOf(
      nodes.map((node) => node.nodeId),
      reaches,
    );
    const isAdded = (id: number): boolean =>
      absences.lastedMs(id) < GRACE_MS &&
      groups.at(0)?.members.some((each) => each.nodeId === id && isNew(each)) === true;
    const { moves, slotProblems } = this.#moves.ofCluster();
    return {
      nodeId,
      moves,
      clusterName: printable(options.clusterName),
      version,
      health: healthOf({
        nodeId,
        state: state === 'running' && groups.at(0)?.isRemoved === true ? 'removed' : state,
        status: {
          nodeId,
          state,
          peers: ports.transport.peers(),
          groups: seen,
          absentLearners,
          fullPeers: space.fullPeers,
          ...(space.status && { disk: space.status }),
          ...(backups && { backups }),
        },
        nodes,
        links: links.filter(({ between }) => between.every((id) => this.#isSettled(id))),
        stopped: down.filter((id) => absences.transitionOf(id) === 'stopped'),
        added: down.filter(isAdded),
        stuck: stuckJoins.lines.map(printable),
        groups: [...here, ...this.#elsewhere(reaches)],
        isManaged: autopilot !== undefined,
        moves,
        slotProblems,
        lacksLogger: !this.#runtime.telemetry.logs,
      }),
      autopilot: autopilotLines(autopilot ? { autopilot: autopilot.status, absentLearners } : {}).map(
        printable,
      ),
      notices: notices.map(printable),
      backups: summarizeBackups([backups], { hasLog: all.some(({ view }) => view.historyId !== 0) }),
      nodes,
      links,
      grid: gridOf(here),
      machines: summarizeMachines([{ nodeId, version, down, groups: seen }]).map(machineRow),
      stateMachines: summarizeStateMachines([{ nodeId, groups: seen }]).map((each) => ({
        ...each,
        groups: shortRanges(each.groups),
      })),
      givenUp: seen.flatMap(givenUpRows).slice(0, GIVEN_UP_MAX),
      releases: summarizeReleases([{ nodeId, releases, groups: seen }]),
      events: this.#events.rows,
    };
  }

  #seen(group: OperatedGroup): SeenGroup & JudgedGroup {
    const { groupIdx, view, executor, members, state } = group;
    const { executedUpTo } = executor;
    const [stall, quorumWaitsFor] = [this.#runtime.stalls.status(group), group.quorum.waitsFor];
    return {
      groupIdx,
      leader: view.leader,
      executedUpTo,
      members,
      ...state,
      forks: group.audit.forks.status,
      checkpoints: this.#runtime.checkpoints.at(groupIdx)?.creation.snapshotTests.status ?? {},
      ...(stall && { stall }),
      ...(quorumWaitsFor && { quorumWaitsFor }),
      ...this.#runtime.services.status(groupIdx),
    };
  }

  #reaches(): Reaches {
    const { liveness, ports } = this.#runtime;
    return (from, to) => {
      if (from === to) return true;
      if (from === this.#nodeId) return liveness.isUp(to);
      return liveness.isUp(from) ? liveness.support.supports(from, to, ports.clock.monotonicMs()) : undefined;
    };
  }

  /** A node that starts or stops does not gain or lose all its links at once, and heartbeats tell of them later. */
  #isSettled(nodeId: number): boolean {
    const { absences, liveness, options } = this.#runtime;
    const isFresh = absences.lastedMs(nodeId) < SETTLE_TIMEOUTS * options.tuning.electionTimeoutMs;
    return !liveness.isUp(nodeId) || (!isFresh && absences.transitionOf(nodeId) !== 'stopping');
  }

  /** A master that leaves hands over, and the members may learn of its last entries only from the next master. */
  #isSettling(group: OperatedGroup): boolean {
    const { absences, options, ports } = this.#runtime;
    const nowMs = ports.clock.monotonicMs();
    const leaving = group.members.filter(({ nodeId }) =>
      ['stopping', 'stopped'].includes(absences.transitionOf(nodeId) ?? ''),
    );
    const change = `${group.view.configuration.version} ${leaving.map(({ nodeId }) => nodeId).join()}`;
    const last = this.#changes.get(group) ?? { change, atMs: -Infinity };
    const atMs = last.change === change ? last.atMs : nowMs;
    this.#changes.set(group, { change, atMs });
    return (
      group.state.state === 'running' && nowMs < atMs + SETTLE_TIMEOUTS * options.tuning.electionTimeoutMs
    );
  }

  /** The members that have a reason to be behind: they have no vote yet, or have come back. */
  #arriving(group: OperatedGroup | undefined): number[] {
    if (group === undefined) return [];
    const { state, view, disk, executor, members } = group;
    const others = members.filter(
      ({ nodeId, role }) => role === 'learner' || this.#returns.has(group, nodeId),
    );
    // A node that was away for long needs a checkpoint, which is no fault while the transfer makes progress.
    const isRoutine = view.bound
      ? (view.needsFrom === 0 && !executor.lacksLog) || this.#returns.has(group, this.#nodeId)
      : disk.isRoutine;
    const own = state.state === 'joining' && isRoutine ? [this.#nodeId] : [];
    return [...others.flatMap(({ nodeId }) => (nodeId === this.#nodeId && !isRoutine ? [] : nodeId)), ...own];
  }

  #nodes(groups: readonly GroupHealth[], reaches: Reaches): NodeRow[] {
    const { options, ports } = this.#runtime;
    const members = this.#runtime.groups.at(0)?.members ?? [];
    const self = [...members, ...options.nodes].find(({ nodeId }) => nodeId === this.#nodeId);
    const all = [
      { nodeId: this.#nodeId, address: self?.address ?? '', reason: undefined },
      // A removed node stays among the peers for a while.
      ...ports.transport.peers().filter(({ nodeId }) => this.#runtime.isMember(nodeId)),
    ];
    const nodeIds = all.map(({ nodeId }) => nodeId);
    const voters = this.#voters();
    return all
      .map(({ nodeId, address, reason }) => {
        const state = nodeStateOf({ nodeId, seenFrom: this.#nodeId }, nodeIds, reaches);
        return {
          nodeId,
          address,
          isLearner: members.some((member) => member.nodeId === nodeId) && !voters.has(nodeId),
          state,
          reason: state === 'up' ? undefined : reason && printable(reason),
          isDiskFull: state === 'up' && this.#runtime.space.isFull(nodeId),
          masterOf: groups.filter((group) => group.master === nodeId && !isOut(group)).length,
        };
      })
      .toSorted((a, b) => a.nodeId - b.nodeId);
  }

  /** The nodes that have a vote in some group. The directory knows the groups that run elsewhere. */
  #voters(): Set<number> {
    const { directory, groups } = this.#runtime;
    const elsewhere = directory.machine.entries.filter(
      ({ groupIdx, state }) => state === 'live' && groups.at(groupIdx) === undefined,
    );
    const members = [...groups.all, ...elsewhere].flatMap((group) => group.members);
    return new Set(members.filter(({ role }) => role !== 'learner').map(({ nodeId }) => nodeId));
  }

  #healthOf(group: OperatedGroup, reaches: Reaches): GroupHealth {
    // A replica that is on its way to this node, or away from it, knows less of its group than the directory.
    const isOutside =
      this.#runtime.directory.isIncoming(group) || group.membership.without !== undefined || group.isRemoved;
    if (isOutside && group.state.state === 'joining') return this.#fromDirectory(group.groupIdx, reaches);
    const { state, reason } = group.state;
    const master = masterOf(group);
    const rows = group.members.map((member) => this.#memberRow(group, member));
    const those = (wanted: MemberRow['state']): number[] =>
      rows.filter((row) => row.state === wanted).map(({ nodeId }) => nodeId);
    // A master may reach nodes that this one does not.
    const live = rows
      .filter(
        (row) => row.state === 'up' || (row.state === 'down' && master !== 0 && reaches(master, row.nodeId)),
      )
      .map(({ nodeId }) => nodeId);
    const isQuorum = (some: readonly number[]): boolean =>
      some.length === rows.length || quorumSystem(group.view.configuration).isQuorum(new Set(some));
    const full = live.filter((nodeId) => this.#runtime.space.isFull(nodeId));
    const stall = this.#runtime.stalls.status(group);
    if (stall === undefined && this.#isNew(group, rows)) {
      const { groupIdx } = group;
      return {
        groupIdx,
        state,
        master,
        hasQuorum: true,
        isNew: true,
        rebuilding: [],
        silent: [],
        behind: [],
      };
    }
    return {
      groupIdx: group.groupIdx,
      state,
      reason: reason && printable(reason),
      master,
      hasQuorum: isQuorum(live),
      ...(full.length > 0 && !isQuorum(live.filter((nodeId) => !full.includes(nodeId))) && { full }),
      rebuilding: those('rebuilding'),
      silent: those('silent'),
      catchingUp: this.#catchingUp(group, rows),
      isSettling: this.#isSettling(group),
      isChangingMaster: master === 0 && state === 'running' && this.#isChangingMaster(group, rows),
      forks: group.audit.forks.status,
      stall,
      stallCauses: (stall ? this.#runtime.stalls.causes(group) : []).map((each) => ({
        ...each,
        text: printable(each.text),
      })),
      behind: rows.flatMap(({ nodeId, progress }) => (progress?.lag ? { nodeId, lag: progress.lag } : [])),
    };
  }

  /** The members of a new group start it one after the other, and then elect its first master. */
  #isNew(group: OperatedGroup, rows: readonly MemberRow[]): boolean {
    const createdMs = this.#createdMs.get(group.groupIdx);
    if (createdMs === undefined) return false;
    const hasStarted =
      runs(group.state) && masterOf(group) !== 0 && rows.every(({ state }) => state === 'up');
    if (hasStarted || this.#runtime.ports.clock.monotonicMs() >= createdMs + GRACE_MS) {
      this.#createdMs.delete(group.groupIdx);
      return false;
    }
    return !group.isStopped && rows.every(({ state }) => state !== 'down');
  }

  /** A hand-over leaves a moment without a master, in which calls only wait. */
  #isChangingMaster(group: OperatedGroup, rows: readonly MemberRow[]): boolean {
    const { options, ports } = this.#runtime;
    const sinceMs = ports.clock.monotonicMs() - (this.#leaderLostMs.get(group) ?? -Infinity);
    const areUp = rows.every(({ role, state }) => role !== 'voter' || state === 'up');
    return areUp && sinceMs < SETTLE_TIMEOUTS * options.tuning.electionTimeoutMs;
  }

  #catchingUp(group: OperatedGroup, rows: readonly MemberRow[]): number[] {
    const arrivals = this.#survey.of(group)?.arrivals;
    const arriving = new Set([...this.#arriving(group), ...(arrivals?.keys() ?? [])]);
    return [...arriving].filter((nodeId) => {
      const row = rows.find((each) => each.nodeId === nodeId);
      if (arrivals?.get(nodeId)?.isStuck === true) return false;
      if (row?.state === 'rebuilding')
        return group.members.some((each) => each.nodeId === nodeId && isNew(each));
      const lags =
        Boolean(row?.progress?.lag) || (nodeId === this.#nodeId && group.state.state === 'joining');
      return (row?.state === 'up' && this.#returns.isCatchingUp(group, nodeId, lags)) || lags;
    });
  }

  #memberRow(group: OperatedGroup, { nodeId, role, storageId }: Member): MemberRow {
    const { ports, liveness } = this.#runtime;
    const speaker = nodeId === this.#nodeId ? ports.storage.identity : liveness.speaker(nodeId);
    if (speaker === undefined) return { nodeId, role, state: 'down', progress: undefined };
    const standing = this.#survey.of(group);
    const progress = standing?.progress.get(nodeId);
    // Until a group is bootstrapped, no disk is bound.
    if (storageId !== speaker.storageId && group.view.configuration.version > 0)
      return { nodeId, role, state: 'rebuilding', progress };
    return { nodeId, role, state: standing?.silent.includes(nodeId) ? 'silent' : 'up', progress };
  }

  /** The health of the groups in which this node is no member. The directory tells their voters. */
  #elsewhere(reaches: Reaches): GroupHealth[] {
    const { directory, groups } = this.#runtime;
    return directory.machine.entries
      .filter(({ groupIdx, state }) => state === 'live' && groups.at(groupIdx) === undefined)
      .map(({ groupIdx }) => this.#fromDirectory(groupIdx, reaches));
  }

  #fromDirectory(groupIdx: number, reaches: Reaches): GroupHealth {
    const { members = [] } = this.#runtime.directory.machine.get(groupIdx) ?? {};
    const voters = members.filter(({ role }) => role !== 'learner');
    const live = voters.filter(({ nodeId }) => reaches(this.#nodeId, nodeId));
    const hasQuorum = voters.length === 0 || live.length > voters.length / 2;
    return { groupIdx, state: 'elsewhere', master: 0, hasQuorum, rebuilding: [], silent: [], behind: [] };
  }
}

/** A member that is being added. One that has lost its disk still has the old disk on record. */
const isNew = ({ role, storageId }: Member): boolean => role === 'learner' && storageId === '';

const masterOf = (group: OperatedGroup): number =>
  group.leadership.isKnown && !group.isStopped ? group.view.leader : 0;

const conditionOf = (group: GroupHealth): Condition => {
  if (group.isNew === true) return 'n';
  if (group.hasQuorum && group.stall?.extent === 'all') return 's';
  if (isOut(group)) return 'x';
  if (group.full !== undefined) return 'f';
  if (group.stall !== undefined) return '!';
  return runs(group) ? '+' : '-';
};

const gridOf = (groups: readonly GroupHealth[]): Grid => {
  const ranges: [number, number][] = [];
  for (const { groupIdx } of groups) {
    const last = ranges.at(-1);
    if (last !== undefined && last[0] + last[1] === groupIdx) last[1]++;
    else ranges.push([groupIdx, 1]);
  }
  return {
    ranges,
    conditions: groups.map(conditionOf).join(''),
    masters: groups.map(({ master }) => master),
    // A stalled replica is behind as well, which is not worth saying.
    lags: groups.map(({ behind, stall }) => (stall ? 0 : Math.max(0, ...behind.map(({ lag }) => lag)))),
  };
};

const givenUpRows = ({ groupIdx, givenUp = [] }: SeenGroup): GivenUpRow[] =>
  givenUp.map(({ instanceId, kind, machine, name }) => ({
    groupIdx,
    instanceId,
    kind,
    machine: printable(machine),
    name: printable(name),
  }));
