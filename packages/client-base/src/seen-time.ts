/**
 * The latest agreed time that the nodes have shown to a client. It goes with each request, so that a command is never earlier
 * than an answer before it, even in another group (docs/internals/protocol.md, "Order across groups").
 */

/** After this long, the clocks of all nodes have passed a time. If they have not, it came from a clock that was wrong. */
const KEPT_MS = 60_000;

export class SeenTime {
  /** 0: no node has named one. */
  ms = 0;
  #raisedAtMs = -Infinity;

  /** `nowMs` is on the client's monotonic clock. */
  note(ms: number, nowMs: number): void {
    if (ms > this.ms || nowMs > this.#raisedAtMs + KEPT_MS) [this.ms, this.#raisedAtMs] = [ms, nowMs];
  }
}
