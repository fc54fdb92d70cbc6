/**
 * Messages between two nodes about support (docs/internals/protocol.md, "Leases"). The authenticated connection tells
 * the sender's node, disk and boot (`Identity`). Where the receiver's boot matters, the message names it.
 */

export interface PairMessageMap {
  /** Says that the sender is alive and that its storage works, and asks the receiver for support. */
  Heartbeat: {
    /** Counts the heartbeats of the sender's boot, from 1. */
    readonly seq: number;
    /**
     * The seq of the sender's latest heartbeat for which it has got an answer from the receiver; 0 if there is none. It
     * shows the receiver that its answers arrive.
     */
    readonly echo: number;
    /** The nodes that the sender supports. */
    readonly supports: readonly number[];
    /** `LogStorage.commits` of the sender; 0: none, or not known. */
    readonly commits: number;
    /** The sender's wall clock, in whole ms since 1970, at least 1. */
    readonly wallMs?: number | undefined;
    /**
     * The sender's estimate of the agreed time: the last time on which it saw a majority of clocks agree, plus the time
     * elapsed since. It has the same unit as `wallMs`.
     */
    readonly agreedMs?: number | undefined;
    /** How long ago the answer to `echo` arrived, in whole ms. Absent: 0, or not known. */
    readonly echoAgeMs?: number | undefined;
    /** The version of flow control that the sender speaks, which is 1. Nodes of 0.12.0 need it from their peers. */
    readonly flowVersion?: number | undefined;
    /** The smIds of the machines whose `stateHash` is slow, as far as the sender knows. Since 0.11.0. */
    readonly slowHashes?: readonly number[] | undefined;
    /**
     * The number of groups in which the sender is about to compute its first state hash, which may block its event
     * loop. Absent: 0. Since 0.11.0.
     */
    readonly firstHashes?: number | undefined;
    /** The number of the sender's groups whose `stateHash` has thrown ever since their startup check. */
    readonly failedChecks?: number | undefined;
    /** The version of the sender's SQLite, as in 3_045_001 for 3.45.1. Absent before 0.12.0. */
    readonly sqliteVersion?: number | undefined;
    /**
     * The newest wire version that the sender speaks. Absent: 1. Heartbeats carry it as well as the handshake, because
     * a user's own transport does not perform Gaios's handshake.
     */
    readonly wireVersion?: number | undefined;
  };
  /** The sender supports the receiver at this epoch, for `durationMs` from the arrival of the heartbeat. */
  HeartbeatAnswer: {
    /** Boot and seq of the answered heartbeat. */
    readonly boot: number;
    readonly seq: number;
    /** 0: the receiver is not supported. */
    readonly epoch: number;
    readonly durationMs: number;
  };
  /** The sender is stopping: the receiver must no longer rely on this epoch, and confirm it by `SupportDropped`. */
  DropSupport: { readonly epoch: number };
  SupportDropped: {
    /** Boot of the node that sent `DropSupport`. */
    readonly boot: number;
    readonly epoch: number;
  };
}

export type PairMessageKind = keyof PairMessageMap;
export type PairMessageOf<K extends PairMessageKind> = { readonly kind: K } & PairMessageMap[K];
export type PairMessage = { [K in PairMessageKind]: PairMessageOf<K> }[PairMessageKind];
