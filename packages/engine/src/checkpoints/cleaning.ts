/**
 * Deletes a group's log up to its newest checked checkpoint, at a limited rate, as far as the table of holds and the gate
 * allow. It gathers the facts that `Cleaner` decides on. Idle groups have no timer.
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

/** Sizes of the log are known to this share of the smallest bound, but within these limits. */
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
   * What peers have reported. A follower hears nothing from other followers, so it asks them while there is something
   * to delete.
   */
  readonly #reports = new Map<number, { readonly identity: Identity; readonly chosenUpTo: number }>();
  /** The sizes of the log's stretches. Undefined until the group has a state. */
  #sizes: LogSizes | undefined;
  /**
   * Log from before the start is measured only after a new checkpoint. Most of it is covered by then, and a start of a
   * thousand groups does not read all their logs.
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
    // A start holds only a part of the log, so that a node that restarts often still deletes the rest.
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
   * Stops holding the log up to this instance. Once a checkpoint covers that log, it is kept only for those who are
   * reading it.
   */
  release(instanceId: number): void {
    this.#releasedUpTo = Math.max(this.#releasedUpTo, instanceId);
    this.check();
  }

  /** A machine was upgraded at this instance, and its old class can go only when the log up to there is deleted. */
  upgraded(instanceId: number): void {
    this.#upgradedAt = Math.max(this.#upgradedAt, instanceId);
  }

  stop(): void {
    this.#stopped = true;
    this.#alarm.cancel();
  }

  /** Call when execution begins, or goes on behind a checkpoint. */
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

  /** Call when this node has made a checkpoint, or its room is short. The size of the log matters then. */
  review(): void {
    if (this.#measuring === 'no') this.#measuring = 'due';
    this.check();
  }

  /** Call when a peer reports how far it is. */
  heard(identity: Identity, { gid, chosenUpTo }: FactMessageOf<'Facts'>): void {
    if (this.#stopped || gid !== this.#group.view.gid || !this.#isMember(identity.nodeId)) return;
    this.#reports.set(identity.nodeId, { identity, chosenUpTo });
    // A receiver that has restarted never reports that it has caught up.
    this.#holds.advance(identity.nodeId, chosenUpTo);
    if (this.#alarm.isSet) this.check();
  }

  /** Forgets the report of a node that has left. If it comes back, it starts anew, even within one process. */
  forget(nodeId: number): void {
    this.#reports.delete(nodeId);
  }

  /** Call when more log may have become useless, or when it is time. */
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

  /** Deletes as much as the gate allows. An unchecked checkpoint may be damaged, and would need the log for a rebuild. */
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

  /** Purges and upgrades wait for the old log to go. A receiver that is no member may never say that it has that log. */
  #releaseStrangers(): void {
    this.#holds.end(({ holder, nodeId = 0 }) => holder === 'receiver' && !this.#isMember(nodeId));
  }

  /** The log that is written during a transfer grows with the checkpoint, so the bound does, too. */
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

  /** Reads log from before the start, at the pace of deletion, for as long as it is kept only for lack of its size. */
  async #measure(): Promise<void> {
    const { time, cleaner } = this.#shared;
    this.#measuring = 'reading';
    for (let floor = this.#unmeasuredFrom; floor !== undefined; floor = this.#unmeasuredFrom) {
      try {
        await this.#sizes?.measure((range) => this.#group.logRepair.read(range), floor);
      } catch {
        // The read has reported the damage. The next checkpoint leads to another attempt.
        break;
      }
      await sleep(time, cleaner.intervalMs);
      this.check();
    }
    this.#measuring = 'no';
  }

  /** The first instance that is kept, if the log from there on is not measured and may exceed its bound. */
  get #unmeasuredFrom(): number | undefined {
    if (this.#stopped || this.#group.isStopped || this.#sizes === undefined) return undefined;
    const newest = this.#loaded.at(-1)?.manifest.instanceId ?? 0;
    const isBySize = ({ holder }: Hold): boolean =>
      holder === 'reserve' ? this.#reserveBytes < Infinity : ['peer', 'archive', 'start'].includes(holder);
    const from = Math.max(this.#group.view.minChosen, heldFrom(this.#implied.filter(isBySize)));
    return from <= Math.min(newest, this.#sizes.unmeasuredUpTo) ? from : undefined;
  }

  /**
   * The limit on the reserve's size. A user who has raised only `holdLogCount` wants that many instances, so the default of
   * `holdLogBytes` does not apply.
   */
  get #reserveBytes(): number {
    if (this.#shared.shortage() !== undefined) return 0;
    const { reserve } = this.#shared.logBytes;
    const { holdLogCount, holdLogBytes } = optionRows;
    return this.holdLogCount > holdLogCount.default && reserve === holdLogBytes.default ? Infinity : reserve;
  }

  /** Looks again for as long as there is log that only the pace, or a hold that ends by itself, keeps. */
  #arm({ checkpointInstanceId }: LogFacts, holds: readonly Hold[]): void {
    const lasting = holds.filter(({ holder }) => holder === 'reserve' || holder === 'only voter');
    const wanted = Math.min(checkpointInstanceId + 1, heldFrom(lasting));
    const { minChosen } = this.#group.view;
    if (wanted <= minChosen) return this.#alarm.cancel();
    this.#alarm.in(heldFrom(holds) > minChosen ? this.#shared.cleaner.intervalMs : TIMEOUTS.pollMs);
    this.#ask(holds, wanted);
  }

  /** Asks the nodes for which log below this instance is held how far they are. */
  #ask(holds: readonly Hold[], below: number): void {
    const { time, isUp, askHowFar } = this.#shared;
    const nodeIds = holds.flatMap(({ nodeId = 0, logFrom = below }) =>
      logFrom < below && isUp(nodeId) ? nodeId : [],
    );
    if (nodeIds.length === 0 || time.nowMs() < this.#askedMs + TIMEOUTS.askPeersMs) return;
    this.#askedMs = time.nowMs();
    for (const nodeId of new Set(nodeIds)) askHowFar(nodeId, this.#group);
  }

  /** The checkpoints that count, oldest first. A received one counts only when its state is loaded. */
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
    // A node that reaches nobody may be refused because its disk is an old copy. If such a copy gained commits of its own,
    // the others would no longer recognise it (identity/rollback-detector.ts). Its log does not grow anyway.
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

  /** A report counts only for the process that runs there now. Another process may have lost some of the log. */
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
