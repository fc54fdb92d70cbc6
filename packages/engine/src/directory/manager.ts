/**
 * Puts together the parts of the directory of groups on this node: the state machine in group 0, the groups that run
 * according to it, what this node reports to it, and the user's calls.
 */

import { Alarm } from '@gaios/checkpoint';
import type { GaiosError, StateMachine } from '@gaios/sm-base';
import { copyOf } from '@gaios/sm-base/internal';
import { GroupDirectory, toTarget, type GroupEntry, type TargetMember } from '@gaios/config-sm';
import { awaitsBootstrap } from '@gaios/config-sm/internal';
import { boundStorage, memberOf, type StoredReplica } from '@gaios/core';
import type { GroupInfo } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { GroupTable } from '../group/table.ts';
import { AddedGroups } from './added-groups.ts';
import type { DirectoryContext, GroupHost } from './context.ts';
import { Group0 } from './group0.ts';
import { noneInGroup0 } from './leaving.ts';
import { DirectoryCalls } from './calls.ts';
import { DirectoryReports } from './reports.ts';
import type { FrameworkMachine } from '../execution/framework-state.ts';
import type { Group } from '../group/group.ts';
import { bootstrappedCount, initialCount, initialMembers } from '../recovery/bootstrap.ts';
import { destroyAdvice } from '../util/advice.ts';
import { GroupReconciler } from './reconciler.ts';
import { StartBarrier } from './start-barrier.ts';

/** How long to wait before retrying a group that could not start for lack of a resource. */
const START_RETRY_MS = 1_000;
/** Most groups that the status names as not bootstrapped. */
const WAITING_GROUPS_SHOWN = 3;

export class DirectoryManager {
  readonly machine: GroupDirectory;
  readonly group0: Group0;
  readonly calls: DirectoryCalls;
  readonly reconciler: GroupReconciler;
  readonly added: AddedGroups;
  readonly #context: DirectoryContext;
  readonly #host: GroupHost;
  readonly #reports: DirectoryReports;
  readonly #startBarrier: StartBarrier;
  readonly #retry: Alarm;
  readonly #replayTo: number;
  #isRead = false;

