/**
 * Detects a standing queue: values have waited for a link during most of a period, so the link is full. It does not
 * demand that they wait all the time. The queue has gaps even on a link that limits a group, since the group lets only
 * a little work into its log at a time.
 */

/**
 * An amount of acknowledged bytes, or a rate of them: `link` for one link, and `node` for all links of this node
 * together.
 */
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

/** A link is full if values have waited for at least this share of a period. */
const FULL_SHARE = 0.6;

export class StandingQueue {
  /** When values began to wait, or Infinity if there is no queue. */
  sinceMs = Infinity;
  /**
   * The delivery rates of the last period, in bytes per ms during which values waited. It is undefined unless the link
   * is full.
   *
   * Invariant: these rates do not understate what the links can carry, since time with nothing to send does not count.
   */
  rates: Delivered | undefined;
  /**
   * The period that is being measured. Its times are sums of heartbeat intervals, and not read from the clock, so that
   * a pause of this process does not look like a slow link.
   */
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
