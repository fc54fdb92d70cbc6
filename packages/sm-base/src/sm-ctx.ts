/**
 * An smId that carries the types of its machine (see `SmId`). Any plain number can be assigned to it. `R` is the result
 * of `execute`, `C` the type of `smCtx.ctx`, `Q` a query, and `A` the answer to a query.
 */
export type TypedSmId<R, C, Q, A> = number & {
  readonly '~types'?: { readonly execute: (ctx: C) => R; readonly query: (query: Q) => A };
};

/** Passes an object of the caller to `execute` on the proposing node, and the result back (SMCtx in phxpaxos). */
export class SMCtx<C = unknown, R = unknown> {
  /** The state machine that executes the value. */
  readonly smId: number;
  /** Other nodes and replays do not have this object, so neither the state nor the result may depend on it. */
  ctx: C;
  /** What `execute` has returned. Set when `propose` resolves. */
  result?: R;

  /** `execute` receives `ctx` itself, not a copy, unless the state machine runs on a thread (docs/threads.md). */
  constructor(smId: TypedSmId<R, C, never, unknown>, ctx?: C) {
    this.smId = smId;
    this.ctx = ctx as C;
  }
}
