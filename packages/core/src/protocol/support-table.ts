/**
 * The support between this node and its peers, as a replica reads it (docs/internals/protocol.md, "Leases"). Support is
 * a time-limited promise that a node gives in answer to a heartbeat, and an epoch is an unbroken period of support. All
 * groups of the node share one table, which is updated before any group acts on a change.
 */

import type { Speaker } from './messages.ts';

/**
 * Support that a peer gives to this node. The epoch is identified by (storageId, boot, epoch), which is only compared
 * for equality and never reused.
 */
export interface HeldSupport {
  readonly storageId: string;
  readonly boot: number;
  readonly epoch: number;
  /**
   * `sentMs`: clock reading taken before the heartbeat that earned this support was sent. `untilMs`: when the support
   * expires. Both are on this node's clock.
   */
  readonly sentMs: number;
  readonly untilMs: number;
}

export interface SupportTable {
  /** For how long this node supports a peer, ms. */
  readonly durationMs: number;
  /** The epoch at which this node supports the peer with this disk; 0: it does not support it. */
  granted(peer: Speaker): number;
  held(nodeId: number): HeldSupport | undefined;
  /**
   * Until this time after a start, the node refuses every candidate except the owner of the promise on its disk,
   * because it may have supported that node before the restart.
   */
  readonly restartUntilMs: number;
}
