/**
 * The sending side of a group's checkpoint transfers. It answers requests with offers, runs the `Sender`s, and keeps
 * the log after the checkpoint until the receivers have caught up, so that they do not need a second checkpoint.
 */

import { BLOCK_BYTES } from '../base/limits.ts';
import type { Manifest } from '../store/manifest.ts';
import type { CheckpointMessageOf, FailReason } from './messages.ts';
import type { TransferOptions } from '../base/options.ts';
import { Sender, type SenderPorts } from './sender.ts';
import type { Position } from './staging.ts';
import type { StoredCheckpoint } from '../store/store.ts';

/** The number of transfers in progress. Shared by all groups of a node. */
export interface SharedLoad {
  transfers: number;
  /** The senders of those transfers. The providers keep this set. */
  senders?: Set<{ readonly isGone: boolean; stop(): void }>;
}

export interface ProviderPorts extends SenderPorts {
  readonly groupIdx: number;
  readonly load: SharedLoad;
  gid(): number;
  minChosen(): number;
  isLeader(): boolean;
  /** Whether this node may send its checkpoints to others. If absent, it may. */
  isSound?(): boolean;
  /** Whether this checkpoint was found sound, so that it may be sent. If absent, all were. */
  isChecked?(checkpoint: StoredCheckpoint): boolean;
  /** Begins to check a checkpoint that a receiver wants. The receiver asks again. */
  check?(checkpoint: StoredCheckpoint): void;
  /** The checkpoint was damaged and is set aside. The group needs a new one. */
  lost(checkpoint: StoredCheckpoint): void;
  /** A receiver needs a checkpoint above this instance, and this node has none. */
  wanted?(above: number): void;
}

interface Hold {
  /** The first instance that the receiver still needs. */
  readonly from: number;
  readonly heardMs: number;
}

export class Provider {
  readonly #ports: ProviderPorts;
  readonly #options: TransferOptions;
  readonly #senders = new Map<number, Sender>();
  readonly #holds = new Map<number, Hold>();
  #stopped = false;

  constructor(ports: ProviderPorts, options: TransferOptions) {
    this.#ports = ports;
    this.#options = options;
  }

