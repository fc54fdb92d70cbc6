/**
 * Deletes a group's log up to its newest checked checkpoint, at a limited rate, as far as no node needs it. The only voter
 * of a group keeps the log back to its older checkpoint, since no peer could replace a damaged one. Idle groups have no
 * timer.
 */

import type { Identity } from '@gaios/sm-base';
import type { FactMessageOf } from '@gaios/config-sm';
import { isStateOf, votersOf } from '@gaios/core';
import { Alarm, Cleaner, sleep, type CleanerFacts, type StoredCheckpoint } from '@gaios/checkpoint';
import type { CheckpointChecks } from './checks.ts';
import { LogSizes } from './log-sizes.ts';
import { optionRows } from '../api/tuning.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

/** How often to check whether the nodes that need the log have got further. */
const BLOCKED_CHECK_MS = 1_000;
/** How often to ask these nodes. A thousand groups may wait for the same slow node. */
const ASK_MS = 10_000;

/** Sizes of the log are known to this share of the smallest bound, but within these limits. */
const GRAIN = { share: 1 / 64, bytesMin: 256, bytesMax: 1024 * 1024 };

/** The transfers and the replay that need the log from a certain instance on. */
export interface Holders {
  /** The first instances that receivers of a checkpoint, or this node's own replay, still need. */
  readonly holds: () => readonly number[];
  /** Gives up the receivers that need instances below this one, and returns them. */
  readonly releaseBelow: (instanceId: number) => readonly number[];
}

interface GroupFacts extends CleanerFacts {
  readonly holdFrom: number;
  readonly peers: readonly (CleanerFacts['peers'][number] & { readonly nodeId: number })[];
}

export class GroupCleaning {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #holders: Holders;
  readonly #checks: CheckpointChecks;
  readonly #cleaner: Cleaner;
  readonly #alarm: Alarm;
  /**
   * What peers have reported. A follower hears nothing from other followers, so it asks them while there is something
   * to delete.
   */
  readonly #told = new Map<number, { readonly identity: Identity; readonly chosenUpTo: number }>();
  /** The sizes of the log's stretches. Undefined until the group has a state. */
  #sizes: LogSizes | undefined;
  /**
   * Log from before the start is measured only after a new checkpoint. Most of it is covered by then, and a start of a
   * thousand groups does not read all their logs.
   */
  #measuring: 'no' | 'due' | 'reading' = 'no';
  #askedMs = -Infinity;
  #releasedUpTo = 0;
  #stopped = false;

