/**
 * A world is a cluster and the work that it gets, as plain data. No node crashes in it. Two versions play the same world,
 * and their results are compared.
 */

import type { TestClusterOptions } from '@gaios/testkit-base/cluster/internal';

export interface World {
  readonly seed: number;
  /** How long the callers make calls. */
  readonly durationMs: number;
  /** The node with the id 1 comes first. Voters come before learners. */
  readonly hosts: readonly Host[];
  readonly groups: readonly Group[];
  /** The routes between regions, by the indexes of both. A region has a route to itself. */
  readonly routes: readonly (readonly Route[])[];
  /** The delay between a client and each node, one way. */
  readonly clientDelayMs: number;
  readonly options: NonNullable<TestClusterOptions['node']>;
  readonly store: Store;
  readonly callers: readonly Caller[];
  readonly trouble?: Trouble;
  readonly stall?: Stall;
  /** This node has the highest `masterPriority`, and all others have the lowest. */
  readonly preferred?: number;
}

/** The disks of some nodes finish no write for a while. */
export interface Stall {
  readonly nodeIds: readonly number[];
  readonly atMs: number;
  readonly forMs: number;
  /** So long into the stall, the connections of all clients are reset, as by a proxy. */
  readonly resetAfterMs?: number;
}

export interface Host {
  readonly role: 'voter' | 'learner';
  readonly region: number;
  /** The mean time of a commit. */
  readonly diskMs: number;
  /** All costs of the store are this many times as high on this host. */
  readonly slowdown: number;
}

export interface Group {
  readonly leader: number;
  /** The nodes that run the group, if not all do. */
  readonly members?: readonly number[];
}

export interface Route {
  /** One way. */
  readonly delayMs: number;
  /** For each pair of nodes, in each direction. Default: no limit. */
  readonly bytesPerMs?: number;
}

/** The costs of the machine on bytes, besides those that each call names. Strict machines take no time. */
export interface Store {
  /** What a batch of any size takes. Without it, the machine has no `executeBatch`. */
  readonly batchMs?: number;
  /** The machine stands still at intervals, as when a neighbour blocks its thread. */
  readonly pause?: { readonly everyMs: number; readonly forMs: number };
}

/** The way out of one node goes bad, and stays so. */
export type Trouble = { readonly nodeId: number; readonly atMs: number } & (
  { readonly kind: 'throttled'; readonly bytesPerMs: number } | { readonly kind: 'loses large packets' }
);

/** A client, or the handles of a node. */
export interface Caller {
  readonly nodeId?: number;
  readonly workloads: readonly Workload[];
}

/**
 * - `propose` and `read` call the store through a handle, and `node.propose` and `node.read` without one.
 * - `command` and `view` call a strict machine. `commands` ends each round with a command to a second strict machine.
 * - `live` makes a command, and waits until a live view shows it.
 * - `lock` acquires a lock, holds it for `costMs`, and releases it.
 */
export type Action =
  'propose' | 'read' | 'node.propose' | 'node.read' | 'command' | 'commands' | 'view' | 'live' | 'lock';

export interface Workload {
  readonly action: Action;
  readonly groupIdx: number;
  readonly fromMs: number;
  /**
   * `rounds` makes `count` calls at once, every `everyMs`. `random` does that at random intervals with this mean. `loops` has
   * `count` loops, each of which awaits its call, and makes at most one in `everyMs`.
   */
  readonly pace: 'rounds' | 'random' | 'loops';
  readonly count: number;
  readonly everyMs: number;
  readonly bytes: number;
  /** What the store takes for each call. */
  readonly costMs: number;
  readonly timeoutMs: number;
  /** The caller gives no timeout, but aborts its signal after that time. */
  readonly hasOnlySignal?: true;
  readonly isUrgent?: true;
  /** `node.read` asks only the node's own replica. */
  readonly isLocal?: true;
  /** The caller cancels every fourth write after at most this time, and reads whether it was executed. */
  readonly cancelMs?: number;
  /** `view` calls the second strict machine. */
  readonly isOfOtherMachine?: true;
  /** Each query waits this long without occupying the store, except for a share of quick ones. */
  readonly wait?: { readonly forMs: number; readonly quickShare: number };
}

/** What became of the calls of one workload that began in one period. */
export interface Tally {
  readonly calls: number;
  /** The number of failed calls, by their code. */
  readonly failures: Readonly<Record<string, number>>;
  /** These are of the calls that succeeded. */
  readonly medianMs: number;
  readonly p95Ms: number;
  readonly maxMs: number;
}

export interface Result {
  /** The leader of each group before the first call. */
  readonly leaders: readonly number[];
  /**
   * For each period, a tally of each workload. A world without trouble has one period. Otherwise the second period begins
   * when the cluster has had `RECOVERY_MS` to get over the trouble.
   */
  readonly periods: readonly (readonly Tally[])[];
  /** How long after the last call all replicas had executed the same. At most `CATCH_UP_MS_MAX`. */
  readonly catchUpMs: number;
  /** The orders that were not kept. Each has a name that is the same in all versions. */
  readonly brokenOrders: readonly string[];
  /** Why the world could not be played to its end. */
  readonly error?: string;
}

export const endedEarly = (error: string): Result => ({
  leaders: [],
  periods: [],
  catchUpMs: 0,
  brokenOrders: [],
  error,
});

export const RECOVERY_MS = 15_000;
export const CATCH_UP_MS_MAX = 10_000;
