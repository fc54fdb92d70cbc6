/**
 * Deletes a group's log up to its newest checked checkpoint, at a limited rate, as far as the table of holds and
 * `mayDelete` allow. This class gathers the facts, and `Cleaner` decides on them. A group with nothing to delete has no
 * timer.
 */

import type { Identity } from '@gaios/sm-base';
import type { FactMessageOf } from '@gaios/config-sm';
import { isStateOf } from '@gaios/core';
import { isOnlyVoter } from '@gaios/core/internal';
import { Alarm, Cleaner, sleep, type StoredCheckpoint } from '@gaios/checkpoint';
import {
  binding,
  heldFrom,
  impliedHolds,
  internalsOf,
  mayDelete,
  TIMEOUTS,
} from '@gaios/checkpoint/internal';
import type { Cause, Hold, Holds, LogFacts } from '@gaios/checkpoint/internal';
import type { CheckpointChecks } from './checks.ts';
import { LogSizes } from './log-sizes.ts';
import type { GroupReplay } from './replay.ts';
import { optionRows } from '../api/tuning.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

/**
 * The precision with which the log's size is tracked: this share of the smallest limit in bytes, but between `bytesMin`
 * and `bytesMax`.
 */
const GRAIN = { share: 1 / 64, bytesMin: 256, bytesMax: 1024 * 1024 };

export class GroupCleaning {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #holds: Holds;
  readonly #replay: GroupReplay;
  readonly #settledMs: number;
  readonly #startedAt: number;
  readonly #checks: CheckpointChecks;
  readonly #cleaner: Cleaner;
  readonly #alarm: Alarm;
  /**
   * The progress that each peer has reported. A follower gets no messages from other followers, so it asks them while
   * it has log to delete.
   */
  readonly #reports = new Map<number, { readonly identity: Identity; readonly chosenUpTo: number }>();
  /** Tracks how many bytes each part of the log has. Undefined until `begin` is called. */
  #sizes: LogSizes | undefined;
  /**
   * The state of the measurement of log that was written before this process started. That log is read only after a new
   * checkpoint. Most of it can simply be deleted by then, and a node that starts a thousand groups does not read all
   * their logs.
   */
  #measuring: 'no' | 'due' | 'reading' = 'no';
  #askedMs = -Infinity;
  #releasedUpTo = 0;
  #upgradedAt = 0;
  #stopped = false;

  constructor(
    shared: CheckpointShared,
    group: CheckpointedGroup,
    replay: GroupReplay,
    checks: CheckpointChecks,
  ) {
    this.#checks = checks;
    this.#shared = shared;
    this.#group = group;
    this.#replay = replay;
    this.#holds = internalsOf(shared.store).holds(group.groupIdx);
    this.#holds.implied = () => this.#implied;
    // Shortly after a start, only a part of the log is held, which depends on this checkpoint. So a node that restarts
    // often still deletes the rest.
    this.#startedAt = shared.store.newest(group.groupIdx)?.manifest.instanceId ?? 0;
    this.#settledMs = shared.time.nowMs() + shared.cleaner.settleMs;
    this.#cleaner = new Cleaner({ ...shared.cleaner, settleMs: 0 }, shared.time.nowMs());
    this.#alarm = new Alarm(shared.time, () => this.check());
  }

  get isPaused(): boolean {
    return this.#cleaner.isPaused;
  }

  get holdLogCount(): number {
    return this.#cleaner.holdLogCount;
  }

  pause(): void {
    this.#cleaner.pause();
    this.#alarm.cancel();
  }

  continue(): void {
    this.#cleaner.continue();
    this.check();
  }

  setHoldLogCount(count: number): void {
    this.#cleaner.setHoldLogCount(count);
    this.check();
  }

  /**
   * Stops keeping the log up to this instance as a reserve. Once a checkpoint covers that log, it is kept only for
   * those who are still reading it.
   */
  release(instanceId: number): void {
    this.#releasedUpTo = Math.max(this.#releasedUpTo, instanceId);
    this.check();
  }

  /**
   * Notes that a machine was upgraded at this instance. The user can drop its old class only when the log up to there
   * is deleted.
   */
  upgraded(instanceId: number): void {
    this.#upgradedAt = Math.max(this.#upgradedAt, instanceId);
  }

