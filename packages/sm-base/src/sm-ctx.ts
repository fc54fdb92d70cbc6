/** Passes an object of the caller to `execute` on the proposing node, and the result back (SMCtx in phxpaxos). */
export class SMCtx<C = unknown, R = unknown> {
  /** The state machine that executes the value. */
  readonly smId: number;
  /** Other nodes and replays do not have this object, so neither the state nor the result may depend on it. */
  ctx: C;
  /** What `execute` has returned. Set when `propose` resolves. */
  result?: R;

  /** `execute` receives `ctx` itself, not a copy. */
  constructor(smId: number, ctx?: C) {
    this.smId = smId;
    this.ctx = ctx as C;
  }
}
