/** The limits of a measurement of the load. */

export const TOP_SECONDS_MAX = 60;
/** A node that is held up may answer this much later, ms. */
export const TOP_GRACE_MS = 10_000;
export const TOP_ROWS_MAX = 100;
