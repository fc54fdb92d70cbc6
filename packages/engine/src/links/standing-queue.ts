/**
 * Finds out whether a link is full. That is so if values have waited for it during most of a period. The queue has gaps even on
 * a link that limits a group, since the group lets only a little work into its log at a time.
 */

/** Bytes that peers have acknowledged, or their rates: on one link, and on all links of this node. */
export interface Delivered {
  readonly link: number;
  readonly node: number;
}

/** What one heartbeat interval has shown. */
export interface Sample {
  readonly nowMs: number;
  readonly intervalMs: number;
  readonly isWaiting: boolean;
  readonly delivered: Delivered;
}

/** The share of a period in which values must have waited. */
const FULL_SHARE = 0.6;

export class StandingQueue {
  /** When the queue began; Infinity: there is none. */
  sinceMs = Infinity;
  /**
   * The bytes of the last period, for each ms in which values waited. Undefined: the link is not full.
   *
   * Invariant: these rates do not understate what the links can carry, since time with nothing to send does not count.
   */
  rates: Delivered | undefined;
  /** It counts intervals, and not the time on the clock, so that a pause of this process does not look like a slow link. */
  #period: { readonly before: Delivered; waitedMs: number; idleMs: number } | undefined;

  review({ nowMs, intervalMs, isWaiting, delivered }: Sample, periodMs: number): void {
    const period = this.#period;
    if (!isWaiting) {
      if (period === undefined || (period.idleMs += intervalMs) <= (1 - FULL_SHARE) * periodMs) return;
      this.sinceMs = Infinity;
      this.rates = this.#period = undefined;
      return;
    }
    if (period === undefined) this.sinceMs = nowMs;
    else {
      const waitedMs = (period.waitedMs += intervalMs);
      if (waitedMs + period.idleMs < periodMs) return;
      const { link, node } = period.before;
      this.rates = { link: (delivered.link - link) / waitedMs, node: (delivered.node - node) / waitedMs };
    }
    this.#period = { before: delivered, waitedMs: 0, idleMs: 0 };
  }
}
