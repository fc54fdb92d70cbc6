/** Whether a node serves, and why not. runtime/readiness.ts has the rules. */

export interface Reason {
  readonly code:
    | 'NODE_NOT_RUNNING'
    | 'NODE_JOINING'
    | 'GROUP_NOT_RUNNING'
    | 'NO_LEADER'
    | 'MACHINE_LAGS'
    | 'DISK_SLOW'
    | 'PEER_DOWN'
    | 'PEER_BEHIND'
    | 'PEER_DIFFERS'
    | 'PEER_STALLED'
    | 'NOT_COMPARED'
    | 'NO_QUORUM'
    | 'NO_QUORUM_WITHOUT'
    | 'NO_SUCCESSOR'
    | 'CERTIFICATE_EXPIRED';
  /** The reason as a sentence for people. */
  readonly text: string;
  readonly nodeId?: number;
  /** The first group with this reason, and the number of such groups. */
  readonly groupIdx?: number;
  readonly groups?: number;
}

export interface Readiness {
  readonly ready: boolean;
  readonly reasons: readonly Reason[];
}

export interface ReadinessOptions {
  /** Set this to ask whether the node can be stopped without a loss of service. */
  readonly forRestart?: boolean;
  /** Set this to ask whether the node should get calls. A fault that all replicas of a group share is then ignored. */
  readonly forTraffic?: boolean;
}
