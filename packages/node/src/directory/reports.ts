/**
 * What a node reports to the directory of groups on its own. Each report is a proposal to group 0, and is repeated
 * until the directory contains it:
 * - the kinds of groups that this node has machines for,
 * - that a group which is being destroyed has no calls under way here,
 * - as the leader of a group: its members,
 * - as the leader of group 0: that a draining group need not wait for its missing members any longer,
 * - that the directory is to be founded, if there is a group that it would otherwise not know of.
 *
 * No progress is stored. What to report follows from the directory, the groups that run here, and the peers that are
 * up.
 */

import { votersOf } from '@gaios/core';
import { toTarget, type DirectoryCommand, type GroupDirectory, type GroupEntry } from '@gaios/config-sm';
import type { Deadlines, Due } from '../util/deadlines.ts';
import type { Group } from '../group/group.ts';
import { foundedCount } from '../recovery/bootstrap.ts';
import type { GroupTable } from '../group/table.ts';

export interface DirectoryReportsParts {
  readonly nodeId: number;
  readonly kinds: readonly string[] | undefined;
  readonly directory: GroupDirectory;
  readonly table: GroupTable;
  readonly deadlines: Deadlines;
  readonly limits: { readonly heartbeatIntervalMs: number; readonly closeDrainMs: number };
  readonly nowMs: () => number;
  readonly isUp: (nodeId: number) => boolean;
  /** Number of initial groups, as far as this node knows. */
  readonly groupCount: () => number;
  /** Whether this node can propose in group 0: it must be a member with a bound disk. */
  readonly maySpeak: () => boolean;
  /** Resolves when the command is executed here, or has failed. Never rejects. */
  readonly propose: (command: DirectoryCommand) => Promise<void>;
  /** Called after each check, to report progress to waiting calls. */
  readonly ticked: () => void;
}

/** Most proposals under way at once. Group 0 has other work, too. */
const AT_ONCE = 256;
/** Stands for the node itself in the list of groups to check. */
const SELF = -1;

