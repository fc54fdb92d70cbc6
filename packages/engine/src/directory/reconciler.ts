/**
 * Decides which groups run on this node. Until there is a directory of groups, they are the groups of the options.
 * After that, they are the groups for which the directory lists this node as a member. Every decision follows from what
 * the directory says now, what runs, and what is on the disk. So after a crash at any step, repeating the decision
 * completes the work.
 *
 * A group index can be reused, and the data on disk says to which incarnation it belongs (docs/membership.md, "Kinds
 * and incarnations"). An older incarnation is deleted durably before the next one starts. An incarnation that is newer
 * than the directory's entry is left alone, because this node has not executed the directory that far yet.
 */

import { mayDelete, type Proof } from '@gaios/checkpoint/internal';
import { GaiosError, InvariantViolation } from '@gaios/sm-base';
import { memberOf, type Configuration, type Numbers, type StoredReplica } from '@gaios/core';
import { GROUP_IDX_MAX, type GroupDirectory, type GroupEntry } from '@gaios/config-sm';
import { classInWords, keyGroupsOf } from '../api/machine-results.ts';
import type { Group } from '../group/group.ts';
import type { EndCode } from '../group/types.ts';
import {
  bootstrapOf,
  endOf,
  bootstrappedCount,
  initialCount,
  isSameIncarnation,
  storedIncarnation,
  type GroupBootstrap,
} from '../recovery/bootstrap.ts';
import type { GroupTable } from '../group/table.ts';
import type { Telemetry } from '../api/telemetry.ts';
import { isShortage } from '../util/errors.ts';
import type { DroppedLog, GroupHost } from './context.ts';

export interface GroupReconcilerParts {
  readonly nodeId: number;
  readonly storageId: string;
  /** What the options say about the initial groups. */
  readonly bootstrap: GroupBootstrap;
  readonly groupCount: number;
  /**
   * This node must not bootstrap the initial groups. Either its disk replaces one that may have voted, or the options
   * forbid it.
   */
  readonly hadLog: boolean;
  /** The autopilot gives this node only some of the groups. */
  readonly isSpread: boolean;
  /** What was on the disk at the start. */
  readonly stored: ReadonlyMap<number, StoredReplica>;
  readonly table: GroupTable;
  readonly telemetry: Telemetry;
  readonly directory: Pick<GroupDirectory, 'get' | 'entries' | 'founders'>;
  readonly host: GroupHost;
  /** Calls `barrierPassed` when this node's copy of the directory is certain to be current. */
  readonly awaitBarrier: (groupIdx: number) => void;
  /** Calls `reconcile` after a while. */
  readonly reconcileLater: (groupIdx: number) => void;
  /** Bootstraps the directory, unless it exists. */
  readonly bootstrapDirectory: () => void;
  /** Called when the group's state on this node has changed, so that waiting calls are checked again. */
  readonly changed: (groupIdx: number) => void;
}

const NOTHING: StoredReplica = { stored: undefined, tail: [] };

/**
 * The proof that allows a replica to be deleted: the directory, or a quorum of the group, has recorded the end of the
 * group or of this node's membership.
 */
const SETTLED: Proof = { kind: 'removal', isSettled: true };

const NOT_SET_ASIDE =
  'a replica that a repair has shut out could not be set aside. It stays on the disk, and its group cannot run on this node. Remove the cause and restart the node, or keep its folder and replace the node (docs/recovery.md, "After the repair")';

export class GroupReconciler {
  readonly #parts: GroupReconcilerParts;
  /** Groups that are on disk and do not run. */
  readonly #onDisk: Map<number, StoredReplica>;
  /** Groups that are being ended or deleted. */
  readonly #leaving = new Set<number>();
  /**
   * Groups that have ended while one of their machines is still busy. That machine may write to files that the group's
   * next incarnation would use, so the next incarnation has to wait.
   */
  readonly #lingering = new Set<number>();
  /** Groups that this node is a member of but cannot run, and why. */
  readonly #failed = new Map<number, { readonly life: number; readonly error: GaiosError }>();
  /** Initial groups that neither the options nor the disk name. Peers have bootstrapped them with this node as a member. */
  readonly #met = new Set<number>();
  /** Initial groups that peers want to bootstrap together with this node. */
  readonly #missed = new Set<number>();
  /**
   * For each group that has ended on this node: the sequence numbers of proposals and requests from which a new replica
   * of the group must continue.
   */
  readonly #numbers = new Map<number, Numbers>();
  /** Number of initial groups, according to the disk. */
  readonly #storedCount: number;
  #hasBegun = false;

