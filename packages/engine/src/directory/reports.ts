/**
 * What a node reports to the directory of groups on its own. Each report is a proposal to group 0, and is repeated
 * until the directory contains it:
 * - the kinds of groups that this node has machines for,
 * - that a group which is being destroyed has no calls under way here,
 * - as the leader of a group, or in place of a leader that cannot propose in group 0: the group's members,
 * - as any replica that has just applied a repair: the group's new generation,
 * - as the leader of group 0: that a draining group need not wait for its missing members any longer,
 * - that the directory is to be bootstrapped, if there is a group that it would otherwise not know of.
 *
 * No progress is stored. What to report follows from the directory, the groups that run here, and the peers that are
 * up.
 */

import { membersOf, votersOf } from '@gaios/core';
import { GROUP_KINDS_MAX, toTarget, type DirectoryCommand, type GroupEntry } from '@gaios/config-sm';
import { awaitsBootstrap } from '@gaios/config-sm/internal';
import type { Due } from '../util/deadlines.ts';
import type { Group } from '../group/group.ts';
import { bootstrappedCount } from '../recovery/bootstrap.ts';
import type { DirectoryContext } from './context.ts';
import type { GroupReconciler } from './reconciler.ts';

/** The most reports that are under way at once. The limit leaves group 0 room for its other work. */
const AT_ONCE = 256;
/** How long the report of a bootstrap waits for voters that are up and do not run the group yet, in election timeouts. */
const BOOTSTRAP_PATIENCE = 3;
/**
 * How often per heartbeat interval a new group is checked during its first interval, since `createGroup` waits for the
 * report.
 */
const BOOTSTRAP_CHECKS = 20;
/** A pseudo group index in `#pending`, which stands for the report about the node itself. */
const SELF = -1;

