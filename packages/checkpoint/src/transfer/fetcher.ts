/**
 * Fetches a checkpoint for a group when its peers no longer have the log that it needs. It asks all peers, chooses one
 * sender, receives the checkpoint and has it installed. Then it reports its progress to the sender, which keeps its log
 * until this node has caught up. It never asks while it is receiving.
 *
 *   idle ── need ──▶ asking ──▶ receiving ──▶ installing ──▶ catching up ──▶ idle
 *                      ▲  │ none       │ failed, silent
 *                      └──┴── waiting ◀┘
 *                               └── not needed any more ──▶ idle
 */

import { GaiosError, type Random } from '@gaios/sm-base';
import { chooseSender, helps, type Offer } from './sender-choice.ts';
import type { CheckpointMessageOf } from './messages.ts';
import type { TransferOptions } from '../base/options.ts';
import { Receiver, type ReceiverEnd, type ReceiverPorts } from './receiver.ts';
import { ReceivingFolder } from './staging.ts';
import type { Pin, StoredCheckpoint } from '../store/store.ts';
import { Alarm } from '../base/time.ts';

export interface FetcherPorts extends ReceiverPorts {
  readonly groupIdx: number;
  readonly random: Random;
  /** The group's gid, or 0 while an empty node does not know it yet. */
  gid(): number;
  /** All other nodes that may have a checkpoint, connected or not. Offers are awaited for `offersMs`. */
  peers(): readonly number[];
  /** Whether the link to a peer loses many packets. If absent, no link does. */
  isLossy?(peer: number): boolean;
  chosenUpTo(): number;
  /** Whether this node still cannot learn the missing log from its peers. If absent, this is assumed. */
  isNeeded?(): boolean;
  /** Whether this node no longer depends on the log that the sender keeps for it. */
  isCaughtUp(): boolean;
  /** Replaces the group's state by the checkpoint. If this rejects, the error is reported and the call is repeated. */
  install(checkpoint: StoredCheckpoint): Promise<void>;
}

export type FetcherState = 'idle' | 'asking' | 'waiting' | 'receiving' | 'installing' | 'catching-up';

export class Fetcher {
  readonly #ports: FetcherPorts;
  readonly #options: TransferOptions;
  readonly #alarm: Alarm;
  readonly #offers = new Map<number, Offer>();
  /** Peers whose transfers failed, and until when others are preferred to them. */
  readonly #failed = new Map<number, number>();
  #state: FetcherState = 'idle';
  #round = 0;
  #attempt = 0;
  #takes = 0;
  /** Whether the last transfer was refused because its offer had gone stale. */
  #wasStale = false;
  #receiver: Receiver | undefined;
  #folder: ReceivingFolder | undefined;
  #looked = false;
  #isLooking = false;
  #useBase = true;
  /** Received, but not installed yet. Pinned, because this node may make newer checkpoints in the meantime. */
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

  /** Whether it is reading what an earlier process has received, and will ask right afterwards. */
  get isLooking(): boolean {
    return this.#isLooking;
  }

