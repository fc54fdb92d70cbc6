/**
 * The checkpoints of one group on this node. Puts together the parts that start the group from a checkpoint, make
 * checkpoints, get them from other nodes, and delete log.
 */

import { CHECKPOINT_SM_ID, GaiosError, type StateMachine } from '@gaios/sm-base';
import type { StoredReplica } from '@gaios/core';
import {
  Alarm,
  join,
  machineFolder,
  needsReplay,
  type CheckpointMessage,
  type ForkNote,
  type Pin,
  type StoredCheckpoint,
} from '@gaios/checkpoint';
import type { AuditedCheckpoints } from '../audits/types.ts';
import type { LocalCheckpoint } from '../execution/installation.ts';
import { machinesAhead, setAsideAhead } from './ahead-of-log.ts';
import type { CheckpointStatus } from '../api/checkpoint-types.ts';
import { candidates, isUnusable, localCheckpoint, verifiedForStart } from './startup.ts';
import { GroupCleaning } from './cleaning.ts';
import { CheckpointCreation } from './creation.ts';
import type { CheckpointMarker } from './marker.ts';
import { GroupPurge } from './purge.ts';
import { GroupReplay } from './replay.ts';
import { infoOf, type CheckpointedGroup, type CheckpointShared } from './types.ts';
import { CheckpointTransfer } from './transfer.ts';
import { followLoads, followReading, followReplay } from './load-progress.ts';

/** Time until the replay tries again to read a checkpoint. */
const REPLAY_RETRY_MS = 10_000;

