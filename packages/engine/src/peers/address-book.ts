/**
 * The nodes that this node communicates with: the members of all its groups according to the logs, or according to the
 * options until a log has this node as a member (docs/membership.md). A removed member is let in for a while longer, so
 * that it can learn that it was removed. So is a guest, which says that it is a member (admission.ts).
 */

import type { PeerAddress } from '@gaios/sm-base';
import type { Due } from '../util/deadlines.ts';
import type { NodeContext } from '../context/node-context.ts';

/**
 * How long a node that is not a member stays in the book. The time is enough to learn a log of the usual length over a
 * link that has just come up.
 */
const LINGER_MS = 60_000;

/** The most nodes in the book that are not members. At this number, no further guest is let in. */
const NON_MEMBERS_MAX = 32;

/** The pseudo group index under which `#membersOf` keeps the nodes that discovery has found. */
const DISCOVERED = -1;

interface Entry {
  readonly nodeId: number;
  address: string;
  /** How many groups the node is a member of. */
  groups: number;
  /** When the node is forgotten, if it is a member of no group. */
  untilMs: number;
}

export class AddressBook implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #changed: (peers: readonly PeerAddress[]) => void;
  readonly #entries = new Map<number, Entry>();
  readonly #membersOf = new Map<number, readonly PeerAddress[]>();

  constructor(node: NodeContext, changed: (peers: readonly PeerAddress[]) => void) {
    this.#node = node;
    this.#changed = changed;
  }

  /** All nodes except this one. */
  get peers(): readonly PeerAddress[] {
    const discovered = this.#membersOf.get(DISCOVERED);
    return [...this.#entries.values()].map(({ nodeId, address }) => ({
      nodeId,
      address: discovered?.find((peer) => peer.nodeId === nodeId)?.address ?? address,
    }));
  }

  has(nodeId: number): boolean {
    return this.#entries.has(nodeId);
  }

  /**
   * Sets the members of a group, including both sides of a joint configuration. The address that was set last counts.
   */
  set(groupIdx: number, members: readonly PeerAddress[]): void {
    const before = this.#membersOf.get(groupIdx) ?? [];
    const others = members.filter((member) => member.nodeId !== this.#node.nodeId);
    this.#membersOf.set(groupIdx, others);
    let changed = false;
    for (const { nodeId, address } of others) changed = this.#enter(nodeId, address) || changed;
    for (const { nodeId } of before) this.#leave(nodeId);
    if (changed) this.#changed(this.peers);
  }

  /**
   * Sets the nodes that discovery has found. Their addresses take precedence over the addresses in the logs, which may
   * be older.
   */
  setDiscovered(nodes: readonly PeerAddress[]): void {
    this.set(DISCOVERED, nodes);
    this.#changed(this.peers);
  }

  get hasRoomForGuest(): boolean {
    return [...this.#entries.values()].filter(({ groups }) => groups === 0).length < NON_MEMBERS_MAX;
  }

  /** Adds a node that is not a member, for `LINGER_MS`. It stays longer if a log turns out to have it as a member. */
  addGuest({ nodeId, address }: PeerAddress): void {
    this.#enter(nodeId, address);
    this.#leave(nodeId);
    this.#changed(this.peers);
  }

  delete(groupIdx: number): void {
    this.set(groupIdx, []);
    this.#membersOf.delete(groupIdx);
  }

  onDue(nowMs: number): void {
    let changed = false;
    let nextMs = Infinity;
    for (const entry of this.#entries.values()) {
      if (entry.groups > 0) continue;
      if (nowMs >= entry.untilMs) changed = this.#entries.delete(entry.nodeId);
      else nextMs = Math.min(nextMs, entry.untilMs);
    }
    this.#node.deadlines.set(this, nextMs);
    if (changed) this.#changed(this.peers);
  }

  /**
   * Counts the node as a member of one more group, and sets its address. Returns whether the node or its address is
   * new.
   */
  #enter(nodeId: number, address: string): boolean {
    const entry = this.#entries.get(nodeId);
    if (entry === undefined) {
      this.#entries.set(nodeId, { nodeId, address, groups: 1, untilMs: Infinity });
      return true;
    }
    entry.groups++;
    const isNew = entry.address !== address;
    entry.address = address;
    return isNew;
  }

  #leave(nodeId: number): void {
    const entry = this.#entries.get(nodeId);
    if (entry === undefined || --entry.groups > 0) return;
    const { deadlines, clock } = this.#node;
    entry.untilMs = clock.monotonicMs() + LINGER_MS;
    if (entry.untilMs < this.dueMs || this.heapIndex < 0) deadlines.set(this, entry.untilMs);
  }
}
