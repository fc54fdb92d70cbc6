/**
 * Checks the transfer of checkpoints on the wire, and what may be deleted meanwhile (packages/checkpoint/README.md). A
 * receiver must not ask for another checkpoint while it receives one, and must take one checkpoint from one sender. The
 * sender must keep its log behind the checkpoint until the receiver has caught up.
 */

import { violated, type CheckpointMessage } from '@gaios/testkit-base/internal';

/** A process that sends or receives. */
export interface Shipper {
  readonly nodeId: number;
  /** Identifies this incarnation. */
  readonly incarnation: string;
}

/** The log that a sender keeps for a receiver, as long as it hears from the receiver. */
interface Hold {
  readonly from: number;
  readonly heardMs: number;
}

interface Receiving {
  readonly transfer: number;
  readonly from: number;
  readonly heardMs: number;
}

export interface ShippingOptions {
  readonly nowMs: () => number;
  /** The option `checkpointHoldMs`. */
  readonly holdMs: number;
  /** Clocks do not jump, so a timeout measured by a node is a real one. */
  readonly clocksGoOn: boolean;
}

/**
 * A receiver that has heard nothing for this time may look for another sender. It is less than the receiver waits (15
 * s), because clocks drift.
 */
const SILENCE_MS = 10_000;

export class Shipping {
  readonly #options: ShippingOptions;
  /** By incarnation and group of the sender, and then by receiver. */
  readonly #holds = new Map<string, Map<number, Hold>>();
  /** By incarnation and group of the receiver. */
  readonly #receiving = new Map<string, Receiving>();
  /** The last round of questions for a checkpoint, with the peers that it has reached, by incarnation and group. */
  readonly #rounds = new Map<string, { readonly round: number; readonly asked: readonly number[] }>();
  /** Instance of each checkpoint that was offered, by its id. */
  readonly #offered = new Map<string, number>();
  /** The checkpoint of each transfer, by sender, receiver and number of the transfer. */
  readonly #takes = new Map<string, string>();
  /** The transfers that have begun, by incarnation and group of the sender, receiver, and number. */
  readonly #begun = new Set<string>();

  constructor(options: ShippingOptions) {
    this.#options = options;
  }

  /** Called when a message leaves a process. */
  sent(by: Shipper, to: number, message: CheckpointMessage): void {
    const key = `${by.incarnation}/${message.groupIdx}`;
    switch (message.kind) {
      case 'AskForCheckpoint':
        return this.#asks(key, to, message.round);
      case 'CheckpointOffer':
        return void this.#offered.set(message.id, message.instanceId);
      case 'TakeCheckpoint':
        return this.#takesOne(key, to, message.transfer);
      case 'SendFileAck':
        if (message.verdict === 'fail') this.#ended(key, message.transfer);
        return;
      case 'InstalledCheckpoint':
        return this.#ended(key, message.transfer);
      case 'SendFile':
        if (message.flag === 'begin') this.#promises(key, by.nodeId, to, message.transfer);
        return;
      case 'RefuseCheckpoint':
        return this.#letsGo(key, to);
      case 'AskForHashes':
      case 'BlockHashes':
    }
  }

  /** Called when a message arrives, before the process has seen it. */
  received(at: Shipper, from: number, message: CheckpointMessage): void {
    const key = `${at.incarnation}/${message.groupIdx}`;
    const { nowMs } = this.#options;
    const receiving = this.#receiving.get(key);
    if (receiving?.from === from && 'transfer' in message && receiving.transfer === message.transfer) {
      this.#receiving.set(key, { ...receiving, heardMs: nowMs() });
    }
    this.#heard(key, from);
    if (message.kind === 'TakeCheckpoint') {
      this.#takes.set(`${at.nodeId}/${from}/${message.transfer}`, message.id);
    } else if (message.kind === 'SendFileAck') {
      if (message.verdict === 'fail') this.#letsGo(key, from);
    } else if (message.kind === 'InstalledCheckpoint') this.#installed(key, from, message);
    else if (message.kind === 'RefuseCheckpoint') this.#ended(key, message.transfer);
  }

  /** A node tells a process that it has the log up to this instance, so it no longer needs that. */
  told(
    { incarnation }: Shipper,
    from: number,
    { groupIdx, chosenUpTo }: Readonly<Record<'groupIdx' | 'chosenUpTo', number>>,
  ): void {
    const holds = this.#holds.get(`${incarnation}/${groupIdx}`);
    const hold = holds?.get(from);
    if (hold !== undefined) holds?.set(from, { ...hold, from: Math.max(hold.from, chosenUpTo + 1) });
  }

