/** To whom a leader hands its group over. */

import { votersOf } from '@gaios/core';
import { inRank } from '@gaios/sm-base/internal';
import type { Leadership } from './types.ts';

/** The other voters that are up, best first: those that are current, and among them those with the highest priority. */
export const successorsOf = (leadership: Leadership): number[] => {
  const laggards = leadership.laggards();
  // Nothing is proposed until the successor knows the whole log, and it is not master until it has executed that log.
  // Learning is the quicker of the two.
  const drawbacks = (id: number): number =>
    (leadership.peerIsStalled(id) ? 4 : 0) +
    (leadership.peerLags(id) ? 2 : 0) +
    (laggards.includes(id) ? 1 : 0);
  return inRank(leadership.groupIdx, votersOf(leadership.view.configuration))
    .filter((nodeId) => leadership.isUp(nodeId))
    .toSorted((a, b) => drawbacks(a) - drawbacks(b) || leadership.priorityOf(b) - leadership.priorityOf(a));
};
