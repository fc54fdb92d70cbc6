/**
 * Fetches a checkpoint for a group when its peers no longer have the log that it needs. It takes the steps that policy.ts
 * decides on, and has the checkpoint installed. Then it reports its progress to the sender, which keeps its log until this
 * node has caught up.
 *
 *   idle ── need ──▶ asking ──▶ receiving ──▶ installing ──▶ catching up ──▶ idle
 *                      ▲  │ none       │ failed, abandoned
 *                      └──┴── waiting ◀┘
 *                               └── not needed any more ──▶ idle
 */

import { GaiosError, InvariantViolation, type Random } from '@gaios/sm-base';
import { afterFailure, nextStep, type Offer, type Situation } from './policy.ts';
import type { CheckpointMessageOf } from './messages.ts';
import type { TransferOptions } from '../base/options.ts';
import { Receiver, timesOf, type ReceiverEnd, type ReceiverPorts } from './receiver.ts';
import { ReceivingFolder } from './staging.ts';
import { internalsOf, pinFor, type Pin } from '../store/store.ts';
import type { StoredCheckpoint } from '../store/stored.ts';
import { Alarm } from '../base/time.ts';

export interface FetcherPorts extends ReceiverPorts {
  readonly groupIdx: number;
  readonly random: Random;
  /** The group's history id, or 0 while an empty node does not know it yet. */
  historyId(): number;
  /**
   * Returns all other nodes that may have a checkpoint, connected or not. The fetcher waits up to `offersMs` for their
   * offers.
   */
  peers(): readonly number[];
  /** Whether the link to a peer loses many packets. If absent, no link does. */
  isLossy?(peer: number): boolean;
  chosenUpTo(): number;
  /**
   * Whether this node still needs a checkpoint, because it cannot get the missing log from its peers. If the method is
   * absent, the answer is yes.
   */
  isNeeded?(): boolean;
  /** Whether this node no longer depends on the log that the sender keeps for it. */
  isCaughtUp(): boolean;
  /** Replaces the group's state by the checkpoint. If this rejects, the error is reported and the call is repeated. */
  install(checkpoint: StoredCheckpoint): Promise<void>;
}

export interface AdmissionPort {
  /**
   * Whether the node has a free slot to receive this checkpoint. If not, the fetcher goes idle until the next call of
   * `need`.
   */
  admits?(offer: Offer): boolean;
}

export type FetcherState = 'idle' | 'asking' | 'waiting' | 'receiving' | 'installing' | 'catching-up';

export class Fetcher {
  readonly #ports: FetcherPorts & AdmissionPort;
  readonly #options: TransferOptions;
  readonly #alarm: Alarm;
  readonly #offers = new Map<number, Offer>();
  /** For each peer that owes an answer, the time of the first request that it has not answered. */
  readonly #unanswered = new Map<number, number>();
  readonly #failures = new Map<number, number>();
  #state: FetcherState = 'idle';
  #round = 0;
  #askedMs = -Infinity;
  /** The pause before the peers are asked again. It doubles with each attempt. */
  #restMs = 0;
  #attempts = 0;
  #receiver: Receiver | undefined;
  #folder: ReceivingFolder | undefined;
  #hasSoughtPartial = false;
  #isSeekingPartial = false;
  #useBase = true;
  /**
   * The checkpoint that is received but not installed yet. It is pinned, because newer checkpoints of this node could
   * otherwise displace it.
   */
  #ready: Pin | undefined;
  #source: { readonly from: number; readonly transfer: number; readonly id: string } | undefined;
  #stopped = false;

  constructor(ports: FetcherPorts, options: TransferOptions) {
    this.#ports = ports;
    this.#options = options;
    this.#alarm = new Alarm(ports.time, () => this.#onAlarm());
  }

  get state(): FetcherState {
    return this.#state;
  }

  /**
   * Whether the fetcher is examining a checkpoint that an earlier process has partly received. It asks its peers right
   * afterwards.
   */
  get isLooking(): boolean {
    return this.#isSeekingPartial;
  }