export class GroupCheckpoints implements AuditedCheckpoints {
  readonly creation: CheckpointCreation;
  readonly cleaning: GroupCleaning;
  readonly replay: GroupReplay;
  readonly transfer: CheckpointTransfer;
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #replayTo: number;
  #hasBegun = false;
  /** The instance of an upgrade that still has to be dealt with, or 0. */
  #upgradedAt = 0;
  /**
   * The checkpoint of the start. It stays pinned, since a machine may take long to load it, and newer ones may be made
   * meanwhile.
   */
  #starting: Pin | undefined;
  #members: readonly number[] = [];
  readonly #replayAgain: Alarm;
  /** The checkpoints made here may hold the state in which this replica differs. */
  #isSuspect = false;
  /** The start has loaded no checkpoint, since none could be trusted. */
  #isUnloaded = false;
  #hasMade = false;
  #ended: Promise<void> | undefined;
  #noting: Promise<void> | undefined;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, stored: StoredReplica) {
    this.#shared = shared;
    this.#group = group;
    this.#replayTo = stored.stored?.meta.chosenUpTo ?? 0;
    this.replay = new GroupReplay(shared, group);
    this.#replayAgain = new Alarm(shared.time, () => this.#beginReplay());
    this.transfer = new CheckpointTransfer({
      shared,
      group,
      has: () => this.#has,
      // The log on disk may contain the report that this replica differs. So it must be executed first.
      isSound: () => !this.#isSuspect && !group.audit.forks.isSuspect && group.hasReplayed,
      install: (checkpoint, from) => this.#install(checkpoint, from),
      lost: () => this.creation.owe(),
      wanted: (above) => this.creation.wanted(above),
    });
    this.creation = new CheckpointCreation(shared, group, this.replay, () => {
      this.#hasMade = true;
      this.cleaning.made();
    });
    this.cleaning = new GroupCleaning(shared, group, {
      holds: () => [...this.transfer.holds(), ...this.#replayHold],
      releaseBelow: (instanceId) => this.transfer.releaseBelow(instanceId),
    });
    const marker = group.machines.get(CHECKPOINT_SM_ID) as CheckpointMarker;
    marker.onTake = (instanceId) => {
      group.audit.comparison.marked(instanceId);
      if (instanceId > this.#replayTo) this.creation.marked(instanceId);
    };
    marker.onReport = (report, instanceId) => {
      if (instanceId > this.#replayTo) group.audit.comparison.checkpointRounds.heard(report);
    };
    group.audit.attach(this);
    this.#begin(stored);
  }

  get groupIdx(): number {
    return this.#group.groupIdx;
  }

  get audit(): CheckpointedGroup['audit'] {
    return this.#group.audit;
  }

  get purge(): GroupPurge {
    return new GroupPurge(this.#shared, this.#group, this);
  }

  get #stopped(): boolean {
    return this.#ended !== undefined;
  }

  /**
   * Whether the group needs a checkpoint of another node to continue: its log does not reach back to what it has
   * executed, its next value is damaged everywhere, or its machines differ from those of the others.
   */
  get isLost(): boolean {
    const { isStopped, executor, lacksRow } = this.#group;
    return this.#hasBegun && !isStopped && (executor.lacksLog || lacksRow || executor.differs);
  }

  get status(): CheckpointStatus {
    const { replayer } = this.replay;
    const comparison = this.audit.comparison.checkpointRounds.status;
    return {
      stored: this.#shared.store.list(this.groupIdx).map(infoOf),
      making: this.creation.isUnderWay,
      ...(comparison && { comparison }),
      receiving: this.transfer.state,
      sending: this.transfer.sending,
      holdLogCount: this.cleaning.holdLogCount,
      cleanerPaused: this.cleaning.isPaused,
      ...(replayer === undefined
        ? {}
        : { replayer: { instanceId: replayer.instanceId, paused: replayer.isPaused } }),
      notOfferedBy: this.creation.without,
    };
  }

  get executedSoFar(): { readonly instances: number; readonly bytes: number } {
    const { executedUpTo, openedBytes } = this.#group.executor;
    return { instances: executedUpTo, bytes: openedBytes };
  }

  executed(): void {
    if (!this.#hasBegun) return;
    this.replay.advance();
    this.cleaning.executed();
    this.creation.executed();
    if (this.#upgradedAt > 0) this.#replaceOldLog();
  }

  /** The log up to this instance needs an older version of a machine, which the user will want to delete. */
  upgraded(instanceId: number): void {
    this.#upgradedAt = Math.max(this.#upgradedAt, instanceId);
    this.executed();
  }

  #replaceOldLog(): void {
    const instanceId = this.#upgradedAt;
    if (this.#group.executor.executedUpTo < instanceId) return;
    this.#upgradedAt = 0;
    if (this.#newest < instanceId) this.creation.owe();
    this.cleaning.release(instanceId);
  }

  machineAdded(): void {
    if (this.#hasBegun) this.#beginReplay();
  }

  receive(from: number, message: CheckpointMessage): void {
    if (!this.#group.isStopped) this.transfer.receive(from, message);
  }

  /** Log is not kept for nodes that have left. */
  membersChanged(): void {
    const now = this.#group.members.map(({ nodeId }) => nodeId);
    this.transfer.forget((nodeId) => now.includes(nodeId), this.#members);
    this.#members = now;
    this.cleaning.membersChanged();
    void this.#removeForeign();
  }

  /** Resolves when nothing is being written any more. */
  stop(): Promise<void> {
    return (this.#ended ??= this.#end());
  }

  async #end(): Promise<void> {
    this.#replayAgain.cancel();
    this.creation.stop();
    this.cleaning.stop();
    const replayed = this.replay.stop();
    await this.transfer.stop();
    await this.creation.idle();
    await replayed;
    // The next start would otherwise find the note while it is being removed.
    if (this.#noting !== undefined) await this.#noting;
  }

  /**
   * Only a checkpoint above this instance helps the group. While one is being loaded, the log that follows it counts.
   */
  get #has(): number {
    const { view, executor } = this.#group;
    if (!this.isLost || executor.isRestoring) return view.chosenUpTo;
    const differsAt = this.#shared.store.differsAt(this.groupIdx);
    const haltedAt = executor.differs ? (executor.stall?.instanceId ?? 0) : 0;
    return Math.max(executor.executedUpTo, view.minChosen - 2, differsAt - 1, haltedAt - 1);
  }

  get #replayHold(): readonly number[] {
    const { replayer } = this.replay;
    return replayer === undefined ? [] : [replayer.instanceId + 1];
  }

  // ---------------------------------------------------------------- when this replica differs

  /** This replica differs from the others, and needs a checkpoint of theirs. */
  differs(): void {
    const { audit, executor } = this.#group;
    if (!audit.forks.trustsDisk) this.distrust(executor.stall?.instanceId ?? 0);
    if (this.areOffered) this.#shared.needs(this.groupIdx);
  }

  distrust(instanceId: number): void {
    this.#isSuspect = true;
    this.transfer.withdraw();
    this.creation.abort();
    // Without checkpoints, only executing the log from its beginning can help.
    if (this.areOffered) this.#note(instanceId);
  }

  async trust(): Promise<void> {
    this.#isSuspect = false;
    this.#note(0);
    if (!this.#isUnloaded) return;
    this.#isUnloaded = false;
    await this.#group.installations.begin(this.#prepare([]));
    this.#starting?.release();
  }

  get areOffered(): boolean {
    return this.creation.without.length === 0;
  }

  get hasMade(): boolean {
    return this.#hasMade || this.creation.isUnderWay;
  }

  get isReceiving(): boolean {
    return this.transfer.state === 'receiving' || this.transfer.state === 'installing';
  }

  get note(): ForkNote | undefined {
    return this.#shared.store.forkNote(this.groupIdx);
  }

  writeNote(note: ForkNote | undefined): void {
    if (this.#stopped) return;
    if (note?.isSuspect === true) this.transfer.withdraw();
    this.#noting = this.#shared.store
      .setForkNote(this.groupIdx, note)
      .catch((error: unknown) => this.#notRecorded(error));
  }

  request(): void {
    this.creation.request();
  }

  async withFolder<T>(instanceId: number, smId: number, use: (directory: string) => Promise<T>): Promise<T> {
    const { id, folder, manifest } = await this.creation.at(instanceId);
    if (manifest.machines.find((each) => each.smId === smId)?.instanceId !== instanceId)
      throw new GaiosError('CHECKPOINT_AHEAD', 'the checkpoint has the state of a later instance');
    const pin = this.#shared.store.pin(this.groupIdx, id);
    try {
      return await use(join(folder, machineFolder(smId)));
    } finally {
      pin.release();
    }
  }

  // ---------------------------------------------------------------- the start

  /** Does whatever takes time before anything is executed. Most groups have nothing to do, and begin at once. */
  #begin(stored: StoredReplica): void {
    const { store } = this.#shared;
    const { installations, view } = this.#group;
    const checkpoints = store.list(this.groupIdx);
    const { above, usable } = candidates(checkpoints, view);
    const loaded = above === undefined ? usable : [...usable, above];
    const ahead = machinesAhead(this.#group, stored, loaded);
    const minChosen = stored.stored?.meta.minChosen ?? 1;
    const hasNothing = checkpoints.length === 0 && store.differsAt(this.groupIdx) === 0;
    if (hasNothing && minChosen <= 1 && ahead.length === 0) return this.#begun();
    const found = this.#prepare(ahead);
    void installations.begin(found.catch(() => undefined)).then(
      () => this.#begun(),
      () => {},
    );
    found.catch((error: unknown) => this.#group.stop(error));
  }

  /** Records for the next start where this replica differs; 0: it does not differ. */
  #note(differsAt: number): void {
    this.#shared.store
      .setDiffersAt(this.groupIdx, differsAt)
      .catch((error: unknown) => this.#notRecorded(error));
  }

  #notRecorded(error: unknown): void {
    const facts = { groupIdx: this.groupIdx, error };
    this.#shared.telemetry.log(
      'warn',
      'could not record for the next start whether this replica differs',
      facts,
    );
  }

  #begun(): void {
    if (this.#stopped || this.#hasBegun) return;
    this.#hasBegun = true;
    this.#starting?.release();
    this.#beginReplay();
    followReplay(this.#shared, this.#group, this.#replayTo);
    this.creation.begin(this.#newest);
    this.cleaning.begin();
    if (this.isLost) {
      this.#group.waitsForCheckpoint();
      this.#shared.needs(this.groupIdx);
    }
    this.executed();
  }

  /** Begins the replay if a machine needs it and it has not begun yet. */
  #beginReplay(): void {
    const { machines, executor, view } = this.#group;
    if (this.replay.replayer !== undefined || executor.lacksLog || !machines.users().some(needsReplay))
      return;
    const from = this.#newestUsable;
    if (from !== undefined) void this.#beginReplayAt(from);
    else if (view.minChosen <= 1) this.replay.begin();
  }

  async #beginReplayAt(checkpoint: StoredCheckpoint): Promise<void> {
    const { groupIdx } = this.#group;
    try {
      const local = await localCheckpoint(this.#shared, this.#group, checkpoint);
      if (this.#stopped || this.replay.replayer !== undefined) return;
      // If a newer checkpoint was made meanwhile, the log after this one may be deleted.
      if (checkpoint === this.#newestUsable) this.replay.begin(local);
      else this.#beginReplay();
    } catch (error) {
      if (this.#stopped) return;
      this.#shared.telemetry.log('warn', 'the checkpoint replayer cannot start', { groupIdx, error });
      this.#replayAgain.in(REPLAY_RETRY_MS);
    }
  }

  /**
   * The newest checkpoint from which the log continues. It names every machine that had an operation up to it, so a
   * machine that was added later has missed nothing.
   */
  get #newestUsable(): StoredCheckpoint | undefined {
    return candidates(this.#shared.store.list(this.groupIdx), this.#group.view).usable[0];
  }

  get #newest(): number {
    const { executor } = this.#group;
    const made = this.#shared.store
      .list(this.groupIdx)
      .filter(({ manifest }) => manifest.instanceId <= executor.executedUpTo);
    return made.at(-1)?.manifest.instanceId ?? 0;
  }

  async #prepare(ahead: readonly StateMachine[]): Promise<LocalCheckpoint | undefined> {
    const { view } = this.#group;
    await setAsideAhead(this.#group, ahead, this.#shared.telemetry);
    await this.#removeForeign();
    const { store } = this.#shared;
    const differsAt = store.differsAt(this.groupIdx);
    const sound = store.list(this.groupIdx).filter(({ manifest }) => manifest.instanceId >= differsAt);
    const { above, usable } = candidates(sound, view);
    if (above !== undefined && (await this.#finish(above))) return undefined;
    for (const checkpoint of usable) {
      const local = await this.#verified(checkpoint);
      if (local === undefined) continue;
      this.#repaired(checkpoint);
      this.replay.begin(local);
      return local;
    }
    this.#isUnloaded = differsAt > 0;
    if (this.#isUnloaded) this.#group.audit.beginStopped(differsAt);
    return undefined;
  }

  /**
   * Installs a checkpoint above the log. Its installation was interrupted, or it holds more than this log knows to be
   * chosen. Returns false if another checkpoint is needed.
   */
  async #finish(checkpoint: StoredCheckpoint): Promise<boolean> {
    const local = await this.#verified(checkpoint);
    if (local === undefined) return false;
    const { verdict, finished } = this.#group.installations.start(local);
    if (verdict === 'unfit') await this.#remove(checkpoint, new Error('it does not fit this log'));
    if (verdict !== 'installed') return verdict === 'stopped';
    this.replay.begin(local);
    const pin = this.#starting;
    this.#starting = undefined;
    void finished.then(() => pin?.release());
    void finished.then(() => this.#installed(checkpoint, 0));
    return true;
  }

  /**
   * Returns the checkpoint if it is intact, as far as this start needs it, and removes it otherwise. This is checked
   * first because an installation deletes the log that the checkpoint replaces.
   */
  async #verified(checkpoint: StoredCheckpoint): Promise<LocalCheckpoint | undefined> {
    const { store } = this.#shared;
    // It may have been removed in favour of a newer one.
    if (store.get(this.groupIdx, checkpoint.id) === undefined) return undefined;
    const pin = store.pin(this.groupIdx, checkpoint.id);
    try {
      const local = await followReading(this.#shared, 'verify', checkpoint, () =>
        verifiedForStart(this.#shared, this.#group, checkpoint),
      );
      this.#starting = pin;
      return followLoads(this.#shared, checkpoint, local);
    } catch (error) {
      pin.release();
      if (!isUnusable(error)) throw error;
      await this.#remove(checkpoint, error);
      return undefined;
    }
  }

  async #removeForeign(): Promise<void> {
    const { view } = this.#group;
    const { foreign } = candidates(this.#shared.store.list(this.groupIdx), view);
    for (const checkpoint of foreign) {
      await this.#remove(checkpoint, new Error('it belongs to another incarnation of the group'));
    }
  }

  /**
   * The machines have the state of this checkpoint now. Removes checkpoints that were made here while this replica may
   * have differed.
   */
  #repaired({ manifest }: StoredCheckpoint, from = 0): void {
    const { store } = this.#shared;
    const differsAt = store.differsAt(this.groupIdx);
    if (manifest.instanceId < differsAt) return;
    this.#isSuspect = this.#isUnloaded = false;
    const made = store.list(this.groupIdx).filter((each) => each.manifest.instanceId < differsAt);
    for (const each of made) void this.#remove(each, new Error('this replica differed from the others'));
    this.#note(0);
    if (differsAt > 0 || from > 0) this.#group.audit.replaced();
  }

  async #remove({ id }: StoredCheckpoint, error: unknown): Promise<void> {
    this.#shared.telemetry.emit('checkpointRemoved', { groupIdx: this.groupIdx, id, error });
    await this.#shared.store.remove(this.groupIdx, id).catch(() => {});
  }

  // ---------------------------------------------------------------- of another node

  async #install(checkpoint: StoredCheckpoint, from: number): Promise<void> {
    const { installations, view, executor } = this.#group;
    const { instanceId } = checkpoint.manifest;
    // Otherwise an operation of the replay could get into the loaded state.
    const ready = (): Promise<void> => this.replay.stop();
    const local = followLoads(
      this.#shared,
      checkpoint,
      await localCheckpoint(this.#shared, this.#group, checkpoint, ready),
    );
    if (instanceId <= view.chosenUpTo) {
      if (!this.isLost) return;
      // The log has everything above the checkpoint. Only the executed state is missing.
      await installations.begin(local);
    } else {
      const verdict = await installations.install(local);
      if (verdict === 'stopped') throw new GaiosError('CLOSED');
      if (verdict === 'unfit') {
        await this.#remove(checkpoint, new Error('it does not fit this log'));
        throw new GaiosError('CHECKPOINT_DAMAGED', 'it does not fit this log', {
          facts: { id: checkpoint.id },
        });
      }
      if (verdict === 'known') return;
    }
    if (executor.executedUpTo < instanceId) throw new GaiosError('CLOSED');
    this.replay.begin(local);
    this.#installed(checkpoint, from);
  }

  #installed(checkpoint: StoredCheckpoint, from: number): void {
    const { id, manifest } = checkpoint;
    const { instanceId } = manifest;
    // The node may have closed before the state was loaded.
    if (this.#stopped || this.#group.executor.executedUpTo < instanceId) return;
    this.#repaired(checkpoint, from);
    this.creation.begin(instanceId);
    this.#shared.telemetry.emit('checkpointInstalled', { groupIdx: this.groupIdx, from, id, instanceId });
    this.cleaning.begin();
  }
}
