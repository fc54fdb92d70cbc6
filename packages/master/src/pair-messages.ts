/**
 * Messages between two nodes about support (docs/internals/protocol.md, "Leases"). The authenticated connection tells
 * the sender's node, disk and boot (`Identity`). Where the receiver's boot matters, the message names it.
 */

export interface PairMessageMap {
  /** The sender is alive, and its storage works. */
  Heartbeat: {
    /** Counts the heartbeats of the sender's boot, from 1. */
    readonly seq: number;
    /** The highest seq of the sender that the receiver has answered; 0: none. */
    readonly echo: number;
    /** The nodes that the sender supports. */
    readonly supports: readonly number[];
    /** `LogStorage.commits` of the sender; 0: none, or not known. */
    readonly commits: number;
    /** The sender's wall clock, in whole ms since 1970, at least 1. */
    readonly wallMs?: number | undefined;
    /** The last time on which the sender saw a majority agree, continued until now; like `wallMs`. */
    readonly agreedMs?: number | undefined;
    /** How long ago the answer to `echo` arrived, in whole ms. Absent: 0, or not known. */
    readonly echoAgeMs?: number | undefined;
    /** 1: the sender knows the messages of flow control. A peer without it is refused. */
    readonly flowVersion?: number | undefined;
    /** The smIds of the machines whose `stateHash` is slow, as far as the sender knows. Since 0.11.0. */
    readonly slowHashes?: readonly number[] | undefined;
    /** In how many groups the sender is about to take a first hash, which may block it. Absent: 0. Since 0.11.0. */
    readonly firstHashes?: number | undefined;
    /** The number of the sender's groups whose `stateHash` has thrown ever since their startup check. */
    readonly failedChecks?: number | undefined;
    /** The version of the sender's SQLite, as in 3_045_001 for 3.45.1. Absent before 0.12.0. */
    readonly sqliteVersion?: number | undefined;
    /** The sender's newest wire version. Absent: 1. It is repeated here, since a user's transport has no handshake of ours. */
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
