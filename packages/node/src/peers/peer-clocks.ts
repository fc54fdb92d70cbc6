/**
 * The wall clocks of the peers, as their heartbeats report them (docs/internals/protocol.md, "Agreed time"). A report
 * is aged on this node's monotonic clock, so it does not depend on this node's wall clock. It lags by the time that it
 * travelled.
 */

/** Both clocks of this node, read together. */
export interface ClockReading {
  readonly nowMs: number;
  readonly wallMs: number;
}

interface Report {
  /** Undefined: the peer is of a release that sends no clock. */
  readonly wallMs: number | undefined;
  /** When it arrived, on the monotonic clock. */
  readonly atMs: number;
}

export class PeerClocks {
  readonly #nodeId: number;
  readonly #ageMaxMs: number;
  readonly #reports = new Map<number, Report>();
  /** Reused, because a median is taken for each instance. */
  readonly #sorted: number[] = [];

  constructor({ nodeId, ageMaxMs }: { readonly nodeId: number; readonly ageMaxMs: number }) {
    this.#nodeId = nodeId;
    this.#ageMaxMs = ageMaxMs;
  }

  heard(nodeId: number, report: Report): void {
    this.#reports.set(nodeId, report);
  }

  /** The monotonic clock has missed time, so the age of the reports is unknown. */
  clear(): void {
    this.#reports.clear();
  }

  /**
   * The lower median of the voters' wall clocks: the latest time that a majority has reached. No minority can raise it.
   * -Infinity if no majority was heard lately.
   */
  medianMs(voters: readonly number[], own: ClockReading): number {
    const sorted = this.#sorted;
    let count = 0;
    for (const nodeId of voters) {
      const wallMs = this.#wallMsOf(nodeId, own);
      let at = count++;
      for (; at > 0 && sorted[at - 1]! > wallMs; at--) sorted[at] = sorted[at - 1]!;
      sorted[at] = wallMs;
    }
    return count === 0 ? -Infinity : sorted[(count - 1) >> 1]!;
  }

  /** How far the peer's clock seems to be ahead of this node's. Undefined: it has not reported it lately. */
  aheadMs(nodeId: number, own: ClockReading): number | undefined {
    if (this.#reports.get(nodeId)?.wallMs === undefined) return undefined;
    const wallMs = this.#wallMsOf(nodeId, own);
    return wallMs === -Infinity ? undefined : wallMs - own.wallMs;
  }

  /** A peer that sends no clock is taken to agree with this node. One that is silent has reached no time. */
  #wallMsOf(nodeId: number, own: ClockReading): number {
    if (nodeId === this.#nodeId) return own.wallMs;
    const report = this.#reports.get(nodeId);
    if (report === undefined) return -Infinity;
    const ageMs = own.nowMs - report.atMs;
    if (ageMs > this.#ageMaxMs) return -Infinity;
    return report.wallMs === undefined ? own.wallMs : report.wallMs + ageMs;
  }
}
