/**
 * The sending side of a group's checkpoint transfers. It answers requests with offers, runs the `Sender`s, and keeps
 * the log after the checkpoint until the receivers have caught up, so that they do not need a second checkpoint.
 */

import { InvariantViolation } from '@gaios/sm-base';
import { BLOCK_BYTES } from '../base/limits.ts';
import { TIMEOUTS } from '../base/timeouts.ts';
import type { Hold, Holds } from '../retention/holds.ts';
import { displaced, hasPlace, isLarge } from './policy.ts';
import type { Manifest } from '../store/manifest.ts';
import type { CheckpointMessageOf, FailReason } from './messages.ts';
import type { TransferOptions } from '../base/options.ts';
import { Sender, sendingOf, type SenderPorts } from './sender.ts';
import type { Position } from './staging.ts';
import { internalsOf, pinFor, type Pin } from '../store/store.ts';
import type { StoredCheckpoint } from '../store/stored.ts';

/** The number of transfers in progress. Shared by all groups of a node. */
export interface SharedLoad {
  transfers: number;
  /** The senders of all transfers in progress. Each `Provider` adds and removes its own. */
  senders?: Set<{ readonly isGone: boolean; stop(): void }>;
}

export interface ProviderPorts extends SenderPorts {
  readonly groupIdx: number;
  readonly load: SharedLoad;
  historyId(): number;
  minChosen(): number;
  isLeader(): boolean;
  /**
   * Whether this replica is trusted, so that it may send its checkpoints to other nodes. If the method is absent, the
   * answer is yes.
   */
  isSound?(): boolean;
  /**
   * Whether this checkpoint has passed its check, so that it may be sent. If the method is absent, every checkpoint may
   * be sent.
   */
  isChecked?(checkpoint: StoredCheckpoint): boolean;
  /** Begins to check a checkpoint that a receiver needs. The receiver will ask again later, and then gets the offer. */
  check?(checkpoint: StoredCheckpoint): void;
  /** Called when a checkpoint was found damaged and set aside, so that the group needs a new one. */
  lost(checkpoint: StoredCheckpoint): void;
  /** Called when a receiver needs a checkpoint above this instance, and this node has none. */
  wanted?(above: number): void;
}

const isOfReceiver = ({ holder }: Hold): boolean => holder === 'receiver' || holder === 'offer';

export class Provider {
  readonly #ports: ProviderPorts;
  readonly #options: TransferOptions;
  readonly #senders = new Map<number, Sender>();
  readonly #holds: Holds;
  #stopped = false;

  constructor(ports: ProviderPorts, options: TransferOptions) {
    this.#ports = ports;
    this.#options = options;
    this.#holds = internalsOf(ports.store).holds(ports.groupIdx);
  }

  /** The first instance that each receiver still needs. */
  holds(): readonly number[] {
    return this.#holds.taken.flatMap(({ holder, logFrom = 0 }) => (holder === 'receiver' ? logFrom : []));
  }

  get transfers(): number {
    return this.#senders.size;
  }