  /** A process has learned about a new membership. It keeps no log for nodes that are no longer members. */
  members(incarnation: string, groupIdx: number, nodeIds: readonly number[]): void {
    const holds = this.#holds.get(`${incarnation}/${groupIdx}`);
    for (const nodeId of holds?.keys() ?? []) if (!nodeIds.includes(nodeId)) holds?.delete(nodeId);
  }

  /** The process has deleted its replica of the group, which ends its transfers. */
  dropped(incarnation: string, groupIdx: number): void {
    this.#holds.delete(`${incarnation}/${groupIdx}`);
    this.#receiving.delete(`${incarnation}/${groupIdx}`);
  }

  /** A process has deleted its log below an instance. */
  cleaned({ incarnation }: Shipper, groupIdx: number, below: number): void {
    for (const [nodeId, { from, heardMs }] of this.#holds.get(`${incarnation}/${groupIdx}`) ?? []) {
      if (below <= from || this.#isForgotten(heardMs)) continue;
      violated(
        'cleaning',
        `${incarnation} deletes its log of group ${groupIdx} below ${below}, but node ${nodeId} needs it from ${from} on`,
      );
    }
  }

  #isForgotten(heardMs: number): boolean {
    const { nowMs, holdMs, clocksGoOn } = this.#options;
    // Half of the time is enough, because clocks drift, and the node may have received the last message earlier.
    return !clocksGoOn || nowMs() - heardMs > holdMs / 2;
  }

  #asks(key: string, to: number, round: number): void {
    const last = this.#rounds.get(key);
    // A question may wait in the link to one peer, while another peer has answered the same round.
    const isLate = last?.round === round && !last.asked.includes(to);
    this.#rounds.set(key, { round, asked: last?.round === round ? [...last.asked, to] : [to] });
    if (isLate) return;
    const receiving = this.#receiving.get(key);
    if (receiving === undefined || this.#isSilent(receiving)) return;
    violated('shipping', `${key} asks for a checkpoint while it receives one from node ${receiving.from}`);
  }

  #takesOne(key: string, from: number, transfer: number): void {
    const receiving = this.#receiving.get(key);
    // A repeated request does not end the sender's silence.
    if (receiving?.transfer === transfer) return;
    const isOther = receiving !== undefined && receiving.from !== from;
    if (isOther && !this.#isSilent(receiving)) {
      violated(
        'shipping',
        `${key} takes a checkpoint from node ${from} while it receives one from node ${receiving.from}`,
      );
    }
    this.#receiving.set(key, { transfer, from, heardMs: this.#options.nowMs() });
  }

  #isSilent({ heardMs }: Receiving): boolean {
    const { nowMs, clocksGoOn } = this.#options;
    return !clocksGoOn || nowMs() - heardMs > SILENCE_MS;
  }

  #ended(key: string, transfer: number): void {
    if (this.#receiving.get(key)?.transfer === transfer) this.#receiving.delete(key);
  }

  #promises(key: string, nodeId: number, to: number, transfer: number): void {
    const instanceId = this.#offered.get(this.#takes.get(`${nodeId}/${to}/${transfer}`) ?? '');
    const holds = this.#holds.get(key) ?? new Map<number, Hold>();
    this.#holds.set(key, holds);
    // Messages that are sent again change nothing, even if the receiver has caught up meanwhile.
    if (instanceId === undefined || this.#begun.has(`${key}/${to}/${transfer}`)) return;
    this.#begun.add(`${key}/${to}/${transfer}`);
    holds.set(to, { from: instanceId + 1, heardMs: this.#options.nowMs() });
  }

  #installed(
    key: string,
    from: number,
    message: Extract<CheckpointMessage, { kind: 'InstalledCheckpoint' }>,
  ): void {
    const hold = this.#holds.get(key)?.get(from);
    if (hold === undefined) return;
    if (message.caughtUp) return this.#letsGo(key, from);
    // What the node has `told` later may have come first, on the other channel.
    this.#holds.get(key)?.set(from, { ...hold, from: Math.max(hold.from, message.chosenUpTo + 1) });
  }

  #heard(key: string, from: number): void {
    const hold = this.#holds.get(key)?.get(from);
    if (hold === undefined) return;
    this.#holds.get(key)?.set(from, { ...hold, heardMs: this.#options.nowMs() });
  }

  #letsGo(key: string, to: number): void {
    this.#holds.get(key)?.delete(to);
  }
}
