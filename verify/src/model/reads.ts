/**
 * The check of reads (O4): an index covers every instance that any node had concluded when the read began. The model has
 * no leases, so each index rests on promises, from a round of `ConfirmLeader` or from the node that asks.
 */

import type { ModelNode, ReadDeed } from './model-node.ts';

/** For each read that waits, the last instance that was concluded when it began. */
export type OpenReads = ReadonlyMap<string, number>;

export const readDeed = (
  { nodeId, incarnation, boot }: ModelNode,
  readId: number,
  index?: number,
): ReadDeed => ({
  read: `${nodeId}.${incarnation}.${boot}.${readId}`,
  index,
});

/** Returns the reads that wait after these deeds, or a sentence about a stale one. */
export const enterReads = (
  before: OpenReads,
  deeds: readonly ReadDeed[],
  concludedUpTo: number,
): OpenReads | string => {
  if (deeds.length === 0) return before;
  const open = new Map(before);
  for (const { read, index } of deeds) {
    const least = open.get(read);
    if (index === undefined) open.set(read, concludedUpTo);
    else if (least === undefined) return `reads: a read that does not wait is given the index ${index}`;
    else if (index < least)
      return `stale read: the index is ${index}, but instance ${least} was concluded before`;
    else open.delete(read);
  }
  return open;
};