  ask(from: number, { gid: asked, round, chosenUpTo }: CheckpointMessageOf<'AskForCheckpoint'>): void {
    const { groupIdx, store, load, time } = this.#ports;
    if (this.#stopped || !this.#isOurs(asked)) return;
    const historyId = this.#ports.historyId();
    const stored = this.#isSound ? store.list(groupIdx) : [];
    const offered = stored.findLast((each) => this.#isChecked(each));
    const { instanceId = 0, bytesTotal: bytes = 0 } = offered?.manifest ?? {};
    const id = offered?.id ?? '';
    const hold = { holder: 'offer', nodeId: from, checkpoint: id, logFrom: instanceId + 1 } as const;
    if (instanceId > chosenUpTo) this.#holds.lease(`offer ${from}`, hold, time, TIMEOUTS.offerHoldMs);
    this.#ports.send(from, {
      kind: 'CheckpointOffer',
      groupIdx,
      gid: historyId,
      round,
      id,
      instanceId,
      minChosen: this.#ports.minChosen(),
      bytes,
      load: load.transfers,
      isLeader: this.#ports.isLeader(),
    });
    if (!this.#isSound) return;
    const newest = stored.at(-1);
    if (newest === undefined || newest.manifest.instanceId <= chosenUpTo) this.#ports.wanted?.(chosenUpTo);
    else if (newest !== offered) this.#ports.check?.(newest);
  }

  take(from: number, message: CheckpointMessageOf<'TakeCheckpoint'>): void {
    if (this.#stopped || !this.#isOurs(message.gid)) return;
    const before = this.#senders.get(from);
    // Ignore a repeated request for the transfer that is already running.
    if (before?.transfer === message.transfer) return;
    const { groupIdx, store } = this.#ports;
    const checkpoint = store.get(groupIdx, message.id);
    const pin = checkpoint && pinFor(store, checkpoint, { holder: 'transfer', nodeId: from });
    before?.stop();
    this.#holds.release(`offer ${from}`);
    const refused = pin === undefined ? 'gone' : this.#whyNot(message, pin.checkpoint);
    if (pin !== undefined && refused === undefined) return this.#send(from, message, pin);
    pin?.release();
    this.#refuse(from, message.transfer, refused ?? 'gone');
  }

  /** Handles a message from a receiver. If the transfer is unknown, the answer makes the receiver stop waiting. */
  received(
    from: number,
    message: CheckpointMessageOf<'SendFileAck'> | CheckpointMessageOf<'BlockHashes'>,
  ): void {
    const sender = this.#senders.get(from);
    if (sender?.transfer === message.transfer) sender.received(message);
    else if (message.kind === 'BlockHashes' || message.verdict === 'ok')
      this.#refuse(from, message.transfer, 'unknown-transfer');
  }

  installed(from: number, { gid, chosenUpTo, caughtUp }: CheckpointMessageOf<'InstalledCheckpoint'>): void {
    if (this.#stopped || !this.#isOurs(gid)) return;
    if (caughtUp) this.#holds.release(`receiver ${from}`);
    // Keep the log for the receiver even if this process does not know the transfer. An earlier process may have sent
    // the checkpoint.
    else this.#holdLog(from, chosenUpTo + 1);
  }

  reconnected(peer: number): void {
    this.#senders.get(peer)?.reconnected();
  }

  /**
   * Ends all transfers, and tells the receivers. Call this when this node's checkpoints have become useless to them.
   */
  withdraw(): void {
    for (const [peer, sender] of this.#senders) {
      sender.stop();
      this.#refuse(peer, sender.transfer, 'gone');
    }
  }

  /** Ends the transfer to a peer that is no longer a member, and stops keeping log for it. */
  forget(peer: number): void {
    this.#senders.get(peer)?.stop();
    this.#holds.end((hold) => isOfReceiver(hold) && hold.nodeId === peer);
  }

  stop(): void {
    this.#stopped = true;
    for (const sender of this.#senders.values()) sender.stop();
    this.#holds.end(isOfReceiver);
  }

  get #isSound(): boolean {
    return this.#ports.isSound?.() !== false;
  }

  #isChecked(checkpoint: StoredCheckpoint): boolean {
    return this.#ports.isChecked?.(checkpoint) !== false;
  }

  /**
   * Whether a peer's message is meant for this group. 0 is accepted, too, since an empty node does not know the history
   * id yet.
   */
  #isOurs(historyId: number): boolean {
    return historyId === 0 || historyId === this.#ports.historyId();
  }

  /**
   * Returns why a transfer must be refused, or undefined if it may begin. If all slots are taken, it stops a stalled
   * transfer to free one.
   */
  #whyNot(position: Position, checkpoint: StoredCheckpoint): FailReason | undefined {
    const { manifest } = checkpoint;
    if (!this.#isSound || !this.#isChecked(checkpoint)) return 'gone';
    // The log after the checkpoint was deleted since the offer, so the receiver would need a second checkpoint.
    if (this.#ports.minChosen() > manifest.instanceId + 1) return 'gone';
    if (!isPosition(position, manifest)) return 'chunk';
    const wanted = { isLarge: isLarge(manifest.bytesTotal, this.#options) };
    const underWay = [...(this.#ports.load.senders ?? [])]
      .filter((each) => each instanceof Sender)
      .map(sendingOf);
    if (hasPlace(wanted, underWay, this.#options.transfersMax)) return undefined;
    const stalled = displaced(wanted, underWay, this.#options);
    stalled?.sender.stop();
    return stalled === undefined ? 'busy' : undefined;
  }

  #send(to: number, message: CheckpointMessageOf<'TakeCheckpoint'>, pin: Pin): void {
    const { groupIdx, load } = this.#ports;
    const { transfer, fileIdx, offset, hasBase } = message;
    if (this.#senders.has(to))
      throw new InvariantViolation('one transfer for each receiver', { groupIdx, to });
    const task = { groupIdx, to, transfer, pin, from: { fileIdx, offset }, hasBase };
    const sender = new Sender(this.#ports, this.#options, task, (reason) => {
      load.transfers--;
      load.senders?.delete(sender);
      this.#senders.delete(to);
      const held = this.#holds.taken.find(({ holder, nodeId }) => holder === 'receiver' && nodeId === to);
      if (held?.logFrom !== undefined) this.#holdLog(to, held.logFrom);
      if (reason === 'damaged' || reason === 'hash') void this.#suspect(pin.checkpoint);
    });
    load.transfers++;
    (load.senders ??= new Set()).add(sender);
    this.#senders.set(to, sender);
    this.#holdLog(to, pin.checkpoint.manifest.instanceId + 1);
    sender.start();
  }

  /**
   * Keeps the log from `logFrom` on for a receiver. The hold lasts for `holdMs` beyond the transfer, since a receiver
   * that restarts continues where it stopped.
   */
  #holdLog(nodeId: number, logFrom: number): void {
    const forMs = this.#senders.has(nodeId) ? Infinity : this.#options.holdMs;
    this.#holds.lease(`receiver ${nodeId}`, { holder: 'receiver', nodeId, logFrom }, this.#ports.time, forMs);
  }

  #refuse(to: number, transfer: number, reason: FailReason): void {
    this.#ports.send(to, { kind: 'RefuseCheckpoint', groupIdx: this.#ports.groupIdx, transfer, reason });
  }

  /**
   * Verifies a checkpoint after one of its files has failed a hash check, here or at the receiver. If this node's copy
   * is damaged, it is set aside.
   */
  async #suspect(checkpoint: StoredCheckpoint): Promise<void> {
    const damage = await this.#ports.store.removeIfDamaged(checkpoint).catch(() => undefined);
    if (damage !== undefined) this.#ports.lost(checkpoint);
  }
}

const isPosition = ({ fileIdx, offset }: Position, { files }: Manifest): boolean => {
  if (offset === 0) return fileIdx <= files.length;
  return offset % BLOCK_BYTES === 0 && offset < (files[fileIdx]?.size ?? 0);
};