  stop(): void {
    this.#stopped = true;
    this.#alarm.cancel();
  }

  /** Begins to track the log's size. Call when execution begins, or continues after a checkpoint was installed. */
  begin(): void {
    const { executedUpTo: instanceId, openedBytes: bytes } = this.#group.executor;
    const { reserve, lag } = this.#shared.logBytes;
    const grainBytes = Math.max(
      GRAIN.bytesMin,
      Math.min(GRAIN.share * Math.min(reserve, lag), GRAIN.bytesMax),
    );
    this.#sizes = new LogSizes(grainBytes, { instanceId, bytes });
    this.check();
  }

  executed(): void {
    const { executedUpTo, openedBytes } = this.#group.executor;
    this.#sizes?.executed(executedUpTo, openedBytes);
  }

  /**
   * Checks what can be deleted, and also measures older log. Call when this node has made a checkpoint, or is short of
   * disk space, since the log's size matters then.
   */
  review(): void {
    if (this.#measuring === 'no') this.#measuring = 'due';
    this.check();
  }

  /** Call when a peer reports how far it is. */
  peerReported(identity: Identity, { gid, chosenUpTo }: FactMessageOf<'Facts'>): void {
    if (this.#stopped || gid !== this.#group.view.historyId || !this.#isMember(identity.nodeId)) return;
    this.#reports.set(identity.nodeId, { identity, chosenUpTo });
    // Use the report to release log that is held for this peer. A receiver of a checkpoint that has restarted never
    // says that it has caught up.
    this.#holds.advance(identity.nodeId, chosenUpTo);
    if (this.#alarm.isSet) this.check();
  }

  /**
   * Forgets the reported progress of a node that has left the group. If the node is added again, its replica starts
   * anew, even if it is still the same process.
   */
  forget(nodeId: number): void {
    this.#reports.delete(nodeId);
  }

  /**
   * Deletes the next part of the log, if any may be deleted. Call when more log may have become unneeded. The timer
   * calls it, too.
   */
  check(): void {
    if (this.#stopped || this.#group.isStopped || this.isPaused) return;
    if (this.#upgradedAt >= this.#group.view.minChosen) this.#releaseStrangers();
    this.#releaseReceivers();
    const facts = this.#facts;
    const holds = this.#holds.all;
    const below = this.#cleaner.next({ ...facts, holds: [heldFrom(holds)] }, this.#shared.time.nowMs());
    if (below !== undefined) this.#truncate(below, 'retention');
    this.#arm(facts, holds);
    if (this.#measuring === 'due') void this.#measure();
  }

  /** Deletes the log below this instance for a purge. Returns false if no checkpoint covers it, or it is held. */
  cut(below: number): boolean {
    this.#releaseStrangers();
    this.#truncate(below, 'purge');
    this.#ask(binding(this.#holds.all, 'purge'), below);
    return below <= this.#group.view.minChosen;
  }

  /**
   * Deletes the log below `wanted`, as far as `mayDelete` allows. Only a checked checkpoint can replace log, since an
   * unchecked one may be damaged, and the log would then be needed to rebuild the state.
   */
  #truncate(wanted: number, cause: Cause): void {
    const { telemetry } = this.#shared;
    const { groupIdx, view, replica } = this.#group;
    const before = view.minChosen;
    for (const [at, checkpoint] of this.#loaded.toReversed().entries()) {
      const { instanceId } = checkpoint.manifest;
      const below = Math.min(wanted, instanceId + 1);
      const proof = { kind: 'successor', instanceId, isChecked: this.#checks.isChecked(checkpoint) } as const;
      if (below <= before) return;
      if (mayDelete({ kind: 'log', below }, proof, this.#holds.all, cause)) {
        if (!replica.truncate(below)) return;
        this.#sizes?.truncated(below);
        telemetry.count('gaios_cleaned_instances_total', below - before);
        return telemetry.emit('logCleaned', { groupIdx, minChosen: below });
      }
      if (at === 0) this.#checks.begin(checkpoint);
    }
  }

  /**
   * Ends the holds for checkpoint receivers that are not members. Purges and upgrades wait for the old log to be
   * deleted, and such a receiver may never report that it has that log.
   */
  #releaseStrangers(): void {
    this.#holds.end(({ holder, nodeId = 0 }) => holder === 'receiver' && !this.#isMember(nodeId));
  }

  /**
   * Ends the holds for checkpoint receivers that have fallen too far behind. The limit grows with the checkpoint's
   * size, because more log is written during a longer transfer.
   */
  #releaseReceivers(): void {
    const newest = this.#loaded.at(-1)?.manifest;
    if (newest === undefined) return;
    const { logBytes, telemetry } = this.#shared;
    const from = this.#firstWithin(newest.instanceId, logBytes.transfer + newest.bytesTotal);
    const isTooFar = ({ holder, logFrom = from }: Hold): boolean => holder === 'receiver' && logFrom < from;
    for (const { nodeId: peer } of this.#holds.end(isTooFar)) {
      const message =
        'a node that is receiving a checkpoint has fallen behind by more than checkpointHoldBytes of log, and will need another checkpoint';
      telemetry.log('warn', message, { groupIdx: this.#group.groupIdx, peer });
    }
  }

  /**
   * Reads the log from before the start to learn its size, at the same pace as deletion. It goes on for as long as some
   * log is kept only because its size is unknown.
   */
  async #measure(): Promise<void> {
    const { time, cleaner } = this.#shared;
    this.#measuring = 'reading';
    for (let floor = this.#unmeasuredFrom; floor !== undefined; floor = this.#unmeasuredFrom) {
      try {
        await this.#sizes?.measure((range) => this.#group.logRepair.read(range), floor);
      } catch {
        // Stop measuring. The read has already reported the damage, and the next checkpoint triggers another attempt.
        break;
      }
      await sleep(time, cleaner.intervalMs);
      this.check();
    }
    this.#measuring = 'no';
  }

  /**
   * The first instance that is kept under a limit in bytes, if the log from there on is not fully measured and so may
   * exceed that limit. Otherwise undefined.
   */
  get #unmeasuredFrom(): number | undefined {
    if (this.#stopped || this.#group.isStopped || this.#sizes === undefined) return undefined;
    const newest = this.#loaded.at(-1)?.manifest.instanceId ?? 0;
    const isBySize = ({ holder }: Hold): boolean =>
      holder === 'reserve' ? this.#reserveBytes < Infinity : ['peer', 'archive', 'start'].includes(holder);
    const from = Math.max(this.#group.view.minChosen, heldFrom(this.#implied.filter(isBySize)));
    return from <= Math.min(newest, this.#sizes.unmeasuredUpTo) ? from : undefined;
  }

  /**
   * The limit in bytes on the log that is kept as a reserve for lagging peers. A user who has raised only
   * `holdLogCount` wants that many instances, so the default of `holdLogBytes` does not apply then.
   */
  get #reserveBytes(): number {
    if (this.#shared.shortage() !== undefined) return 0;
    const { reserve } = this.#shared.logBytes;
    const { holdLogCount, holdLogBytes } = optionRows;
    return this.holdLogCount > holdLogCount.default && reserve === holdLogBytes.default ? Infinity : reserve;
  }

  /**
   * Sets the timer for the next `check`, as long as some log is kept only by the rate limit, or by a hold that will end
   * by itself.
   */
  #arm({ checkpointInstanceId }: LogFacts, holds: readonly Hold[]): void {
    const lasting = holds.filter(({ holder }) => holder === 'reserve' || holder === 'only voter');
    const wanted = Math.min(checkpointInstanceId + 1, heldFrom(lasting));
    const { minChosen } = this.#group.view;
    if (wanted <= minChosen) return this.#alarm.cancel();
    this.#alarm.in(heldFrom(holds) > minChosen ? this.#shared.cleaner.intervalMs : TIMEOUTS.pollMs);
    this.#ask(holds, wanted);
  }

  /** Asks for the progress of each live node for which log below this instance is held. */
  #ask(holds: readonly Hold[], below: number): void {
    const { time, isUp, askHowFar } = this.#shared;
    const nodeIds = holds.flatMap(({ nodeId = 0, logFrom = below }) =>
      logFrom < below && isUp(nodeId) ? nodeId : [],
    );
    if (nodeIds.length === 0 || time.nowMs() < this.#askedMs + TIMEOUTS.askPeersMs) return;
    this.#askedMs = time.nowMs();
    for (const nodeId of new Set(nodeIds)) askHowFar(nodeId, this.#group);
  }

  /** The checkpoints that may replace log, oldest first. A received checkpoint counts only once its state is loaded. */
  get #loaded(): readonly StoredCheckpoint[] {
    const { groupIdx, view, executor } = this.#group;
    return this.#shared.store
      .list(groupIdx)
      .filter(
        ({ manifest }) =>
          isStateOf(view.configuration, manifest) && manifest.instanceId <= executor.executedUpTo,
      );
  }

  get #implied(): Hold[] {
    const { view, condition, members, replica } = this.#group;
    const { replayer } = this.#replay;
    const hasOtherVoters = !isOnlyVoter(view.configuration, this.#shared.self.nodeId);
    // A node that reaches no peer deletes nothing. The peers may be refusing it because its disk is an old copy, and if
    // that copy made commits of its own, they would no longer recognize it as old (identity/rollback-detector.ts). The
    // log of such a node does not grow anyway.
    const isAlone = members.length > 1 && hasOtherVoters && replica.peersAt().size === 0;
    const facts = this.#facts;
    const holds = impliedHolds(facts, { ...this.#shared.cleaner, holdCount: this.holdLogCount });
    const logFrom = view.minChosen;
    if (this.isPaused) holds.push({ holder: 'operator', logFrom });
    if (isAlone && facts.checkpointInstanceId > 0) holds.push({ holder: 'isolation', logFrom });
    if (condition.now.kind === 'damaged') holds.push({ holder: 'rebuild', logFrom });
    if (replayer !== undefined) holds.push({ holder: 'replayer', logFrom: replayer.instanceId + 1 });
    return holds;
  }

  get #facts(): LogFacts {
    const { groupIdx, view, members, replica, bootstrap, logRepair } = this.#group;
    const { self, store, time, logBytes, holdOf } = this.#shared;
    const older = this.#loaded.map(({ manifest }) => manifest.instanceId);
    const newest = older.pop() ?? 0;
    const heard = replica.peersAt();
    const { level, freeBytes = Infinity } = this.#shared.shortage() ?? {};
    const lagBytes = Math.min(logBytes.lag, freeBytes / 2);
    const isLow = level === 'low' || level === 'full';
    const archive = holdOf(groupIdx, bootstrap.life);
    const archiveFrom = Math.max((archive?.copiedUpTo ?? Infinity) + 1, view.minChosen);
    const isWithinShare = archiveFrom >= this.#firstWithin(newest, lagBytes * (archive?.share ?? 1));
    return {
      minChosen: view.minChosen,
      checkpointInstanceId: newest,
      older,
      releasedUpTo: this.#releasedUpTo,
      holdFrom: this.#firstWithin(newest, this.#reserveBytes),
      lagFrom: this.#firstWithin(newest, lagBytes),
      archiveFrom: isWithinShare ? archiveFrom : Infinity,
      lostUpTo: logRepair.lostUpTo,
      needsOlder: !isLow && store.keep > 1 && isOnlyVoter(view.configuration, self.nodeId),
      startedAt: !isLow && time.nowMs() < this.#settledMs ? this.#startedAt : undefined,
      holds: [],
      peers: members.flatMap(({ nodeId }) => {
        const chosenUpTo = Math.max(heard.get(nodeId) ?? 0, this.#reportedBy(nodeId));
        return nodeId === self.nodeId ? [] : { nodeId, chosenUpTo, isLive: heard.has(nodeId) };
      }),
    };
  }

  #firstWithin(upTo: number, bytesMax: number): number {
    return this.#sizes?.firstWithin(upTo, bytesMax) ?? 1;
  }

  /**
   * Returns the progress that a peer has reported, or 0. A report counts only while the same process runs as that peer,
   * since a new process may have lost some of the log.
   */
  #reportedBy(nodeId: number): number {
    const report = this.#reports.get(nodeId);
    const now = this.#shared.speaker(nodeId);
    const isSame = now?.storageId === report?.identity.storageId && now?.boot === report?.identity.boot;
    return report !== undefined && isSame ? report.chosenUpTo : 0;
  }

  #isMember(nodeId: number): boolean {
    return this.#group.members.some((member) => member.nodeId === nodeId);
  }
}