export class DirectoryReports implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #parts: DirectoryReportsParts;
  /** Groups that there may be something to report about. */
  readonly #pending = new Set<number>();
  readonly #underWay = new Set<number>();
  /** When this node first saw that a group is being destroyed. */
  readonly #drainingSinceMs = new Map<number, number>();
  #stopped = false;

  constructor(parts: DirectoryReportsParts) {
    this.#parts = parts;
  }

  /** The directory's entry of a group has changed, or its leader, or its members. */
  check(groupIdx: number): void {
    const { deadlines, nowMs } = this.#parts;
    if (this.#stopped) return;
    this.#pending.add(groupIdx);
    // Done later, when the deadlines fire, because this may be called during an execution.
    if (this.heapIndex < 0 || this.dueMs > nowMs()) deadlines.set(this, nowMs());
  }

  /** The directory has just appeared, or its entry of group 0 has changed. */
  checkSelf(): void {
    this.check(SELF);
  }

  stop(): void {
    this.#stopped = true;
    this.#parts.deadlines.remove(this);
  }

  onDue(nowMs: number): void {
    for (const groupIdx of this.#pending) {
      if (this.#underWay.size >= AT_ONCE) break;
      if (this.#underWay.has(groupIdx)) continue;
      const said = this.#said(groupIdx, nowMs);
      if (said === 'nothing') this.#pending.delete(groupIdx);
      else if (said !== 'later' && this.#parts.maySpeak()) this.#say(groupIdx, said);
    }
    this.#parts.ticked();
    if (this.#pending.size > 0)
      this.#parts.deadlines.set(this, nowMs + this.#parts.limits.heartbeatIntervalMs);
  }

  #say(groupIdx: number, command: DirectoryCommand): void {
    this.#underWay.add(groupIdx);
    void this.#parts.propose(command).finally(() => this.#underWay.delete(groupIdx));
  }

  /** What to report about a group. `later`: nothing now, but check again. */
  #said(groupIdx: number, nowMs: number): DirectoryCommand | 'nothing' | 'later' {
    if (this.#parts.directory.get(0) === undefined) return this.#founding(groupIdx);
    if (groupIdx === SELF) return this.#announcement();
    const entry = this.#parts.directory.get(groupIdx);
    if (entry?.state === 'draining') return this.#draining(entry, nowMs);
    this.#drainingSinceMs.delete(groupIdx);
    if (entry?.state !== 'live') return 'nothing';
    const group = this.#parts.table.at(groupIdx);
    const speaks = group !== undefined && (group.leads || this.#isMute(group.view.leader));
    const told = speaks && group.bootstrap.life === entry.life ? update(group, entry) : 'nothing';
    // Keep checking a group that is not founded yet: callers of `createGroup` are told which voters it waits for.
    return told === 'nothing' && entry.life > 0 && entry.version === 0 ? 'later' : told;
  }

  /**
   * While there is no directory, looks for groups that were founded later than the cluster, because the nodes had
   * different options or `groupCount` was raised. The configuration of group 0 does not count them. So the directory
   * has to name them before somebody creates another group under the same index.
   */
  #founding(groupIdx: number): DirectoryCommand | 'nothing' | 'later' {
    const { table, directory, groupCount } = this.#parts;
    const group = table.at(groupIdx);
    if (group === undefined || group.gid === 0) return 'nothing';
    const zero = table.at(0);
    const founded = foundedCount(zero?.view.configuration);
    if (zero === undefined || founded === undefined || !directory.hasStarted) return 'later';
    if (groupIdx < founded) return 'nothing';
    return { op: 'found', groupCount: groupCount(), members: toTarget(zero.members) };
  }

  /**
   * Whether the leader of a group cannot propose in group 0, because it was removed from group 0, or was added again
   * with its former disk. Then the other members report in its place, at least which members were added.
   */
  #isMute(leader: number): boolean {
    const members = this.#parts.table.at(0)?.members ?? [];
    return leader !== 0 && members.every(({ nodeId, storageId }) => nodeId !== leader || storageId === '');
  }

  #announcement(): DirectoryCommand | 'nothing' {
    const { directory, nodeId, kinds } = this.#parts;
    const announced = directory.announced(nodeId);
    const isSaid = announced !== undefined && JSON.stringify(announced.kinds) === JSON.stringify(kinds);
    if (isSaid) return 'nothing';
    return kinds === undefined ? { op: 'announce', nodeId } : { op: 'announce', nodeId, kinds };
  }

  #draining(entry: GroupEntry, nowMs: number): DirectoryCommand | 'later' {
    const { groupIdx, gid, life, members, drained = [] } = entry;
    const { table, nodeId, isUp, limits } = this.#parts;
    const sinceMs = this.#drainingSinceMs.get(groupIdx) ?? nowMs;
    this.#drainingSinceMs.set(groupIdx, sinceMs);
    const waitsFor = members.map((member) => member.nodeId).filter((id) => !drained.includes(id));
    const isDrained = (table.at(groupIdx)?.calls ?? 0) === 0;
    if (waitsFor.includes(nodeId) && isDrained) return { op: 'drained', groupIdx, gid, life, nodeId };
    if (table.at(0)?.leads !== true) return 'later';
    const isOver = nowMs >= sinceMs + limits.closeDrainMs;
    const isDeserted = waitsFor.every((id) => id !== nodeId && !isUp(id));
    return isOver || isDeserted ? { op: 'drop', groupIdx, gid, life } : 'later';
  }
}

/** The command that tells the directory the present members of a group, if it does not have them yet. */
const update = (group: Group, entry: GroupEntry): DirectoryCommand | 'nothing' | 'later' => {
  const { configuration, gid } = group.view;
  const { version, outgoing, formerEras = [] } = configuration;
  const formerGids = formerEras.map((era) => era.gid);
  // After a repair, a group may continue from an earlier instance than the one that the directory has.
  const isRepaired = formerGids.includes(entry.gid);
  if (!isRepaired && version <= entry.version) return 'nothing';
  const members = toTarget(group.members);
  const isFounding = entry.version === 0 && entry.life > 0;
  if (!isFounding && !isRepaired && JSON.stringify(members) === JSON.stringify(toTarget(entry.members)))
    return 'nothing';
  const isLeaving = entry.members.some((old) => !members.some((member) => member.nodeId === old.nodeId));
  // A removed node stops its replica when it executes this command. By then, a quorum must be able to do without it.
  const voters = votersOf(configuration);
  const isSettled =
    outgoing === undefined && (voters.length - group.leadership.laggards().length) * 2 > voters.length;
  // Only the leader knows which members have caught up.
  if (isLeaving && !group.leads) return 'nothing';
  if (isLeaving && !isSettled) return 'later';
  const command = { op: 'update', groupIdx: group.groupIdx, gid, version, members } as const;
  return isRepaired ? { ...command, formerGids } : command;
};
