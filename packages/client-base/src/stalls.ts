/**
 * Tells a stalled group from a stalled replica. A node knows only its own replica, so it answers UNAVAILABLE and gives the
 * reason. The group is stalled when all nodes that the client can reach have given that reason.
 */

import { GaiosError } from '@gaios/sm-base';

/** The time for reaching other nodes, and for a stall that ends by itself. A report that is older no longer counts, ms. */
const STALL_MS = 2_000;

interface Stall {
  readonly sinceMs: number;
  reportedMs: number;
  readonly nodeIds: Set<number>;
}

export const isStall = ({ code, facts }: GaiosError): boolean =>
  code === 'UNAVAILABLE' && facts['reason'] === 'GROUP_STALLED';

export const asStall = ({ message, facts, outcome }: GaiosError): GaiosError =>
  new GaiosError('GROUP_STALLED', message, { facts, outcome: outcome ?? 'unknown' });

export class Stalls {
  /** By group. */
  readonly #stalls = new Map<number, Stall>();

  reported(groupIdx: number, nodeId: number, nowMs: number): void {
    const known = this.#stalls.get(groupIdx);
    const isFresh = known !== undefined && nowMs - known.reportedMs <= STALL_MS;
    const stall = isFresh ? known : { sinceMs: nowMs, reportedMs: nowMs, nodeIds: new Set<number>() };
    stall.reportedMs = nowMs;
    stall.nodeIds.add(nodeId);
    this.#stalls.set(groupIdx, stall);
  }

  isOfGroup(groupIdx: number, reachable: readonly number[]): boolean {
    const stall = this.#stalls.get(groupIdx);
    if (stall === undefined || stall.reportedMs - stall.sinceMs < STALL_MS) return false;
    return reachable.every((nodeId) => stall.nodeIds.has(nodeId));
  }

  served(groupIdx: number): void {
    this.#stalls.delete(groupIdx);
  }

  /** The node may have restarted with corrected code. */
  connected(nodeId: number): void {
    for (const { nodeIds } of this.#stalls.values()) nodeIds.delete(nodeId);
  }
}