  constructor(
    shared: CheckpointShared,
    group: CheckpointedGroup,
    holders: Holders,
    checks: CheckpointChecks,
  ) {
    this.#checks = checks;
    this.#shared = shared;
    this.#group = group;
    this.#holders = holders;
    this.#cleaner = new Cleaner(shared.cleaner, shared.time.nowMs());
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

  stop(): void {
    this.#stopped = true;
    this.#alarm.cancel();
  }

  /** Call when execution begins, or goes on behind a checkpoint. */
  begin(): void {
    const { executedUpTo: instanceId, openedBytes: bytes } = this.#group.executor;
    const { hold, lag } = this.#shared.logBytes;
    const grainBytes = Math.max(GRAIN.bytesMin, Math.min(GRAIN.share * Math.min(hold, lag), GRAIN.bytesMax));
    this.#sizes = new LogSizes(grainBytes, { instanceId, bytes });
    this.check();
  }

  executed(): void {
    const { executedUpTo, openedBytes } = this.#group.executor;
    this.#sizes?.executed(executedUpTo, openedBytes);
  }

  /** Call when this node has made a checkpoint. */
  made(): void {
    if (this.#measuring === 'no') this.#measuring = 'due';
    this.check();
  }

  /** Call when a peer reports how far it is. */
  heard(identity: Identity, { gid, chosenUpTo }: FactMessageOf<'Facts'>): void {
    if (this.#stopped || gid !== this.#group.view.gid || !this.#isMember(identity.nodeId)) return;
    this.#told.set(identity.nodeId, { identity, chosenUpTo });
    if (this.#alarm.isSet) this.check();
  }

  /** Forgets the reports of nodes that have left. A node that comes back starts anew, even within one process. */
  membersChanged(): void {
    for (const nodeId of this.#told.keys()) if (!this.#isMember(nodeId)) this.#told.delete(nodeId);
  }

  /** Call when more log may have become useless, or when it is time. */
  check(): void {
    if (this.#stopped || this.#group.isStopped || this.isPaused) return;
    this.#releaseUpgraded();
    this.#releaseReceivers();
    const below = this.#cleaner.next(this.#facts(), this.#shared.time.nowMs());
    if (below !== undefined) this.#truncateChecked(Math.min(below, this.#keptFrom));
    this.#arm();
    if (this.#measuring === 'due') void this.#measure();
  }

  /** Deletes the log below this instance at once, also if peers lag. False if no checkpoint covers it, or it is held. */
  cut(below: number): boolean {
    if (this.#holders.holds().some((from) => from < below)) this.#releaseIfAllHave(below);
    const { minChosen, holds } = this.#facts();
    if (below <= minChosen) return true;
    return below <= Math.min(this.#checkedUpTo + 1, ...holds) && this.#truncate(below);
  }

  /**
   * A receiver that has restarted never reports that it has caught up, so its hold would last `checkpointHoldMs`. A
   * receiver that is not a member may then need another checkpoint.
   */
  #releaseIfAllHave(below: number): void {
    const facts = this.#facts();
    const having = facts.peers.filter(({ chosenUpTo }) => chosenUpTo + 1 >= below);
    const has = ({ nodeId }: { readonly nodeId: number }): boolean =>
      nodeId === this.#shared.self.nodeId || having.some((peer) => peer.nodeId === nodeId);
    if (this.#group.members.every(has)) this.#holders.releaseBelow(below);
    else this.#ask(facts, below);
  }

  /** An unchecked checkpoint may turn out damaged. Then the log is needed to rebuild the machine from an older one. */
  #truncateChecked(wanted: number): void {
    const below = Math.min(wanted, this.#checkedUpTo + 1);
    if (below < wanted && wanted > this.#group.view.minChosen)
      this.#checks.begin(this.#loaded.at(-1) as StoredCheckpoint);
    if (below > this.#group.view.minChosen) this.#truncate(below);
  }

  #truncate(below: number): boolean {
    const { telemetry } = this.#shared;
    const { groupIdx, view, replica } = this.#group;
    const before = view.minChosen;
    if (!replica.truncate(below)) return false;
    this.#sizes?.truncated(below);
    telemetry.count('gaios_cleaned_instances_total', below - before);
    telemetry.emit('logCleaned', { groupIdx, minChosen: below });
    return true;
  }

  /** The log that is written during a transfer grows with the checkpoint, so the bound does, too. */
  #releaseReceivers(): void {
    const newest = this.#loaded.at(-1)?.manifest;
    if (newest === undefined) return;
    const { logBytes, telemetry } = this.#shared;
    const bytesMax = logBytes.transfer + newest.bytesTotal;
    for (const peer of this.#holders.releaseBelow(
      this.#sizes?.firstWithin(newest.instanceId, bytesMax) ?? 1,
    )) {
      const message =
        'a node that is receiving a checkpoint has fallen behind by more than checkpointHoldBytes of log, and will need another checkpoint';
      telemetry.log('warn', message, { groupIdx: this.#group.groupIdx, peer });
    }
  }

  /** The next release waits until the log from before an upgrade is deleted, so a receiver that is silent must not hold it. */
  #releaseUpgraded(): void {
    const below = this.#releasedUpTo + 1;
    const isHeld = below > this.#group.view.minChosen && this.#holders.holds().some((from) => from < below);
    if (isHeld) this.#releaseIfAllHave(below);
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
    const facts = this.#facts();
    const isUnbounded = this.#holdBytes === Infinity;
    const holdFrom = isUnbounded ? facts.checkpointInstanceId + 1 : facts.holdFrom;
    const from = Math.max(facts.minChosen, this.#cleaner.limit({ ...facts, holdFrom, holds: [] }));
    return facts.checkpointInstanceId > 0 && from <= this.#sizes.unmeasuredUpTo ? from : undefined;
  }

  /** Whoever has raised the count wants that log, for example to read it, and has not asked for a bound. */
  get #holdBytes(): number {
    const { hold } = this.#shared.logBytes;
    const { holdLogCount, holdLogBytes } = optionRows;
    return this.holdLogCount > holdLogCount.default && hold === holdLogBytes.default ? Infinity : hold;
  }

  #arm(): void {
    const facts = this.#facts();
    const limit = Math.min(this.#keptFrom, this.#cleaner.limit(facts));
    const unheld = Math.max(limit, facts.holdFrom, facts.checkpointInstanceId + 1 - this.holdLogCount);
    const wanted = Math.min(this.#keptFrom, unheld);
    if (facts.checkpointInstanceId === 0 || wanted <= facts.minChosen) return this.#alarm.cancel();
    const { time, cleaner } = this.#shared;
    const restMs = limit > facts.minChosen ? cleaner.intervalMs : BLOCKED_CHECK_MS;
    this.#alarm.in(Math.max(restMs, this.#cleaner.dueMs - time.nowMs()));
    if (limit < wanted) this.#ask(facts, wanted);
  }

  /** Asks the nodes that may need log which could otherwise be deleted. */
  #ask({ peers }: GroupFacts, wanted: number): void {
    const nowMs = this.#shared.time.nowMs();
    if (nowMs < this.#askedMs + ASK_MS) return;
    this.#askedMs = nowMs;
    const { groupIdx, view } = this.#group;
    const { gid, configuration } = view;
    const question = { kind: 'AskForFacts', groupIdx, gid, version: configuration.version } as const;
    for (const { nodeId, chosenUpTo } of peers) {
      if (nodeId !== 0 && chosenUpTo + 1 < wanted) this.#shared.sendFacts(nodeId, question);
    }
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

  /** The first instance that the only voter keeps for its older checkpoint. Log that was released is of no use to it. */
  get #keptFrom(): number {
    if (!this.#isOnlyVoter || this.#shared.store.keep === 1) return Infinity;
    const instances = this.#loaded.map(({ manifest }) => manifest.instanceId);
    const released = this.#releasedUpTo <= (instances.at(-1) ?? 0) ? this.#releasedUpTo : 0;
    return Math.max(released, instances.at(-2) ?? 0) + 1;
  }

  get #checkedUpTo(): number {
    return this.#loaded.findLast((each) => this.#checks.isChecked(each))?.manifest.instanceId ?? 0;
  }

  #facts(): GroupFacts {
    const { view } = this.#group;
    const checkpointInstanceId = this.#loaded.at(-1)?.manifest.instanceId ?? 0;
    const holds = this.#holders.holds();
    const released = this.#releasedUpTo <= checkpointInstanceId ? this.#releasedUpTo : 0;
    return {
      minChosen: view.minChosen,
      checkpointInstanceId,
      holdFrom: Math.max(released + 1, this.#sizes?.firstWithin(checkpointInstanceId, this.#holdBytes) ?? 1),
      lagFrom: this.#sizes?.firstWithin(checkpointInstanceId, this.#shared.logBytes.lag) ?? 1,
      lostUpTo: this.#group.logRepair.lostUpTo,
      holds: this.#isAlone ? [view.minChosen, ...holds] : holds,
      peers: [...this.#group.replica.peersAt()]
        .filter(([peer]) => this.#isMember(peer))
        .map(([nodeId, heard]) => {
          const chosenUpTo = Math.max(heard, this.#toldBy(nodeId));
          return { nodeId, chosenUpTo, isLive: true };
        })
        .concat(this.#copier(checkpointInstanceId)),
    };
  }

  /** Whoever copies the log counts as one more peer, with the id 0. */
  #copier(checkpointInstanceId: number): GroupFacts['peers'] {
    const { groupIdx, bootstrap, view } = this.#group;
    const hold = this.#shared.holdOf(groupIdx, bootstrap.life);
    if (hold === undefined) return [];
    const chosenUpTo = Math.max(hold.copiedUpTo, view.minChosen - 1);
    const from = this.#sizes?.firstWithin(checkpointInstanceId, this.#shared.logBytes.lag * hold.share) ?? 1;
    return chosenUpTo + 1 < from ? [] : [{ nodeId: 0, chosenUpTo, isLive: true }];
  }

  /** A report counts only for the process that runs there now. Another process may have lost some of the log. */
  #toldBy(nodeId: number): number {
    const told = this.#told.get(nodeId);
    const now = this.#shared.speaker(nodeId);
    const isSame = now?.storageId === told?.identity.storageId && now?.boot === told?.identity.boot;
    return told !== undefined && isSame ? told.chosenUpTo : 0;
  }

  #isMember(nodeId: number): boolean {
    return this.#group.members.some((member) => member.nodeId === nodeId);
  }

  /**
   * Whether this node reaches none of the nodes that it needs. It deletes no log then. The log does not grow anyway,
   * and the others may be refusing this node because its disk is an old copy. If such a copy gained commits of its own,
   * the others would no longer recognise it (identity/rollback-detector.ts).
   */
  get #isAlone(): boolean {
    const { members, replica } = this.#group;
    return members.length > 1 && !this.#isOnlyVoter && replica.peersAt().size === 0;
  }

  get #isOnlyVoter(): boolean {
    return votersOf(this.#group.view.configuration).every((nodeId) => nodeId === this.#shared.self.nodeId);
  }
}
