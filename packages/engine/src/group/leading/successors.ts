/** Ranks the voters to which a leader may hand its group over. */

import { votersOf } from '@gaios/core';
import { inRank } from '@gaios/sm-base/internal';
import type { Leadership } from './types.ts';

/**
 * Returns the other voters that are up, the best successor first. Voters that are up to date come first, and among them
 * those with the highest priority.
 */
export const successorsOf = (leadership: Leadership): number[] => {
  const laggards = leadership.laggards();
  // Rank a stall worst, then machines that lag, then a log that lags. Nothing is proposed until the successor has
  // learned the whole log, and it is not master until it has executed that log. Learning is quicker than executing.
  const drawbacks = (id: number): number =>
    (leadership.peerIsStalled(id) ? 4 : 0) +
    (leadership.peerLags(id) ? 2 : 0) +
    (laggards.includes(id) ? 1 : 0);
  return inRank(leadership.groupIdx, votersOf(leadership.view.configuration))
    .filter((nodeId) => leadership.isUp(nodeId))
    .toSorted((a, b) => drawbacks(a) - drawbacks(b) || leadership.priorityOf(b) - leadership.priorityOf(a));
};
