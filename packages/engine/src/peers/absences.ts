/**
 * Decides whether the absence of a peer is routine or a sign of trouble (docs/operating.md, "Warnings in the log").
 * Only the levels of log lines and the console's verdict depend on this.
 */

import type { Identity } from '@gaios/sm-base';
import { GRACE_MS } from '../api/limits.ts';
import type { NodeContext } from '../context/node-context.ts';

export interface AbsencesHost {
  /** The learners that are gone from a cluster that manages itself. */
  readonly absentLearners: readonly number[];
  /** Whether the node is a member of any group. */
  isMember(nodeId: number): boolean;
  /** Whether a group that runs here has that node as a voter, and has no quorum at present. */
  lacksQuorumWithout(nodeId: number): boolean;
}

/**
 * The state of a peer that has announced its stop. It is `stopping` while it is still up, and `stopped` for the first
 * `GRACE_MS` after it has gone down.
 */
export type Transition = 'stopping' | 'stopped';

interface Entry {
  isUp: boolean;
  /** Since when `isUp` has had its value. */
  sinceMs: number;
  /** The peer's process that has announced its stop. It is cleared when another process of the peer comes up. */
  stopping?: Identity | undefined;
  /** How long the peer was down before it last came up, if it had announced that stop. */
  awayMs?: number;
  /** The reason why the peer is down, if its absence was routine and no warning has been logged yet. */
  unwarned?: string | undefined;
}

export class Absences {
  /** Whether this node is shutting down. It is then routine that it loses all its peers. */
  isStopping = false;
  readonly #node: Pick<NodeContext, 'clock' | 'telemetry'>;
  readonly #host: AbsencesHost;
  #entries = new Map<number, Entry>();

  constructor(node: Pick<NodeContext, 'clock' | 'telemetry'>, host: AbsencesHost) {
    this.#node = node;
    this.#host = host;
  }

  setPeers(nodeIds: readonly number[]): void {
    const sinceMs = this.#node.clock.monotonicMs();
    this.#entries = new Map(nodeIds.map((id) => [id, this.#entries.get(id) ?? { isUp: false, sinceMs }]));
  }

  announcedStop(peer: Identity): void {
    const entry = this.#entries.get(peer.nodeId);
    if (entry !== undefined) entry.stopping = peer;
  }

  up({ nodeId, storageId, boot }: Identity): void {
    const { stopping, isUp } = this.#entries.get(nodeId) ?? {};
    const isSameProcess = stopping?.storageId === storageId && stopping.boot === boot;
    this.#entries.set(nodeId, {
      isUp: true,
      sinceMs: this.#node.clock.monotonicMs(),
      awayMs: stopping === undefined || isUp ? 0 : this.lastedMs(nodeId),
      ...(isSameProcess && { stopping }),
    });
  }

  /**
   * Records that a peer has gone down, and returns whether that is routine. `isDeliberate` says that one of the two
   * nodes has closed the connection on purpose.
   */
  down(nodeId: number, reason: string, isDeliberate: boolean): boolean {
    const entry = this.#entries.get(nodeId);
    if (entry === undefined || this.isStopping) return true;
    const isRoutine =
      entry.stopping === undefined
        ? isDeliberate || !this.#host.isMember(nodeId)
        : !this.#host.lacksQuorumWithout(nodeId);
    // If the peer was up only briefly, add its previous absence, so that the absences of a peer that keeps stopping
    // count as one.
    const earlierMs = this.lastedMs(nodeId) < GRACE_MS ? (entry.awayMs ?? 0) : 0;
    const sinceMs = this.#node.clock.monotonicMs() - earlierMs;
    Object.assign(entry, { isUp: false, sinceMs, unwarned: isRoutine ? reason : undefined });
    return isRoutine;
  }

  /**
   * Logs a warning for each peer that stopped in an orderly way, but is still needed and has not come back within
   * `GRACE_MS`.
   */
  check(): void {
    for (const [nodeId, entry] of this.#entries) {
      const reason = entry.unwarned;
      if (reason === undefined || this.lastedMs(nodeId) < GRACE_MS) continue;
      entry.unwarned = undefined;
      if (!this.isExpected(nodeId))
        this.#node.telemetry.log('warn', 'peer is down', { nodeId, reason, downMs: GRACE_MS });
    }
  }

  /** Whether it is no trouble if the peer cannot be reached. */
  isExpected(nodeId: number): boolean {
    const transition = this.transitionOf(nodeId);
    if (this.isStopping || transition === 'stopping' || transition === 'stopped') return true;
    return !this.#host.isMember(nodeId) || this.#host.absentLearners.includes(nodeId);
  }

  transitionOf(nodeId: number): Transition | undefined {
    const { isUp, stopping } = this.#entries.get(nodeId) ?? {};
    if (isUp && stopping) return 'stopping';
    if (isUp || this.lastedMs(nodeId) >= GRACE_MS) return undefined;
    return stopping && 'stopped';
  }

  /** Returns for how long the peer has been up, or down. A peer that has never connected counts as down. */
  lastedMs(nodeId: number): number {
    return this.#node.clock.monotonicMs() - (this.#entries.get(nodeId)?.sinceMs ?? -Infinity);
  }
}