  /**
   * Returns the first instance that each receiver still needs. Forgets receivers that have been silent for `holdMs`.
   */
  holds(): readonly number[] {
    const nowMs = this.#ports.time.nowMs();
    for (const [peer, { heardMs }] of this.#holds) {
      if (!this.#senders.has(peer) && nowMs - heardMs > this.#options.holdMs) this.#holds.delete(peer);
    }
    return [...this.#holds.values()].map(({ from }) => from);
  }

  /** Keeps no log any more for the receivers that need instances below this one, and returns them. */
  releaseBelow(instanceId: number): readonly number[] {
    const peers = [...this.#holds].filter(([, { from }]) => from < instanceId).map(([peer]) => peer);
    for (const peer of peers) this.#holds.delete(peer);
    return peers;
  }

  get transfers(): number {
    return this.#senders.size;
  }

  ask(from: number, { gid: asked, round, chosenUpTo }: CheckpointMessageOf<'AskForCheckpoint'>): void {
    const { groupIdx, store, load } = this.#ports;
    if (this.#stopped || !this.#isOurs(asked)) return;
    const gid = this.#ports.gid();
    const stored = this.#isSound ? store.list(groupIdx) : [];
    const offered = stored.findLast((each) => this.#isChecked(each));
    const manifest = offered?.manifest;
    this.#ports.send(from, {
      kind: 'CheckpointOffer',
      groupIdx,
      gid,
      round,
      id: offered?.id ?? '',
      instanceId: manifest?.instanceId ?? 0,
      minChosen: this.#ports.minChosen(),
      bytes: manifest?.bytesTotal ?? 0,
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
    // A duplicate.
    if (before?.transfer === message.transfer) return;
    before?.stop();
    const refused = this.#whyNot(message);
    if (refused !== undefined) return this.#refuse(from, message.transfer, refused);
    this.#send(from, message);
  }

  /** Handles a message from a receiver. If the transfer is unknown, the answer makes the receiver stop waiting. */
  received(
    from: number,
    message: CheckpointMessageOf<'SendFileAck'> | CheckpointMessageOf<'BlockHashes'>,
  ): void {
    const sender = this.#senders.get(from);
    if (sender?.transfer === message.transfer) {
      this.#heard(from);
      sender.received(message);
    } else if (message.kind === 'BlockHashes' || message.verdict === 'ok') {
      this.#refuse(from, message.transfer, 'unknown-transfer');
    }
  }

  installed(from: number, { gid, chosenUpTo, caughtUp }: CheckpointMessageOf<'InstalledCheckpoint'>): void {
    if (this.#stopped || !this.#isOurs(gid)) return;
    if (caughtUp) this.#holds.delete(from);
    // The transfer may have been sent by an earlier process. The log that is still here is kept.
    else this.#holds.set(from, { from: chosenUpTo + 1, heardMs: this.#ports.time.nowMs() });
  }

  reconnected(peer: number): void {
    this.#senders.get(peer)?.reconnected();
  }

  /** Ends all transfers, because the checkpoints are useless to the receivers. */
  withdraw(): void {
    for (const [peer, sender] of this.#senders) {
      sender.stop();
      this.#refuse(peer, sender.transfer, 'gone');
    }
  }

  /** The peer is no longer a member: ends its transfer, and keeps no log for it. */
  forget(peer: number): void {
    this.#senders.get(peer)?.stop();
    this.#holds.delete(peer);
  }

  stop(): void {
    this.#stopped = true;
    for (const sender of this.#senders.values()) sender.stop();
  }

  get #isSound(): boolean {
    return this.#ports.isSound?.() !== false;
  }

  #isChecked(checkpoint: StoredCheckpoint): boolean {
    return this.#ports.isChecked?.(checkpoint) !== false;
  }

  /**
   * Whether a peer's message is meant for this group. 0 is accepted, too, since an empty node does not know the gid
   * yet.
   */
  #isOurs(gid: number): boolean {
    return gid === 0 || gid === this.#ports.gid();
  }

  #whyNot(message: CheckpointMessageOf<'TakeCheckpoint'>): FailReason | undefined {
    const { groupIdx, store, load } = this.#ports;
    // A transfer to a node that is down gives up its place, since a quorum may depend on the node that asks. This comes
    // first, because the wanted checkpoint may go with that transfer's pin.
    if (load.transfers >= this.#options.transfersMax)
      [...(load.senders ?? [])].find((sender) => sender.isGone)?.stop();
    const checkpoint = store.get(groupIdx, message.id);
    if (checkpoint === undefined || !this.#isSound || !this.#isChecked(checkpoint)) return 'gone';
    // The log after the checkpoint was deleted since the offer, so the receiver would need a second checkpoint.
    if (this.#ports.minChosen() > checkpoint.manifest.instanceId + 1) return 'gone';
    if (load.transfers >= this.#options.transfersMax) return 'busy';
    return isPosition(message, checkpoint.manifest) ? undefined : 'chunk';
  }

  #send(from: number, message: CheckpointMessageOf<'TakeCheckpoint'>): void {
    const { groupIdx, store, load } = this.#ports;
    const { transfer, id, fileIdx, offset, hasBase } = message;
    const pin = store.pin(groupIdx, id);
    const { checkpoint } = pin;
    this.#holds.set(from, { from: checkpoint.manifest.instanceId + 1, heardMs: this.#ports.time.nowMs() });
    const task = { groupIdx, to: from, transfer, pin, from: { fileIdx, offset }, hasBase };
    const sender = new Sender(this.#ports, this.#options, task, (reason) => {
      load.transfers--;
      load.senders?.delete(sender);
      if (this.#senders.get(from) === sender) this.#senders.delete(from);
      this.#heard(from);
      if (reason === 'damaged' || reason === 'hash') void this.#suspect(checkpoint);
    });
    load.transfers++;
    (load.senders ??= new Set()).add(sender);
    this.#senders.set(from, sender);
    sender.start();
  }

  #heard(peer: number): void {
    const hold = this.#holds.get(peer);
    if (hold !== undefined) this.#holds.set(peer, { ...hold, heardMs: this.#ports.time.nowMs() });
  }

  #refuse(to: number, transfer: number, reason: FailReason): void {
    this.#ports.send(to, { kind: 'RefuseCheckpoint', groupIdx: this.#ports.groupIdx, transfer, reason });
  }

  /** A file did not match its hash, here or at the receiver. Sets the checkpoint aside if it is damaged here. */
  async #suspect(checkpoint: StoredCheckpoint): Promise<void> {
    const damage = await this.#ports.store.removeIfDamaged(checkpoint).catch(() => undefined);
    if (damage !== undefined) this.#ports.lost(checkpoint);
  }
}

const isPosition = ({ fileIdx, offset }: Position, { files }: Manifest): boolean => {
  if (offset === 0) return fileIdx <= files.length;
  return offset % BLOCK_BYTES === 0 && offset < (files[fileIdx]?.size ?? 0);
};
