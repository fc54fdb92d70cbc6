/**
 * Queues the messages that wait for the bulk channel to one peer. There is one queue, called a lane, for each group and
 * kind of message. A lane keeps its order. The lanes share the link by weighted fair queueing: the lane whose turn
 * would end first sends first. So a small message passes the large ones of other groups, and messages of equal size
 * arrive one after the other, instead of all at the end.
 */

import type { GroupMessage } from '@gaios/core';
import { Heap } from '@gaios/sm-base';
import type { Span } from './values.ts';

/** The most bytes that a lane sends in one turn. A larger message takes several turns. */
const TURN_BYTES = 256 * 1024;

/** The kinds of lanes. A `Backlog` names a lane by its number, so the order is part of the protocol. */
const KINDS = [
  'Accept',
  'PrepareReply',
  'SendLearnValue',
  'SendNewValue',
  'checkpoint',
  'forward',
  'rows',
  'probe',
] as const;
const KINDS_MAX = 8;

export type LaneKind = (typeof KINDS)[number];

export const laneNumber = (groupIdx: number, kind: LaneKind): number =>
  groupIdx * KINDS_MAX + KINDS.indexOf(kind);

/**
 * Tracks one message of a group, from the time when it is queued until its answer is overdue. During that time, the
 * link drops repetitions of its values.
 */
export interface Transmission {
  readonly span: Span | undefined;
  /**
   * Whether later messages of its lane must use the bulk channel until this message has arrived. False for a small message
   * that uses the bulk channel only because an earlier message is still in flight there.
   */
  readonly holdsOrder: boolean;
  /** When the sender learned that the message had arrived or was lost. It is Infinity until then. */
  arrivedMs: number;
  /** Whether the message is sent in fragments. Each lost fragment is sent again, so such a message cannot be lost. */
  isFragmented: boolean;
}

export interface Item {
  /**
   * The message, or its encoded bytes. A message is encoded only when it is sent, so until then the lanes to all peers
   * share the memory of its values.
   */
  content: GroupMessage | Uint8Array;
  /** The bytes that are left to send. */
  bytes: number;
  readonly transmission: Transmission | undefined;
}

export class Lane {
  heapIndex = -1;
  readonly groupIdx: number;
  readonly kind: LaneKind;
  readonly items: Item[] = [];
  transmissions: Transmission[] = [];
  /** The highest instance or proposal number that this lane has queued. A message above it cannot be a repetition. */
  highest = 0;
  /**
   * Is set when the peer has refused messages of this lane, as it does when one channel overtakes the other. All
   * messages of the lane then use the bulk channel, until the lane is idle.
   */
  staysOnBulk = false;
  /** The bytes that are left of the lane's turn, and the virtual time at which the turn ends. */
  turnBytes = 0;
  finish = 0;

  constructor(groupIdx: number, kind: LaneKind) {
    this.groupIdx = groupIdx;
    this.kind = kind;
  }

  /**
   * Whether this lane still has messages queued or in flight, which a new message on the consensus channel would
   * overtake.
   */
  get isBusy(): boolean {
    return (
      this.items.length > 0 ||
      this.transmissions.some(({ holdsOrder, arrivedMs }) => holdsOrder && arrivedMs === Infinity)
    );
  }
}

export class Lanes {
  /** The size of all items. */
  bytes = 0;
  readonly all = new Map<number, Lane>();
  /** The lanes that have items. */
  readonly #waiting = new Heap<Lane>();
  /** The virtual time of fair queueing: the bytes that a lane would have sent so far if it always had items. */
  #virtualTime = 0;

  at(groupIdx: number, kind: LaneKind): Lane | undefined {
    return this.all.size === 0 ? undefined : this.all.get(laneNumber(groupIdx, kind));
  }

  /** The lane whose turn it is. */
  get next(): Lane | undefined {
    return this.#waiting.first;
  }

  add(groupIdx: number, kind: LaneKind, item: Item): void {
    const lane = this.at(groupIdx, kind) ?? new Lane(groupIdx, kind);
    this.all.set(laneNumber(groupIdx, kind), lane);
    if (item.transmission !== undefined) lane.transmissions.push(item.transmission);
    lane.highest = Math.max(lane.highest, item.transmission?.span?.to ?? 0);
    this.bytes += item.bytes;
    if (lane.items.push(item) === 1) this.#queue(lane, this.#virtualTime);
  }

  /**
   * Records that `bytes` of the lane's first item were sent. If that ends the lane's turn, it queues the lane for its
   * next turn.
   */
  sent(lane: Lane, bytes: number): void {
    const item = lane.items[0] as Item;
    item.bytes -= bytes;
    this.bytes -= bytes;
    this.#virtualTime += bytes / this.#waiting.size;
    lane.turnBytes -= bytes;
    if (item.bytes === 0) lane.items.shift();
    if (lane.turnBytes <= 0) this.#queue(lane, Math.max(this.#virtualTime, lane.finish));
  }

  /** Drops all items of a lane except the first, which may be partly sent already. */
  shorten(lane: Lane): void {
    for (const { bytes, transmission } of lane.items.splice(1)) {
      this.bytes -= bytes;
      if (transmission !== undefined) transmission.arrivedMs = -Infinity;
    }
  }

  #queue(lane: Lane, start: number): void {
    const [item] = lane.items;
    if (item === undefined) return this.#waiting.remove(lane);
    lane.turnBytes = Math.min(item.bytes, TURN_BYTES);
    lane.finish = start + lane.turnBytes;
    this.#waiting.set(lane, lane.finish);
  }
}