export class DirectoryReports implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #context: DirectoryContext;
  readonly #reconciler: GroupReconciler;
  readonly #ticked: () => void;
  /** Groups that there may be something to report about. */
  readonly #pending = new Set<number>();
  readonly #underWay = new Set<number>();
  /** When this node first saw that a group is being destroyed. */
  readonly #drainingSinceMs = new Map<number, number>();
  /** When this node first saw that a group is bootstrapped, until the directory has heard of it. */
  readonly #bootstrappedSinceMs = new Map<number, number>();
  #stopped = false;

  /** `ticked` is called after each check, to report progress to waiting calls. */
  constructor(context: DirectoryContext, reconciler: GroupReconciler, ticked: () => void) {
    this.#context = context;
    this.#reconciler = reconciler;
    this.#ticked = ticked;
  }

  /**
   * Schedules a check for anything to report about a group. Call it when the group's entry, leader or members have
   * changed.
   */
  check(groupIdx: number): void {
    const { deadlines } = this.#context;
    if (this.#stopped) return;
    this.#pending.add(groupIdx);
    // Run the check from a deadline instead of directly, because this method may be called during an execution.
    if (this.heapIndex < 0 || this.dueMs > this.#context.clock.monotonicMs())
      deadlines.set(this, this.#context.clock.monotonicMs());
  }

  /**
   * Checks the groups for which another node may now have to report. Call it when the leader or the members of group 0
   * have changed.
   */
  checkGroup0(): void {
    const { directory, table } = this.#context;
    for (const { groupIdx, state } of directory.entries) {
      const leader = table.at(groupIdx)?.view.leader ?? 0;
      if (state === 'draining' || this.#isMute(leader)) this.check(groupIdx);
    }
  }

  /**
   * Checks whether this node has to announce its kinds. Call it when the directory appears, or its entry for group 0
   * changes.
   */
  checkSelf(): void {
    this.check(SELF);
  }

  stop(): void {
    this.#stopped = true;
    this.#context.deadlines.remove(this);
  }

  onDue(nowMs: number): void {
    const { heartbeatIntervalMs } = this.#context.options.tuning;
    for (const groupIdx of this.#pending) {
      if (this.#underWay.size >= AT_ONCE) break;
      if (this.#underWay.has(groupIdx)) continue;
      const said = this.#said(groupIdx, nowMs);
      if (said === 'nothing') this.#pending.delete(groupIdx);
      else if (said !== 'later' && this.#context.group0.mayPropose) this.#say(groupIdx, said);
    }
    this.#ticked();
    if (this.#pending.size === 0) return;
    const isSoon = [...this.#bootstrappedSinceMs.values()].some(
      (sinceMs) => nowMs < sinceMs + heartbeatIntervalMs,
    );
    this.#context.deadlines.set(this, nowMs + heartbeatIntervalMs / (isSoon ? BOOTSTRAP_CHECKS : 1));
  }

  #say(groupIdx: number, command: DirectoryCommand): void {
    this.#underWay.add(groupIdx);
    void this.#propose(command).finally(() => this.#underWay.delete(groupIdx));
  }

  /** Resolves when the command is executed here, or has failed. Never rejects. */
  async #propose(command: DirectoryCommand): Promise<void> {
    const { group0, options, telemetry } = this.#context;
    try {
      const result = await group0.propose(command, { timeoutMs: options.tuning.timeoutMs });
      if (!result.done) telemetry.log('debug', 'the directory did not accept a report', { command, result });
    } catch (error) {
      // Only log the error. The report is proposed again for as long as it applies.
      telemetry.log('debug', 'a report to the directory failed, and will be retried', { command, error });
    }
  }

  /**
   * Returns the command to report for a group. `later` means that there is nothing to report yet, but the group must be
   * checked again.
   */
  #said(groupIdx: number, nowMs: number): DirectoryCommand | 'nothing' | 'later' {
    if (this.#context.directory.get(0) === undefined) return this.#bootstrap(groupIdx);
    if (groupIdx === SELF) return this.#announcement();
    const entry = this.#context.directory.get(groupIdx);
    if (entry?.state !== 'live' || !awaitsBootstrap(entry)) this.#bootstrappedSinceMs.delete(groupIdx);
    if (entry?.state === 'draining') return this.#draining(entry, nowMs);
    this.#drainingSinceMs.delete(groupIdx);
    if (entry?.state !== 'live') return 'nothing';
    const group = this.#context.table.at(groupIdx);
    if (group !== undefined && !group.leads && isJustRepaired(group, entry)) return repairOf(group);
    const speaks = group !== undefined && (group.leads || this.#isMute(group.view.leader));
    const told = speaks && group.bootstrap.life === entry.life ? update(group, entry) : 'nothing';
    if (!awaitsBootstrap(entry)) return told;
    // Keep checking a group that is not bootstrapped yet: callers of `createGroup` are told which voters it waits for.
    return told !== 'nothing' && group !== undefined && this.#hasBegun(group, nowMs) ? told : 'later';
  }

  /**
   * Whether the bootstrap of a group may be reported. After the report, a voter without the log only waits to learn the
   * log. So a quorum must know by then that instance 1 is chosen, which it does once it has voted on instance 2.
   *
   * After the report, the caller of `createGroup` may also call any voter that is up, or any node that runs every
   * group. So the report waits a while for these nodes to have the group.
   */
  #hasBegun({ groupIdx, view, membership, bootstrap }: Group, nowMs: number): boolean {
    const { liveness, nodeId: self, options } = this.#context;
    const sinceMs = this.#bootstrappedSinceMs.get(groupIdx) ?? nowMs;
    this.#bootstrappedSinceMs.set(groupIdx, sinceMs);
    if (view.chosenUpTo < 2) return false;
    const isAwaited = (nodeId: number): boolean =>
      nodeId !== self &&
      liveness.isUp(nodeId) &&
      (membership.answerOf(nodeId, -Infinity)?.chosenUpTo ?? 0) === 0;
    if (nowMs >= sinceMs + BOOTSTRAP_PATIENCE * options.tuning.electionTimeoutMs) return true;
    const wanting = this.#context.host.newGroups?.wanting(bootstrap.kind) ?? [];
    const learners = membersOf(view.configuration).filter((nodeId) => wanting.includes(nodeId));
    if (![...votersOf(view.configuration), ...learners].some(isAwaited)) return true;
    membership.askHowFar();
    return false;
  }

  /**
   * Returns the command that creates the directory, if there is none yet and this initial group was bootstrapped later
   * than the cluster. Gaios 0.7.0 and earlier made such groups when `groupCount` was raised. The configuration of group
   * 0 does not count them, so the directory has to list them before somebody creates another group under the same
   * index.
   */
  #bootstrap(groupIdx: number): DirectoryCommand | 'nothing' | 'later' {
    const { table, directory } = this.#context;
    const group = table.at(groupIdx);
    if (group === undefined || group.historyId === 0) return 'nothing';
    const zero = table.at(0);
    const bootstrapped = bootstrappedCount(zero?.view.configuration);
    if (zero === undefined || bootstrapped === undefined || !directory.hasStarted) return 'later';
    if (groupIdx < bootstrapped) return 'nothing';
    return { op: 'found', groupCount: this.#reconciler.groupCount, members: toTarget(zero.members) };
  }

  /**
   * Whether the leader of a group cannot propose in group 0, because it was removed from group 0, or was added again
   * with its former disk. Then the other members report in its place.
   */
  #isMute(leader: number): boolean {
    const members = this.#context.table.at(0)?.members ?? [];
    return leader !== 0 && members.every(({ nodeId, storageId }) => nodeId !== leader || storageId === '');
  }

  #announcement(): DirectoryCommand | 'nothing' {
    const { directory, nodeId } = this.#context;
    const { groupKinds } = this.#context.options;
    // Add the kind '', which every node runs, because the directory accepts only the kinds that a node lists.
    const kinds = groupKinds && [...new Set([...groupKinds, ''])].slice(0, GROUP_KINDS_MAX);
    const announced = directory.announced(nodeId);
    const isSaid = announced !== undefined && JSON.stringify(announced.kinds) === JSON.stringify(kinds);
    if (isSaid) return 'nothing';
    return kinds === undefined ? { op: 'announce', nodeId } : { op: 'announce', nodeId, kinds };
  }

  #draining(entry: GroupEntry, nowMs: number): DirectoryCommand | 'later' {
    const { groupIdx, gid, life, members, drained = [] } = entry;
    const { table, nodeId } = this.#context;
    const sinceMs = this.#drainingSinceMs.get(groupIdx) ?? nowMs;
    this.#drainingSinceMs.set(groupIdx, sinceMs);
    const waitsFor = members.map((member) => member.nodeId).filter((id) => !drained.includes(id));
    const group = table.at(groupIdx);
    // The group is not drained while a backup still needs its checkpoint. That backup would otherwise have to begin
    // again.
    const isDrained = group?.hurryBackup?.() !== true && (group?.calls ?? 0) === 0;
    if (waitsFor.includes(nodeId) && isDrained) return { op: 'drained', groupIdx, gid, life, nodeId };
    if (table.at(0)?.leads !== true) return 'later';
    const isOver = nowMs >= sinceMs + this.#context.options.tuning.closeDrainMs;
    const isDeserted = waitsFor.every((id) => id !== nodeId && !this.#context.liveness.isUp(id));
    return isOver || isDeserted ? { op: 'drop', groupIdx, gid, life } : 'later';
  }
}

/** Whether the group's last change is a repair that has ended the generation that the directory still lists. */
const isJustRepaired = ({ view: { configuration } }: Group, { gid }: GroupEntry): boolean => {
  const era = configuration.formerEras?.at(-1);
  return era?.gid === gid && era.upTo === configuration.version;
};

/**
 * Returns the report of a repair, which ends the former generation on all nodes. The report does not wait for a leader,
 * because the other survivors may have discarded the repair. They then learn the group from this replica, so the report
 * does wait until this replica has executed the repair.
 */
const repairOf = ({ groupIdx, view, members, executor }: Group): DirectoryCommand | 'later' => {
  const { gid, version, formerEras = [] } = view.configuration;
  if (executor.executedUpTo < version) return 'later';
  const formerGids = formerEras.map((era) => era.gid);
  return { op: 'update', groupIdx, gid, version, members: toTarget(members), formerGids };
};

/** The command that tells the directory the present members of a group, if it does not have them yet. */
const update = (group: Group, entry: GroupEntry): DirectoryCommand | 'nothing' | 'later' => {
  const { configuration, historyId } = group.view;
  const { version, formerEras = [] } = configuration;
  const formerGids = formerEras.map((era) => era.gid);
  // Report a repair whatever its version, since a repaired group may continue from an earlier instance than the
  // directory has.
  const isRepaired = formerGids.includes(entry.gid);
  if (!isRepaired && version <= entry.version) return 'nothing';
  const members = toTarget(group.members);
  if (
    !awaitsBootstrap(entry) &&
    !isRepaired &&
    JSON.stringify(members) === JSON.stringify(toTarget(entry.members))
  )
    return 'nothing';
  const isLeaving = entry.members.some((old) => !members.some((member) => member.nodeId === old.nodeId));
  // Report a removal only when a quorum has stored it, and so can do without the removed node. That node stops its
  // replica when it executes this command.
  if (isLeaving && !group.membership.isSettled(configuration)) {
    group.membership.askHowFar();
    return 'later';
  }
  const command = { op: 'update', groupIdx: group.groupIdx, gid: historyId, version, members } as const;
  return isRepaired ? { ...command, formerGids } : command;
};
