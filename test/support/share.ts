/**
 * Searches over seeds, and sweeps over bytes or moments, take a fixed share of their cases. `npm run test:full` takes
 * them all.
 */

export const isFull = process.env['TEST_TIER'] === 'full';

/** `share(4, 12)` is 12 under `npm run test:full`, and otherwise 4. */
export const share = <T>(usual: T, full: T): T => (isFull ? full : usual);