  /** The group needs a checkpoint. Further calls have no effect until it is installed. */
  need(): void {
    if (this.#stopped || (this.#state !== 'idle' && this.#state !== 'catching-up')) return;
    this.#attempt = 0;
    this.#state = 'waiting';
    void this.#resumeOrAsk();
  }

  offered(from: number, message: CheckpointMessageOf<'CheckpointOffer'>): void {
    if (this.#state !== 'asking' || message.round !== this.#round) return;
    const gid = this.#ports.gid();
    if (gid !== 0 && message.gid !== gid) return;
    const { id, instanceId, minChosen, bytes, load, isLeader } = message;
    this.#offers.set(from, { from, id, instanceId, minChosen, bytes, load, isLeader });
    const peers = this.#ports.peers();
    const answered = peers.filter((peer) => this.#offers.has(peer)).length;
    if (answered === peers.length) return this.#choose();
    // The next offer would go stale in the same way, for example behind a peer that is up and does not answer.
    if (this.#wasStale && this.#best(false) !== undefined) return this.#choose();
    // Only the first round waits for peers that are down, since they may be about to connect. Offers go stale meanwhile.
    const isAwaited = (peer: number): boolean =>
      !this.#offers.has(peer) && this.#ports.isUp?.(peer) !== false;
    if (this.#round > 1 && !peers.some(isAwaited) && this.#best(false) !== undefined) return this.#choose();
    // A majority has answered, and at least one offer is suitable.
    if (2 * answered > peers.length && this.#best(true) !== undefined) this.#choose();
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
    this.#failed.delete(peer);
    if (this.#receiver?.from === peer) this.#receiver.reconnected();
    else if (this.#state === 'asking' && this.#ports.peers().includes(peer)) this.#askPeer(peer);
    else if (this.#state === 'catching-up' && this.#source?.from === peer) this.#report();
  }

  /** The answer of `isCaughtUp` has changed to yes, so the next report need not be waited for. */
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

  #onAlarm(): void {
    if (this.#state === 'asking') this.#choose();
    else if (this.#state === 'waiting') void this.#resumeOrAsk();
    else if (this.#state === 'receiving') this.#leaveLossySender();
    else if (this.#state === 'installing') this.#hold();
    else if (this.#state === 'catching-up') this.#report();
  }

  /**
   * Ends a transfer over a lossy link if a peer with a better link has made an offer, too. It does that only in the
   * first attempt, since another sender may have to start from the beginning.
   */
  #leaveLossySender(): void {
    const receiver = this.#receiver;
    if (receiver === undefined || this.#attempt > 0) return;
    if (this.#ports.isLossy?.(receiver.from) === true && this.#best(true) !== undefined) void receiver.stop();
    else this.#alarm.in(this.#options.offersMs);
  }

  /**
   * First uses what is already here: a checkpoint whose installation failed, or one that an earlier process received in
   * part.
   */
  async #resumeOrAsk(): Promise<void> {
    if (this.#ready !== undefined) return this.#install(this.#ready.checkpoint);
    // A peer had the log after all.
    if (this.#ports.isNeeded?.() === false) {
      await this.#removePartial();
      return void (this.#state = 'idle');
    }
    if (!this.#looked) {
      this.#looked = true;
      this.#isLooking = true;
      this.#folder = await ReceivingFolder.resume(this.#ports.store, this.#ports.groupIdx).catch(
        () => undefined,
      );
      this.#isLooking = false;
    }
    if (this.#stopped) return this.#folder?.close();
    this.#ask();
  }

  #ask(): void {
    const { groupIdx } = this.#ports;
    this.#state = 'asking';
    this.#offers.clear();
    const round = ++this.#round;
    this.#ports.event({ kind: 'asking', groupIdx, round });
    this.#alarm.in(this.#options.offersMs);
    for (const peer of this.#ports.peers()) this.#askPeer(peer);
  }

  #askPeer(peer: number): void {
    const { groupIdx } = this.#ports;
    const gid = this.#ports.gid();
    const chosenUpTo = this.#ports.chosenUpTo();
    this.#ports.send(peer, { kind: 'AskForCheckpoint', groupIdx, gid, round: this.#round, chosenUpTo });
  }

  /** The offer to take. `fresh` excludes peers whose transfers failed recently, and those behind a lossy link. */
  #best(fresh: boolean): Offer | undefined {
    const nowMs = this.#ports.time.nowMs();
    const peers = this.#ports.peers();
    const offers = [...this.#offers.values()].filter(
      ({ from }) =>
        peers.includes(from) &&
        this.#ports.isUp?.(from) !== false &&
        (!fresh || ((this.#failed.get(from) ?? 0) <= nowMs && this.#ports.isLossy?.(from) !== true)),
    );
    const wanted = { chosenUpTo: this.#ports.chosenUpTo(), resumeId: this.#folder?.id ?? '' };
    return chooseSender(offers, wanted);
  }

  #choose(): void {
    const offer = this.#best(true) ?? this.#best(false);
    if (offer === undefined) return this.#retry();
    this.#takes = 0;
    this.#receive(offer);
  }

  #receive(offer: Offer): void {
    const { groupIdx, random, store } = this.#ports;
    const { from, id } = offer;
    this.#alarm.cancel();
    this.#state = 'receiving';
    this.#takes++;
    const transfer = random.nextInteger();
    const folder = this.#folder?.id === id ? this.#folder : undefined;
    const task = { groupIdx, gid: this.#ports.gid(), from, transfer, id, folder, base: this.#base(id) };
    if (store.get(groupIdx, id) !== undefined) {
      task.base?.release();
      return void this.#takeOwn(offer, transfer, store.pin(groupIdx, id));
    }
    // The partial folder of another checkpoint is useless now. It is removed when the new transfer begins.
    if (folder === undefined) void this.#folder?.close();
    this.#folder = undefined;
    this.#ports.event({ kind: 'receiving', groupIdx, from, id });
    const usedBase = task.base !== undefined;
    const receiver = new Receiver(this.#ports, this.#options, task, (end) => {
      this.#receiver = undefined;
      this.#ended(offer, transfer, end, usedBase);
    });
    this.#receiver = receiver;
    this.#alarm.in(this.#options.offersMs);
    receiver.start();
  }

  /**
   * The checkpoint is already on this disk. It is verified first, because the log that it replaces will be deleted, and
   * received again if it is damaged.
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
      this.#receive(offer);
    } catch (error) {
      own.release();
      if (this.#stopped) return;
      this.#tellFailed(offer, 'io', error);
      this.#retry();
    }
  }

  /** Removes a partly received checkpoint, which may be large, and which no later transfer may ever continue. */
  async #removePartial(): Promise<void> {
    await this.#folder?.remove().catch(() => {});
    this.#folder = undefined;
  }

  #base(id: string): Pin | undefined {
    const { groupIdx, store } = this.#ports;
    const newest = this.#useBase ? store.newest(groupIdx) : undefined;
    return newest === undefined || newest.id === id ? undefined : store.pin(groupIdx, newest.id);
  }

  #ended(offer: Offer, transfer: number, end: ReceiverEnd, usedBase: boolean): void {
    this.#wasStale = 'reason' in end && end.reason === 'gone';
    if ('received' in end) return this.#received(offer, transfer, end.received);
    this.#folder = end.folder;
    if (this.#stopped) return;
    const { reason, error } = end;
    this.#tellFailed(offer, reason, error);
    // The base may be damaged: try again with the same sender, but without a base.
    if (reason === 'hash' && usedBase) {
      this.#useBase = false;
      return this.#receive(offer);
    }
    const again = reason === 'silence' || reason === 'unknown-transfer';
    const stillHelps = helps(offer, { chosenUpTo: this.#ports.chosenUpTo(), resumeId: '' });
    if (again && this.#takes < this.#options.takesMax && stillHelps) return this.#receive(offer);
    // Errors of the own disk are not the sender's fault.
    if (reason !== 'full' && reason !== 'io') {
      this.#failed.set(offer.from, this.#ports.time.nowMs() + this.#options.retryMaxMs);
    }
    if (reason !== 'gone' || this.#attempt > 0) return this.#retry();
    // The offer has gone stale while others were awaited. Its sender usually has a newer checkpoint.
    this.#attempt++;
    this.#ask();
  }

  #tellFailed({ from: peer, id }: Pick<Offer, 'from' | 'id'>, reason: string, error: unknown): void {
    const { groupIdx } = this.#ports;
    this.#ports.event({ kind: 'failed', side: 'receiver', groupIdx, peer, id, reason, error });
  }

  #retry(): void {
    const { retryMinMs, retryMaxMs } = this.#options;
    const delayMs = Math.min(retryMaxMs, retryMinMs * 2 ** Math.min(this.#attempt, 20));
    this.#attempt++;
    this.#state = 'waiting';
    this.#alarm.in(delayMs * (0.5 + this.#ports.random.next() / 2));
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
    this.#state = 'installing';
    this.#hold();
    try {
      await this.#ports.install(checkpoint).finally(() => this.#alarm.cancel());
    } catch (error) {
      // The group has stopped and needs no checkpoint.
      if (this.#stopped || (error instanceof GaiosError && error.code === 'CLOSED')) return;
      this.#tellFailed({ from, id }, 'install', error);
      // The checkpoint itself is bad or gone. Fetch it again, or another one.
      if (error instanceof GaiosError && error.code.startsWith('CHECKPOINT_')) {
        this.#letGo();
        this.#failed.set(from, this.#ports.time.nowMs() + this.#options.retryMaxMs);
      }
      return this.#retry();
    }
    this.#letGo();
    if (this.#stopped) return;
    this.#attempt = 0;
    // Set this first: the event `installed` frees the slot for receiving, so that another group can take it.
    this.#state = 'catching-up';
    this.#ports.event({ kind: 'installed', groupIdx, from, id });
    this.#report();
  }

  /**
   * Makes the sender keep its log from the checkpoint on, however long the installation takes. It need not keep what
   * this node has learned in the meantime: a state machine may never finish loading.
   */
  #hold(): void {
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
    const gid = this.#ports.gid();
    this.#ports.send(from, { kind: 'InstalledCheckpoint', groupIdx, gid, transfer, chosenUpTo, caughtUp });
  }
}
