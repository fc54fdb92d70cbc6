/**
 * Tracks the `masterPriority` of this node and its peers, by which hand-overs and elections choose a leader. A node
 * sends its priorities to its peers only if any of them differs from the default.
 */

import type { Identity } from '@gaios/sm-base';
import type { PeerPayload } from '@gaios/proto';
import { PRIORITY_MAX } from '../api/limits.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { PeerLiveness } from '../peers/liveness.ts';
import type { PeerSender } from '../peers/peer-sender.ts';
import type { Due } from '../util/deadlines.ts';

type PrioritiesMessage = Extract<PeerPayload, { kind: 'priorities' }>['message'];

/** How often the priorities are sent again, ms. A user's own transport may lose a message. */
const REPEAT_MS = 60_000;

export interface PriorityPeers {
  readonly liveness: Pick<PeerLiveness, 'nodeIds' | 'isUp' | 'speaker'>;
  readonly sender: Pick<PeerSender, 'priorities'>;
}

interface Heard {
  /**
   * The process that sent the priorities. They count only for that process, since the next one may have other options.
   */
  readonly from: Identity;
  readonly priority: number;
  readonly groups: ReadonlyMap<number, number>;
}

export class Priorities implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #peers: PriorityPeers;
  readonly #heard = new Map<number, Heard>();
  /** This node's priority by group index, for the groups in which it differs from the priority in group 0. */
  readonly #exceptions = new Map<number, number>();

  constructor(node: NodeContext, peers: PriorityPeers) {
    this.#node = node;
    this.#peers = peers;
  }

  of(nodeId: number, groupIdx: number): number {
    if (nodeId === this.#node.nodeId) return this.#node.options.masterPriority(groupIdx);
    const heard = this.#heard.get(nodeId);
    const peer = this.#peers.liveness.speaker(nodeId);
    if (heard === undefined || heard.from.boot !== peer?.boot || heard.from.storageId !== peer.storageId)
      return PRIORITY_MAX;
    return Math.min(heard.groups.get(groupIdx) ?? heard.priority, PRIORITY_MAX);
  }

  received(from: Identity, { priority, groups }: PrioritiesMessage): void {
    const byGroup = new Map(groups.map((each) => [each.groupIdx, each.priority]));
    this.#heard.set(from.nodeId, { from, priority, groups: byGroup });
  }

  /**
   * Notes that a group has started here, and announces its priority if that differs from the priority in group 0.
   * Groups that start in the same turn share one message.
   */
  started(groupIdx: number): void {
    const { options, deadlines, clock } = this.#node;
    const priority = options.masterPriority(groupIdx);
    if (priority === options.masterPriority(0)) return;
    this.#exceptions.set(groupIdx, priority);
    deadlines.set(this, clock.monotonicMs());
  }

  peerUp(nodeId: number): void {
    const { options, deadlines, clock } = this.#node;
    const usual = options.masterPriority(0);
    if (usual === PRIORITY_MAX && this.#exceptions.size === 0) return;
    const groups = Array.from(this.#exceptions, ([groupIdx, priority]) => ({ groupIdx, priority }));
    this.#peers.sender.priorities(nodeId, { kind: 'Priorities', priority: usual, groups });
    if (this.heapIndex < 0) deadlines.set(this, clock.monotonicMs() + REPEAT_MS);
  }

  onDue(): void {
    const { liveness } = this.#peers;
    for (const nodeId of liveness.nodeIds) if (liveness.isUp(nodeId)) this.peerUp(nodeId);
  }
}