  /** Starts to fetch a checkpoint for the group. Further calls have no effect until the checkpoint is installed. */
  need(): void {
    if (this.#stopped || (this.#state !== 'idle' && this.#state !== 'catching-up')) return;
    this.#attempts = 0;
    void this.#ask();
  }

  offered(from: number, message: CheckpointMessageOf<'CheckpointOffer'>): void {
    const historyId = this.#ports.historyId();
    this.#unanswered.delete(from);
    if (message.round !== this.#round || (historyId !== 0 && message.gid !== historyId)) return;
    const { id, instanceId, minChosen, bytes, load, isLeader } = message;
    this.#offers.set(from, { from, id, instanceId, minChosen, bytes, load, isLeader });
    if (this.#isChoosing) this.#decide();
  }

  /** Handles a message from a sender. If it belongs to another transfer, the answer makes the sender stop. */
  received(
    from: number,
    message:
      | CheckpointMessageOf<'SendFile'>
      | CheckpointMessageOf<'AskForHashes'>
      | CheckpointMessageOf<'RefuseCheckpoint'>,
  ): void {
    const receiver = this.#receiver;
    if (receiver?.from === from && receiver.transfer === message.transfer) return receiver.received(message);
    if (message.kind === 'RefuseCheckpoint') return;
    // If this transfer is complete, the last acknowledgement was lost. Repeat it.
    const isThrough = this.#source?.from === from && this.#source.transfer === message.transfer;
    const { groupIdx, transfer } = message;
    const answer =
      isThrough && message.kind === 'SendFile'
        ? ({ verdict: 'ok', next: message.seq + 1, reason: 'none' } as const)
        : ({ verdict: 'fail', next: 0, reason: 'unknown-transfer' } as const);
    this.#ports.send(from, { kind: 'SendFileAck', groupIdx, transfer, ...answer });
  }

  reconnected(peer: number): void {
    if (this.#receiver?.from === peer) this.#receiver.reconnected();
    else if (this.#isChoosing && this.#ports.peers().includes(peer)) this.#askPeer(peer);
    else if (this.#state === 'catching-up' && this.#source?.from === peer) this.#report();
  }

  /**
   * Call when `isCaughtUp` has become true. The fetcher then reports to the sender at once, instead of waiting for its
   * timer.
   */
  caughtUp(): void {
    if (this.#stopped || this.#state !== 'catching-up') return;
    this.#alarm.cancel();
    this.#report();
  }

  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#alarm.cancel();
    await this.#receiver?.stop();
    await this.#folder?.close();
    this.#letGo();
  }

  get #isChoosing(): boolean {
    const isFree = !this.#stopped && !this.#isSeekingPartial && this.#ready === undefined;
    return isFree && (this.#state === 'asking' || this.#state === 'waiting');
  }

  #onAlarm(): void {
    if (this.#state === 'installing') this.#renewHold();
    else if (this.#state === 'catching-up') this.#report();
    else if (this.#ready !== undefined) void this.#install(this.#ready.checkpoint);
    else this.#decide();
  }

  #decide(): void {
    const step = nextStep(this.#situation, this.#options);
    this.#alarm.cancel();
    if (step.kind === 'wait') {
      if (this.#receiver === undefined) this.#state = step.isForOffers ? 'asking' : 'waiting';
      this.#alarm.in(Math.ceil(step.forMs));
    } else if (step.kind !== 'take') void (step.kind === 'ask' ? this.#ask() : this.#receiver?.stop());
    else if (this.#ports.admits?.(step.offer) === false) this.#state = 'idle';
    else this.#receive(step.offer, 1);
  }

  get #situation(): Situation {
    const ports = this.#ports;
    const nowMs = ports.time.nowMs();
    const transfer = this.#receiver && { from: this.#receiver.from, ...timesOf(this.#receiver) };
    const peers = [...new Set([...ports.peers(), ...(transfer ? [transfer.from] : [])])].map((nodeId) => {
      const sinceMs = this.#unanswered.get(nodeId);
      return {
        nodeId,
        isUp: ports.isUp?.(nodeId) !== false,
        isLossy: ports.isLossy?.(nodeId) === true,
        offer: this.#offers.get(nodeId),
        unansweredMs: sinceMs === undefined ? undefined : nowMs - sinceMs,
        failures: this.#failures.get(nodeId) ?? 0,
      };
    });
    const wanted = { chosenUpTo: ports.chosenUpTo(), resumeId: this.#folder?.id ?? '' };
    return { peers, transfer, askedMs: nowMs - this.#askedMs, restMs: this.#restMs, ...wanted };
  }

  /**
   * Asks all peers for offers. Before the first round, it opens any checkpoint that an earlier process has partly
   * received, so that the transfer can be resumed.
   */
  async #ask(): Promise<void> {
    const { groupIdx, store, time } = this.#ports;
    // Check whether a checkpoint is still needed, since a peer may have had the missing log after all.
    const isNeeded = this.#ports.isNeeded?.() !== false;
    this.#alarm.cancel();
    [this.#state, this.#isSeekingPartial] = ['waiting', true];
    if (!isNeeded) await this.#removePartial();
    else if (!this.#hasSoughtPartial)
      this.#folder = await ReceivingFolder.resume(store, groupIdx).catch(() => undefined);
    this.#hasSoughtPartial ||= isNeeded;
    this.#isSeekingPartial = false;
    if (this.#stopped) return this.#folder?.close();
    if (!isNeeded) return void (this.#state = 'idle');
    this.#offers.clear();
    [this.#askedMs, this.#restMs] = [time.nowMs(), this.#nextRestMs()];
    this.#ports.event({ kind: 'asking', groupIdx, round: ++this.#round });
    for (const peer of this.#ports.peers()) this.#askPeer(peer);
    this.#decide();
  }

  #nextRestMs(): number {
    const { retryMinMs, retryMaxMs } = this.#options;
    const restMs = Math.min(retryMaxMs, retryMinMs * 2 ** Math.min(this.#attempts++, 20));
    return Math.max(1, restMs * (0.5 + this.#ports.random.next() / 2));
  }

  #askPeer(peer: number): void {
    const { groupIdx } = this.#ports;
    const historyId = this.#ports.historyId();
    const chosenUpTo = this.#ports.chosenUpTo();
    if (!this.#unanswered.has(peer)) this.#unanswered.set(peer, this.#ports.time.nowMs());
    this.#ports.send(peer, {
      kind: 'AskForCheckpoint',
      groupIdx,
      gid: historyId,
      round: this.#round,
      chosenUpTo,
    });
  }

  /** Starts to receive an offered checkpoint. `takes` counts the attempts with this offer, including this one. */
  #receive(offer: Offer, takes: number): void {
    const { groupIdx, random, store } = this.#ports;
    const { from, id } = offer;
    if (this.#receiver !== undefined) throw new InvariantViolation('one transfer at a time', { groupIdx });
    this.#state = 'receiving';
    const transfer = random.nextInteger();
    const folder = this.#folder?.id === id ? this.#folder : undefined;
    if (store.get(groupIdx, id) !== undefined)
      return void this.#takeOwn(offer, transfer, store.pin(groupIdx, id));
    const newest = this.#useBase ? store.newest(groupIdx) : undefined;
    const base = newest && pinFor(store, newest, { holder: 'transfer', nodeId: from });
    const task = { groupIdx, historyId: this.#ports.historyId(), from, transfer, id, folder, base };
    // The partial folder of another checkpoint is useless now. It is removed when the new transfer begins.
    if (folder === undefined) void this.#folder?.close();
    this.#folder = undefined;
    this.#ports.event({ kind: 'receiving', groupIdx, from, id });
    this.#receiver = new Receiver(this.#ports, this.#options, task, (end) => {
      this.#receiver = undefined;
      this.#alarm.cancel();
      if ('received' in end) this.#received(offer, transfer, end.received);
      else this.#ended(offer, takes, end, base !== undefined);
    });
    this.#alarm.in(this.#options.offersMs);
    this.#receiver.start();
  }

  /**
   * Uses the offered checkpoint without a transfer, because it is already on this disk. It is verified first, because
   * the log that it replaces will be deleted. If it is damaged, it is received again.
   */
  async #takeOwn(offer: Offer, transfer: number, own: Pin): Promise<void> {
    try {
      const damage = await this.#ports.store.removeIfDamaged(own.checkpoint);
      if (damage === undefined) {
        await this.#removePartial();
        return this.#received(offer, transfer, own);
      }
      own.release();
      if (this.#stopped) return;
      this.#tellFailed(offer, 'hash', damage);
      this.#receive(offer, 1);
    } catch (error) {
      own.release();
      if (this.#stopped) return;
      this.#tellFailed(offer, 'io', error);
      this.#turnFrom(offer.from);
    }
  }

  /** Removes a partly received checkpoint. It may be large, and there may never be another transfer that resumes it. */
  async #removePartial(): Promise<void> {
    const { store, groupIdx } = this.#ports;
    await this.#folder?.close();
    // Remove the files even if `#folder` is undefined, since a transfer that has failed at its beginning leaves some.
    await internalsOf(store)
      .removePartial(groupIdx)
      .catch(() => {});
    this.#folder = undefined;
  }

  #ended(offer: Offer, takes: number, end: Exclude<ReceiverEnd, { received: Pin }>, usedBase: boolean): void {
    const { reason, error } = end;
    this.#folder = end.folder;
    if (this.#stopped) return;
    this.#tellFailed(offer, reason, error);
    const failure = { offer, reason, takes, usedBase };
    const { next, distrustsBase } = afterFailure(failure, this.#situation, this.#options);
    if (distrustsBase) this.#useBase = false;
    if (next === 'retake') this.#receive(offer, takes + 1);
    else this.#turnFrom(offer.from, next === 'blame' ? 1 : 0);
  }

  /**
   * Drops the offer of a peer whose transfer has failed, and chooses again. The offers of the other peers still count
   * if they are recent.
   */
  #turnFrom(peer: number, failures = 0): void {
    this.#failures.set(peer, (this.#failures.get(peer) ?? 0) + failures);
    if (this.#ports.time.nowMs() - this.#askedMs >= this.#options.offersMs) this.#offers.clear();
    this.#offers.delete(peer);
    this.#decide();
  }

  #tellFailed({ from: peer, id }: Pick<Offer, 'from' | 'id'>, reason: string, error: unknown): void {
    const { groupIdx } = this.#ports;
    this.#ports.event({ kind: 'failed', side: 'receiver', groupIdx, peer, id, reason, error });
  }

  #received({ from, id }: Offer, transfer: number, received: Pin): void {
    this.#source = { from, transfer, id };
    this.#ready = received;
    this.#folder = undefined;
    this.#useBase = true;
    this.#ports.event({ kind: 'received', groupIdx: this.#ports.groupIdx, from, id });
    if (this.#stopped) this.#letGo();
    else void this.#install(received.checkpoint);
  }

  async #install(checkpoint: StoredCheckpoint): Promise<void> {
    const { groupIdx } = this.#ports;
    const { id } = checkpoint;
    const from = this.#source?.from ?? 0;
    if (this.#ready?.checkpoint !== checkpoint)
      throw new InvariantViolation('a checkpoint is held while it is installed', { groupIdx, id });
    this.#state = 'installing';
    this.#renewHold();
    try {
      await this.#ports.install(checkpoint).finally(() => this.#alarm.cancel());
    } catch (error) {
      // The group has stopped and needs no checkpoint.
      if (this.#stopped || (error instanceof GaiosError && error.code === 'CLOSED')) return;
      this.#tellFailed({ from, id }, 'install', error);
      this.#state = 'waiting';
      if (!(error instanceof GaiosError && error.code.startsWith('CHECKPOINT_')))
        return this.#alarm.in(this.#nextRestMs());
      // The checkpoint itself is bad or gone. Fetch it again, or another one.
      this.#letGo();
      return this.#turnFrom(from, 1);
    }
    this.#letGo();
    if (this.#stopped) return;
    this.#failures.clear();
    // Set the state before the event `installed`, whose listener gives the free transfer slot to another group.
    this.#state = 'catching-up';
    this.#ports.event({ kind: 'installed', groupIdx, from, id });
    this.#report();
  }

  /**
   * Asks the sender to keep its log from the checkpoint on, and repeats that for as long as the installation takes. The
   * request leaves out the log that this node has learned in the meantime. A state machine may never finish loading,
   * and the sender must not keep that log forever.
   */
  #renewHold(): void {
    if (this.#ready === undefined) return;
    const { instanceId } = this.#ready.checkpoint.manifest;
    this.#sayInstalled(false, Math.max(instanceId, this.#ports.chosenUpTo()));
    this.#alarm.in(this.#options.reportMs);
  }

  #letGo(): void {
    this.#ready?.release();
    this.#ready = undefined;
  }

  #report(): void {
    const caughtUp = this.#ports.isCaughtUp();
    this.#sayInstalled(caughtUp, this.#ports.chosenUpTo());
    if (!caughtUp) return this.#alarm.in(this.#options.reportMs);
    const { groupIdx } = this.#ports;
    const { from = 0, id = '' } = this.#source ?? {};
    this.#ports.event({ kind: 'caughtUp', groupIdx, from, id });
    this.#state = 'idle';
  }

  #sayInstalled(caughtUp: boolean, chosenUpTo: number): void {
    if (this.#source === undefined) return;
    const { groupIdx } = this.#ports;
    const { from, transfer } = this.#source;
    const historyId = this.#ports.historyId();
    this.#ports.send(from, {
      kind: 'InstalledCheckpoint',
      groupIdx,
      gid: historyId,
      transfer,
      chosenUpTo,
      caughtUp,
    });
  }
}
