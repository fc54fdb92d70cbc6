/** The status of a cluster that manages itself (docs/self-managing.md). */

export interface AutopilotStatus {
  /** What the autopilot is doing. `waiting` means that work is left, but cannot be done at the moment. */
  readonly state: 'idle' | 'working' | 'waiting' | 'paused';
  /** The option `replicas` of this node. */
  readonly replicas: number;
  /** The changes that are under way, each with its reason. */
  readonly steps: readonly { readonly groupIdx: number; readonly reason: string }[];
  /** The number of groups that are being changed, or wait for their turn. */
  readonly stepsLeft: number;
  /** What the cluster waits for, as sentences for people. */
  readonly waitsFor: readonly string[];
  /** The members that this node does not reach. `hasStopped`: the member had announced that it stops. */
  readonly absent: readonly {
    readonly nodeId: number;
    readonly silentMs: number;
    readonly hasStopped: boolean;
  }[];
}
