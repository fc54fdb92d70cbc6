/**
 * What clients do in a run. A scenario says when and where a client calls, and gives each operation an index. The
 * workload derives the operation from the index and a random stream of its own, so that removing one operation does not
 * change any other.
 */

import type { Node } from 'gaios/engine';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import type { ExecutedOperation } from '../checkers/operations.ts';

export type WorkloadOperation = WorkloadCall & {
  /**
   * The call goes to the group of this key, and follows its slot, as that of a handle does. A class with several
   * `static groups` needs `key` or `groupIdx`. For other classes, the default is a random group.
   */
  readonly key?: string;
  readonly groupIdx?: number;
};

/** An operation for a `KeyedStateMachine`. Equal operations may repeat, since the simulator makes each value unique. */
export interface KeyedProposal {
  readonly kind: 'propose';
  readonly smId: number;
  readonly key: string;
  readonly operation: unknown;
}

type WorkloadCall =
  /** Each value must differ from the values of all other operations. Several values share one instance. */
  | { readonly kind: 'propose'; readonly smId: number; readonly values: readonly Uint8Array[] }
  | {
      readonly kind: 'read';
      readonly smId: number;
      readonly query: unknown;
      readonly consistency: WorkloadConsistency;
      /** Calls `readBarrier`, which does not query a machine. */
      readonly barrier?: boolean;
    };

/**
 * For sessions, `own` is the session of the client, `ahead` names an instance that nobody has seen yet, and `foreign`
 * is a session of another incarnation of the group.
 */
export type WorkloadConsistency =
  | 'linearizable'
  | 'lease'
  | 'local'
  | { readonly level: 'bounded'; readonly ms: number }
  | { readonly level: 'session'; readonly of: 'own' | 'ahead' | 'foreign' };

/** One operation of a client from call to return, for the checks of the workload. */
export interface ClientCall {
  /** The group that was called last, if the call has followed a slot. */
  groupIdx: number;
  readonly operation: WorkloadOperation;
  /**
   * Positions on a common time line. `returnedAt` is Infinity if the call never returned, or if it is unknown whether
   * the operation took effect.
   */
  readonly calledAt: number;
  returnedAt: number;
  /** The operation certainly had no effect. */
  refused: boolean;
  /** One result for each value, or the result of the read. */
  results: readonly unknown[];
  /** For a read that returned: the read saw exactly the instances up to this one. */
  instanceId: number;
}

/** The machines of all groups at one moment. No move is under way, so each key is in one group. */
export interface AllGroups {
  /** Whether this is a restored backup, in which work may be half done. Otherwise it is the end of the run. */
  readonly isBackup: boolean;
  /** Calls `query` in the group of the key. */
  readonly read: <Result = unknown>(smId: number, key: string, query: unknown) => Promise<Result>;
  /** Calls `query` in each group that has the machine, without a `slot`. */
  readonly readAll: <Result = unknown>(smId: number, query: unknown) => Promise<Result[]>;
}

/** What the clients of a simulated `StateMachine` do, and what must hold. */
export interface Workload {
  /** Returns one call. Put `index` into its values, since all values of a run must be different. */
  operation(index: number, random: SeededRandom): WorkloadOperation | KeyedProposal;
  /**
   * Called when a call has returned its `results`, so that later operations can depend on them. `index` is that of its
   * operation. A call that fails, or whose node dies, has no answer, although it may have been executed.
   */
  answered?(call: Readonly<ClientCall>, index: number): void;
  /** Called at each start of a node. Begin your own tasks here, for example with `node.whileMaster`. */
  started?(node: Node): void;
  /**
   * Must hold for all groups together, at the end and in each backup that the run has made. To fail the run, throw,
   * reject or return false.
   */
  invariant?(all: AllGroups): unknown;
  /**
   * Checks the whole history of client calls against the operations that the replicas of each group have executed.
   * @throws SimViolation
   */
  check?(
    history: readonly ClientCall[],
    executedOf: (groupIdx: number) => readonly ExecutedOperation[],
  ): void;
}
