/** How long elections may take. */

/** The timing options that matter for elections, ms. */
export interface Pace {
  readonly supportMs: number;
  readonly heartbeatMs: number;
  readonly campaignMs: number;
  readonly retryMs: number;
}

/** Number of campaigns that may fail one after the other, because the candidates are not up to date yet. */
const ATTEMPTS = 3;

/**
 * The terms add up: present support runs out; a leader without a lease gives up after the same time; a candidate waits
 * for a last leader whose node is alive for twice that time; and then some campaigns may find no quorum.
 */
export const leaderlessLimitMs = ({ supportMs, heartbeatMs, campaignMs, retryMs }: Pace): number =>
  4 * supportMs + 2 * heartbeatMs + ATTEMPTS * (campaignMs + 1.5 * retryMs);
