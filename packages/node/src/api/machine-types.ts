/** The public types of the master's work: `node.perform` and `node.whileMaster`. */

export interface EffectContext {
  /** The same in all attempts, on all nodes, and never used again. Pass it on as an idempotency key. */
  readonly id: string;
  /** Aborts after `timeoutMs`, or when this node is no longer the master. The attempt has then failed. */
  readonly signal: AbortSignal;
  /** How long ago the entry was added. To give up an entry that is too old, return. */
  readonly ageMs: number;
  /** From 1. Each master counts anew. */
  readonly attempt: number;
  readonly groupIdx: number;
}

/** When it returns or resolves, the entry is done. If it throws or rejects, it is called again later. */
export type Performer<Payload> = (payload: Payload, context: EffectContext) => unknown;

export interface PerformOptions {
  /** How long one attempt may take, ms. Default 30,000. */
  readonly timeoutMs?: number | undefined;
  /** The most attempts at a time, in each group. Default 64. */
  readonly concurrency?: number | undefined;
}

export interface MasterTaskContext {
  /** Aborts when this node is no longer the master, or the task is ended. In a paused process, that can be late. */
  readonly signal: AbortSignal;
  /** The version of the master, for fencing and for `ifMasterVersion`. */
  readonly version: number;
}

export type MasterTask = (context: MasterTaskContext) => unknown;