  constructor(parts: GroupReconcilerParts) {
    this.#parts = parts;
    this.#onDisk = new Map(parts.stored);
    this.#storedCount = initialCount(1, parts.stored);
  }

  /** Number of initial groups, as far as this node knows. The options count only until group 0 is bootstrapped. */
  get groupCount(): number {
    const { groupCount, table } = this.#parts;
    const bootstrapped = bootstrappedCount(table.at(0)?.view.configuration) ?? groupCount;
    const running = table.all.filter(({ bootstrap, historyId }) => bootstrap.life === 0 && historyId !== 0);
    const known = [...this.#met, ...running.map(({ groupIdx }) => groupIdx)];
    return known.reduce(
      (count, groupIdx) => Math.max(count, groupIdx + 1),
      Math.max(bootstrapped, this.#storedCount),
    );
  }

  /**
   * Starts group 0 and the initial groups that certainly exist: all of them on a new node, and later those that were
   * bootstrapped. The directory tells what became of the others.
   */
  begin(): void {
    // Count the node as new only if group 0 has nothing at all on disk. Even a first instance that this disk has merely
    // accepted may be chosen, and may name fewer groups than the options do.
    const isNew = endOf(this.#onDisk.get(0) ?? NOTHING) === 0;
    const { groupCount, host, bootstrap } = this.#parts;
    const starting = Array.from({ length: groupCount }, (_, groupIdx) => groupIdx).filter((groupIdx) => {
      const { life, historyId } = storedIncarnation(this.#onDisk.get(groupIdx) ?? NOTHING);
      return groupIdx === 0 || (life === 0 && (isNew || historyId !== 0));
    });
    // Validate the machines of all groups before starting any. If one group's machines are refused, the machines of the
    // other groups must not have changed their files.
    for (const groupIdx of starting) host.prepare(groupIdx, bootstrap);
    for (const groupIdx of starting) this.#startInitial(groupIdx);
  }

  /**
   * Called when this node has replayed the directory from its disk. If there is no directory, the missing initial
   * groups are queued to start, once a read barrier has confirmed that there is none.
   */
  directoryRead(): void {
    this.#hasBegun = true;
    const { directory, groupCount, table } = this.#parts;
    if (directory.entries.length > 0) return;
    for (let groupIdx = 1; groupIdx < groupCount; groupIdx++) {
      if (table.at(groupIdx) === undefined) this.#parts.awaitBarrier(groupIdx);
    }
  }

  /**
   * Queues the start of an initial group that a peer has mentioned, and that this node does not know. That happens if
   * this node's options name fewer groups than the cluster began with, and its disk is new.
   */
  met(groupIdx: number): void {
    if (groupIdx > GROUP_IDX_MAX || this.#met.has(groupIdx)) return;
    this.#met.add(groupIdx);
    this.#parts.awaitBarrier(groupIdx);
  }

  /**
   * Queues the start of an initial group that a peer waits to bootstrap with this node. This node did not start the
   * group, because its options name fewer groups, or because its disk had nothing of the group and there was a
   * directory already.
   */
  missed(groupIdx: number): void {
    if (this.#missed.has(groupIdx) || groupIdx >= Math.max(this.#parts.groupCount, this.groupCount)) return;
    this.#missed.add(groupIdx);
    this.#parts.awaitBarrier(groupIdx);
  }

  /**
   * Starts the group if it should run here. Called after `awaitBarrier`, once this node's copy of the directory is
   * known to have been current at some time since that call.
   */
  barrierPassed(groupIdx: number): void {
    const { directory, table } = this.#parts;
    const entry = directory.get(groupIdx);
    if (table.at(groupIdx) !== undefined || this.#leaving.has(groupIdx)) return;
    if (entry !== undefined) this.#reconcileDisk(entry, true);
    else if (directory.entries.length === 0 && groupIdx < this.groupCount) this.#startInitial(groupIdx);
  }

  /** Starts, drains, ends or deletes this node's replica of a group, as the group's entry in the directory demands. */
  reconcile(groupIdx: number): void {
    const entry = this.#parts.directory.get(groupIdx);
    if (entry === undefined || groupIdx === 0 || this.#leaving.has(groupIdx)) return;
    const running = this.#parts.table.at(groupIdx);
    if (running === undefined) this.#reconcileDisk(entry);
    else if (running.bootstrap.life < entry.life || entry.state === 'destroyed') this.#end(running, entry);
    else if (this.#missedRepair(running, entry)) this.#end(running, entry);
    else if (
      !this.#mayBootstrap(entry, running) &&
      hasLeft(entry, this.#parts.nodeId, running.view.configuration)
    )
      this.#leave(running, entry);
    else running.draining = entry.state === 'draining';
  }

  /**
   * Whether a replica must end because it took part in a generation that a repair has ended. That holds even if the
   * directory lists this node again: together with other such replicas, it could continue a second history.
   */
  #missedRepair({ groupIdx, view }: Group, entry: GroupEntry): boolean {
    if (!view.bound || !isSuperseded(entry, view.configuration)) return false;
    if (!this.#parts.host.pendingRepair.covers(groupIdx)) return true;
    // Keep the replica for its pending repair, but check again later, since this node may still discard that repair.
    this.#parts.reconcileLater(groupIdx);
    return false;
  }

  /**
   * Whether a replica may hold writes that a repair has lost, because it was a member in a generation that the repair
   * has ended. This is false for a new replica, which only passes through former generations as it learns the log.
   */
  #isShutOut(groupIdx: number, own: Configuration | undefined): boolean {
    const { directory, nodeId, storageId } = this.#parts;
    const disk = own && memberOf(own, nodeId)?.storageId;
    return (disk === storageId || disk === '') && isSuperseded(directory.get(groupIdx), own);
  }

  #leave(group: Group, entry: GroupEntry): void {
    const { groupIdx, membership } = group;
    const { configuration } = group.view;
    const isSettled = !this.#isRemovalUnreported(entry, configuration) || membership.isSettled(configuration);
    if (!mayDelete({ kind: 'replica' }, { kind: 'removal', isSettled })) {
      membership.askHowFar();
      return this.#parts.reconcileLater(groupIdx);
    }
    // If this node is carrying out the change itself, end the group only after the caller has been told that the change
    // is done.
    if (!membership.isChanging(() => this.reconcile(groupIdx))) this.#end(group, entry);
  }

  /**
   * Whether this disk's own log has removed the disk at a later version than the directory's entry has. The entry may
   * then date from before this node joined, and does not prove that a quorum has stored the removal (M5).
   */
  #isRemovalUnreported(entry: GroupEntry, own: Configuration | undefined): boolean {
    const { version = 0, formerDisks = [] } = own ?? {};
    return (
      version > entry.version && !isSuperseded(entry, own) && formerDisks.includes(this.#parts.storageId)
    );
  }

  /**
   * Whether this node may be one of the initial voters of a group that has not reported to the directory yet. A node
   * that joins the cluster later also starts all initial groups, but only to learn their logs.
   */
  #mayBootstrap({ version }: GroupEntry, { bootstrap }: Group): boolean {
    const { nodeId, hadLog } = this.#parts;
    if (version > 0 || hadLog) return false;
    return bootstrap.members.some((member) => member.nodeId === nodeId && member.role === 'voter');
  }

  /** Whether this node still has anything of this incarnation of a group, or of an older one. */
  hasData(groupIdx: number, incarnation: number): boolean {
    if (this.#leaving.has(groupIdx)) return true;
    const running = this.#parts.table.at(groupIdx);
    const disk = this.#onDisk.get(groupIdx);
    return (
      (running !== undefined && running.bootstrap.life <= incarnation) ||
      (disk !== undefined && storedIncarnation(disk).life <= incarnation)
    );
  }

  /**
   * Whether this incarnation of a group has ended on this node, so that this disk never votes in it again. Call it only
   * for a group that does not run here.
   */
  isOver(groupIdx: number, incarnation: number): boolean {
    const entry = this.#parts.directory.get(groupIdx);
    if (entry === undefined || incarnation !== entry.life) return incarnation < (entry?.life ?? 0);
    return entry.state === 'destroyed' || !isMember(entry, this.#parts.nodeId);
  }

  /**
   * Deletes what is left of a group that has ended here. That may be files that belong to no log, or a removed replica
   * that stays only because there is no directory. In the second case, it creates the directory first, since the next
   * start would otherwise take the deleted group for a new one.
   */
  dropLeftovers(groupIdx: number): void {
    const { directory, table } = this.#parts;
    const entry = directory.get(groupIdx);
    if (entry === undefined && table.at(groupIdx)?.isRemoved === true) this.#parts.bootstrapDirectory();
    if (entry === undefined || table.at(groupIdx) !== undefined || this.hasData(groupIdx, Infinity)) return;
    if (this.isOver(groupIdx, entry.life)) this.#drop(groupIdx, SETTLED);
  }

  /** The groups whose machines could not be created, except those that only wait for a resource and will be retried. */
  get failed(): number[] {
    return [...this.#failed].flatMap(([groupIdx, { error }]) => (isShortage(error) ? [] : groupIdx));
  }

  /** Returns the error that tells a caller why a group does not run here. */
  absence(groupIdx: number): GaiosError {
    const { table, directory } = this.#parts;
    const entry = directory.get(groupIdx);
    const failed = this.#failed.get(groupIdx);
    if (failed !== undefined) return failed.error;
    if (entry === undefined) {
      const facts = { groupIdx, groupCount: table.size };
      const detail = `there is no group ${groupIdx} here${this.#groupCountAdvice(groupIdx)}`;
      return new GaiosError('UNKNOWN_GROUP', detail, { facts });
    }
    const { state, gid, members } = entry;
    if (state === 'destroyed')
      return new GaiosError('UNKNOWN_GROUP', 'the group was destroyed', { facts: { groupIdx, state, gid } });
    if (!isMember(entry, this.#parts.nodeId)) return this.#notMember(entry);
    const detail = 'this node does not run the group yet';
    return new GaiosError('UNKNOWN_GROUP', detail, { facts: { groupIdx, state, gid, members } });
  }

  /**
   * Returns advice to raise `groupCount`, if a class spreads its keys over more groups than the options create. That is
   * how a key can lead to a group that does not exist. Otherwise returns ''.
   */
  #groupCountAdvice(groupIdx: number): string {
    const { table, groupCount } = this.#parts;
    const machine = table
      .at(0)
      ?.machines.users()
      .find((each) => groupIdx >= groupCount && groupIdx < keyGroupsOf(each));
    if (machine === undefined) return '';
    const groups = keyGroupsOf(machine);
    return `. ${classInWords(machine)} has \`static groups = ${groups}\`, so raise the option groupCount from ${groupCount} to ${groups}`;
  }

  #notMember({ groupIdx, gid, members }: GroupEntry): GaiosError {
    const advice = this.#parts.isSpread ? ", or give the nodes the option placement: 'everywhere'" : '';
    const detail = `this node is not a member of group ${groupIdx}. Call the group through a handle, such as node.stateMachine(smId, { groupIdx })${advice}`;
    return new GaiosError('NOT_A_MEMBER', detail, { facts: { groupIdx, gid, members } });
  }

  #reconcileDisk(entry: GroupEntry, directoryIsCurrent = false): void {
    const { groupIdx } = entry;
    const stored = this.#onDisk.get(groupIdx);
    const disk = stored === undefined ? undefined : storedIncarnation(stored);
    // If the group is over here, delete any partly received checkpoint. A new replica has no log until its first
    // checkpoint is installed, so it can leave such files behind. They are never the last copy of anything, so the
    // directory need not be current for this.
    if (disk === undefined && this.isOver(groupIdx, entry.life)) this.#parts.host.dropPartial(groupIdx);
    const isOld = disk !== undefined && !isSameIncarnation(disk, entry);
    if (isOld && disk.life > entry.life) return;
    if (isOld || (disk !== undefined && entry.state === 'destroyed'))
      return void this.#drop(groupIdx, SETTLED);
    if (entry.state === 'destroyed') return void this.#failed.delete(groupIdx);
    if (disk !== undefined && hasLeft(entry, this.#parts.nodeId, disk.configuration)) {
      const isSettled = !this.#isRemovalUnreported(entry, disk.configuration);
      const log = { ...disk, chosenUpTo: stored === undefined ? 0 : endOf(stored) };
      if (this.#drop(groupIdx, { kind: 'removal', isSettled }, log)) return;
      // The removal is not known to be settled. So go on to start the group, since only a running group can ask the
      // members, and check again later.
      this.#parts.reconcileLater(groupIdx);
    }
    // Only a node without data counts as outside the group here. Any data that is still on disk at this point is newer
    // than the directory, and says that this node is or was a member.
    const isOut = disk === undefined && !isMember(entry, this.#parts.nodeId);
    // `isByOptions`: this is an initial group whose members have never changed, so its members start it from their
    // options.
    const isByOptions =
      entry.life === 0 && entry.version === 0 && disk === undefined && !this.#met.has(groupIdx);
    if (isByOptions && directoryIsCurrent && this.#missed.has(groupIdx) && !isOut)
      return this.#startInitial(groupIdx);
    if (isOut || (isByOptions && (this.#hasBegun || groupIdx >= this.#parts.groupCount))) return;
    if (disk === undefined && !directoryIsCurrent) return this.#parts.awaitBarrier(groupIdx);
    const bootstrap = bootstrapOf(entry, this.#parts.nodeId, this.#parts.directory.founders(groupIdx));
    this.#start(groupIdx, bootstrap, entry.state === 'draining');
    const started = this.#parts.table.at(groupIdx);
    if (started !== undefined && this.#missedRepair(started, entry)) this.#end(started, entry);
  }

  #startInitial(groupIdx: number): void {
    const { bootstrap, groupCount: initialGroups } = this.#parts;
    const group = this.#make(
      groupIdx,
      groupIdx === 0 && initialGroups > 1 ? { ...bootstrap, initialGroups } : bootstrap,
    );
    this.#onDisk.delete(groupIdx);
    this.#parts.table.add(group);
    this.#parts.host.started(group);
  }

  #start(groupIdx: number, bootstrap: GroupBootstrap, draining: boolean): void {
    const { table, telemetry } = this.#parts;
    const failed = this.#failed.get(groupIdx);
    const hasFailed = failed?.life === bootstrap.life;
    if ((hasFailed && !isShortage(failed.error)) || this.#lingering.has(groupIdx)) return;
    try {
      const group = this.#make(groupIdx, bootstrap);
      this.#onDisk.delete(groupIdx);
      this.#failed.delete(groupIdx);
      group.draining = draining;
      table.add(group);
      this.#parts.host.started(group);
    } catch (cause) {
      const { kind, life } = bootstrap;
      const facts = { groupIdx, kind };
      const isTyped = cause instanceof GaiosError && cause.code === 'UNKNOWN_KIND';
      const isRefused = cause instanceof GaiosError && cause.code === 'INVALID_ARGUMENT';
      const detail = `the state machines of the group could not be created${isRefused ? `: ${cause.message}` : ''}`;
      const error = isTyped ? cause : new GaiosError('GROUP_STOPPED', detail, { facts, cause });
      this.#failed.set(groupIdx, { life, error });
      if (!isShortage(error)) return telemetry.emit('groupStopped', { groupIdx, error });
      if (!hasFailed)
        telemetry.log('warn', 'a group is waiting until its machines can open their files', {
          groupIdx,
          error,
        });
      this.#parts.reconcileLater(groupIdx);
    }
  }

  #make(groupIdx: number, bootstrap: GroupBootstrap): Group {
    const { hadLog, host, directory } = this.#parts;
    const numbers = this.#numbers.get(groupIdx);
    const { gid = 0, version = 0 } = (groupIdx === 0 ? undefined : directory.get(groupIdx)) ?? {};
    // An empty replica of an existing group must not vote before the directory's version (`joinsAt`). This disk may
    // have had a replica of the group before, of which no trace is left.
    const empty = version === 0 ? NOTHING : { ...NOTHING, joinsAt: { gid, version } };
    const onDisk = this.#onDisk.get(groupIdx) ?? empty;
    const stored = numbers === undefined ? onDisk : { ...onDisk, numbers };
    return host.make(groupIdx, bootstrap, hadLog && bootstrap.life === 0 ? { ...stored, hadLog } : stored);
  }

  #end(group: Group, entry: GroupEntry): void {
    const { groupIdx, bootstrap } = group;
    const isGone = entry.state === 'destroyed' || bootstrap.life < entry.life;
    const code: EndCode = isGone ? 'GROUP_DESTROYED' : 'NOT_A_MEMBER';
    const facts = { groupIdx, gid: group.historyId };
    // Mark the group as leaving before anything else. Code that is told of the end calls `reconcile` again, and must
    // not delete the group a second time.
    this.#leaving.add(groupIdx);
    group.retire(isGone ? new GaiosError(code, undefined, { facts }) : this.#notMember(entry), code);
    this.#numbers.set(groupIdx, group.view.numbers);
    this.#parts.table.delete(groupIdx);
    this.#parts.host.ended(group);
    if (!isGone) this.#parts.host.left(group, entry);
    void this.#delete(group);
  }

  async #delete(group: Group): Promise<void> {
    const { groupIdx } = group;
    const { host, telemetry } = this.#parts;
    if (await host.idle(group)) return void this.#drop(groupIdx, SETTLED, group.view);
    this.#lingering.add(groupIdx);
    const detail =
      'a state machine is still busy for a group that has ended: the next group with this index has to wait';
    telemetry.log('warn', detail, { groupIdx });
    await new Promise<void>((resolve) => void this.#drop(groupIdx, SETTLED, group.view, resolve));
    await host.outlast(group);
    this.#lingering.delete(groupIdx);
    this.reconcile(groupIdx);
  }

  /**
   * Deletes the group's data, or sets it aside if a repair has shut the replica out. Returns false, and does nothing,
   * if `mayDelete` does not accept the proof.
   */
  #drop(groupIdx: number, proof: Proof, log?: DroppedLog, dropped?: () => void): boolean {
    if (!mayDelete({ kind: 'replica' }, proof)) return false;
    if (this.#parts.table.at(groupIdx) !== undefined)
      throw new InvariantViolation('a group is deleted only after it has ended', { groupIdx });
    this.#leaving.add(groupIdx);
    const { host, telemetry } = this.#parts;
    const drop = (): Promise<void> =>
      host.drop(groupIdx, log, () => {
        this.#onDisk.delete(groupIdx);
        this.#leaving.delete(groupIdx);
        this.reconcile(groupIdx);
        this.#parts.changed(groupIdx);
        dropped?.();
      });
    const isShutOut = this.#isShutOut(groupIdx, log?.configuration);
    if (log === undefined || mayDelete({ kind: 'replica', isShutOut }, proof)) void drop();
    else
      void host
        .setAside(groupIdx, log.historyId)
        .then(drop, (error: unknown) => telemetry.log('error', NOT_SET_ASIDE, { groupIdx, error }));
    return true;
  }
}

const isMember = ({ members }: GroupEntry, nodeId: number): boolean =>
  members.some((member) => member.nodeId === nodeId);

/** Whether a repair has ended the generation of this configuration. */
const isSuperseded = (entry: GroupEntry | undefined, own: Configuration | undefined): boolean =>
  own !== undefined && entry?.formerGids?.includes(own.gid) === true;

/**
 * Whether the node has left the group. The node's own log can overrule the directory, because it may have a newer
 * membership: the directory is not told when only a disk is bound. Comparing versions is not enough, though. They are
 * instance numbers, and a repair may continue from an earlier instance than the directory has. So if the log says that
 * the directory's generation is over, the log counts as newer.
 */
const hasLeft = (entry: GroupEntry, nodeId: number, own: Configuration | undefined): boolean => {
  if (isMember(entry, nodeId)) return false;
  if (isSuperseded(entry, own)) return true;
  const { version = 0, members = [], outgoing = [], formerEras = [] } = own ?? {};
  const isYounger = version > entry.version || formerEras.some(({ gid }) => gid === entry.gid);
  return !isYounger || ![...members, ...outgoing].some((member) => member.nodeId === nodeId);
};