  /** `stored` has the replicas that were on the disk at the start, by group index. */
  constructor(
    node: NodeContext,
    liveness: DirectoryContext['liveness'],
    table: GroupTable,
    stored: ReadonlyMap<number, StoredReplica>,
    host: GroupHost,
  ) {
    const { nodeId, options, storage, clock, deadlines, telemetry } = node;
    this.#replayTo = stored.get(0)?.stored?.meta.chosenUpTo ?? 0;
    const directory = new GroupDirectory({
      replayedUpTo: this.#replayTo,
      onGroup: (entry) => this.#heard(entry),
    });
    const context = { liveness, table, directory, group0: new Group0(table, clock), host, ...node };
    this.machine = directory;
    this.group0 = context.group0;
    this.#context = context;
    this.#host = host;
    const postponed = new Set<number>();
    this.#retry = new Alarm({ deadlines, nowMs: () => clock.monotonicMs() }, () => {
      const due = [...postponed];
      postponed.clear();
      for (const groupIdx of due) this.#safely(() => this.reconciler.reconcile(groupIdx));
    });
    this.reconciler = new GroupReconciler({
      nodeId,
      storageId: node.self.storageId,
      bootstrap: { members: initialMembers(options), historyId: 0, life: 0, kind: '' },
      // With `discover`, bootstrap only group 0. Such a cluster begins with one voter, and adds the other groups when
      // it has more.
      groupCount: initialCount(options.discover === undefined ? options.groupCount : 1, stored),
      hadLog: storage.replaced !== undefined || !options.bootstrap,
      isSpread: options.discover !== undefined && options.placement !== 'everywhere',
      stored,
      table,
      telemetry,
      directory,
      host,
      // Ignore a failure, because the caller that waits for a replica's deletion will ask again.
      bootstrapDirectory: () =>
        void this.calls.bootstrap({ timeoutMs: options.tuning.timeoutMs }).catch(() => {}),
      changed: (groupIdx) => this.calls.check(groupIdx),
      awaitBarrier: (groupIdx) => this.#startBarrier.add(groupIdx),
      reconcileLater: (groupIdx) => {
        postponed.add(groupIdx);
        if (!this.#retry.isSet) this.#retry.in(START_RETRY_MS);
      },
    });
    this.#startBarrier = new StartBarrier(context, (groupIdx) =>
      this.#safely(() => this.reconciler.barrierPassed(groupIdx)),
    );
    this.calls = new DirectoryCalls(context, this.reconciler);
    this.added = new AddedGroups(context, this.reconciler, this.calls);
    this.#reports = new DirectoryReports(context, this.reconciler, () => this.calls.checkAll());
  }

  /** Keeps a group from being destroyed, since slots are about to move from or to it. */
  keep(...parameters: Parameters<DirectoryCalls['keep']>): Promise<void> {
    return this.calls.keep(...parameters);
  }

  compared(...parameters: Parameters<DirectoryCalls['compared']>): Promise<void> {
    return this.calls.compared(...parameters);
  }

  entryOf(groupIdx: number): GroupEntry | undefined {
    return this.machine.get(groupIdx);
  }

  /** Whether the cluster has the group, as far as this node knows. */
  exists(groupIdx: number): boolean {
    const { table, options } = this.#context;
    const entry = this.machine.get(groupIdx);
    if (entry !== undefined) return entry.state !== 'destroyed';
    const count = Math.max(options.groupCount, bootstrappedCount(table.at(0)?.view.configuration) ?? 0);
    return table.at(groupIdx) !== undefined || (groupIdx >= 0 && groupIdx < count);
  }

  /**
   * Whether this replica is still being moved to this node: the node is a learner, and its disk is not bound yet.
   * Meanwhile calls are forwarded, and the group does not depend on the replica. The role is taken from the directory,
   * since the replica's own log may be too old to show it.
   */
  isIncoming(group: Group): boolean {
    if (group.groupIdx === 0 || group.view.bound || group.state.state !== 'joining') return false;
    const members = this.machine.get(group.groupIdx)?.members ?? [];
    return members.some(({ nodeId, role }) => nodeId === this.#context.nodeId && role === 'learner');
  }

  /**
   * Whether the group was created, but is not bootstrapped as far as this node knows. Such a group has no data, so
   * nothing has to wait for it.
   */
  awaitsBootstrap(groupIdx: number): boolean {
    const entry = this.machine.get(groupIdx);
    if (entry === undefined || entry.state === 'destroyed' || !awaitsBootstrap(entry)) return false;
    const group = this.#context.table.at(groupIdx);
    return group?.bootstrap.life !== entry.life || group.historyId === 0;
  }

  /** Lines for people about the groups that cannot be bootstrapped while some of their voters are down. */
  get lines(): string[] {
    const { liveness, nodeId: self } = this.#context;
    const stuck = this.machine.entries.flatMap(({ groupIdx, state, members }) => {
      if (state !== 'live' || !this.awaitsBootstrap(groupIdx)) return [];
      const down = members.filter(
        ({ nodeId, role }) => role === 'voter' && nodeId !== self && !liveness.isUp(nodeId),
      );
      return down.length === 0 ? [] : { groupIdx, down: down.map(({ nodeId }) => nodeId) };
    });
    const lines = stuck
      .slice(0, WAITING_GROUPS_SHOWN)
      .map(
        ({ groupIdx, down }) =>
          `group ${groupIdx} is not bootstrapped yet, and waits for node ${down.join(', ')}. ${destroyAdvice(groupIdx)}`,
      );
    return stuck.length > lines.length
      ? [...lines, `${stuck.length - lines.length} more groups are not bootstrapped yet`]
      : lines;
  }

  /** Returns the error that tells a caller why a group does not run here. */
  absence(groupIdx: number): GaiosError {
    return this.reconciler.absence(groupIdx);
  }

  builtIn(groupIdx: number): readonly (StateMachine & FrameworkMachine)[] {
    return groupIdx === 0 ? [this.machine] : [];
  }

  /**
   * Called when a group has executed up to `upTo`. Once group 0 has replayed its log, this starts the directory's
   * groups, and checks the waiting calls. Other groups are ignored.
   */
  executed(groupIdx: number, upTo: number): void {
    if (groupIdx !== 0 || upTo < this.#replayTo) return;
    this.calls.check(0);
    this.startGroups();
    this.added.check();
  }

  /**
   * Starts the groups that the directory lists so far. `executed` calls this after the replay of group 0. Also call it
   * if that replay has to wait for an operator.
   */
  startGroups(): void {
    if (this.#isRead) return;
    this.#isRead = true;
    this.machine.started();
    this.#safely(() => this.reconciler.directoryRead());
  }

  /**
   * Refuses a change after which no voter of the group could propose in group 0. Nobody could tell the directory about
   * new members of such a group, so the group could never get a new member.
   * @throws GaiosError LAST_VOTER
   */
  checkMembers(groupIdx: number, members: readonly TargetMember[]): void {
    const { table } = this.#context;
    const [zero, group] = [table.at(0)?.view.configuration, table.at(groupIdx)?.view.configuration];
    if (zero === undefined || group === undefined || this.machine.get(groupIdx) === undefined) return;
    // A node that was added to group 0 again with its former disk cannot propose there.
    const speaks = ({ nodeId, role }: TargetMember): boolean =>
      role === 'voter' &&
      memberOf(zero, nodeId) !== undefined &&
      zero.formerDisks?.includes(boundStorage(group, nodeId)) !== true;
    if (members.some(speaks) || !group.members.some(speaks)) return;
    const voters = members.filter(({ role }) => role === 'voter');
    throw noneInGroup0(
      groupIdx,
      voters.map(({ nodeId }) => nodeId),
    );
  }

  /**
   * Checks whether there is anything to report to the directory. Call it when the group's leader or members may have
   * changed.
   */
  check({ groupIdx }: Pick<Group, 'groupIdx'>): void {
    if (groupIdx === 0) this.#reports.checkGroup0();
    else this.#reports.check(groupIdx);
  }

  /**
   * Stops all work on the directory, and fails the waiting calls. Called when the node closes, or when group 0 has
   * stopped.
   */
  end(code: 'CLOSED' | 'GROUP_STOPPED', cause?: unknown): void {
    this.#reports.stop();
    this.#startBarrier.stop();
    this.added.stop();
    this.#retry.cancel();
    this.calls.endAll(code, cause);
  }

  /** Lists all groups of the cluster. Without a directory, it lists the groups that run here. */
  show(): GroupInfo[] {
    const { table } = this.#context;
    const entries = this.machine.entries;
    if (entries.length > 0) return entries.map((entry) => copyOf(this.info(entry)));
    return table.all.map(({ groupIdx, view, bootstrap, members, membership }) => {
      const { gid, version } = membership.without ?? view.configuration;
      const { life, kind } = bootstrap;
      return {
        groupIdx,
        gid,
        life,
        kind,
        state: 'live',
        version,
        members: toTarget(members),
        runsHere: true,
      };
    });
  }

  #heard(entry: Omit<GroupInfo, 'runsHere'>): void {
    this.#safely(() => {
      this.reconciler.reconcile(entry.groupIdx);
      this.#reports.check(entry.groupIdx);
      if (entry.groupIdx === 0) this.#reports.checkSelf();
      this.calls.check(entry.groupIdx);
      this.#host.listed(this.info(entry));
    });
  }

  /** Completes an entry of the directory with what this node knows. */
  info(entry: Omit<GroupInfo, 'runsHere'>): GroupInfo {
    const group = this.#context.table.at(entry.groupIdx);
    const runsHere = group !== undefined && group.bootstrap.life === entry.life;
    // If the entry has no history id, take it from the running group. The directory learns the history id of an initial
    // group only when the group's first change is reported.
    const gid = entry.gid === 0 && runsHere ? group.historyId : entry.gid;
    if (entry.groupIdx !== 0 || group === undefined) return { ...entry, gid, runsHere };
    // Take the members of group 0 from its own log, which every node has, instead of from the entry.
    const { version } = group.view.configuration;
    return { ...entry, gid, version, members: toTarget(group.members), runsHere };
  }

  /**
   * Runs `work`, and logs any error instead of throwing. It is called while group 0 executes an entry, and must not
   * fail that.
   */
  #safely(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#context.telemetry.log('error', 'a group could not be started or ended', { error });
    }
  }
}
