/**
 * Decides how a folder gets the certain instances that it lacks. If the other folders together still have all of them,
 * it gets their rows. If some were deleted behind checkpoints, its log begins where that of the source begins, and its
 * node gets a checkpoint from the source once both run. Until then it votes, like any node whose log has lost its
 * checkpoints (docs/recovery.md, "A disk is damaged").
 */

import type { GroupSight, Survivor } from './model.ts';

/** Rows to copy from the folder of a node, both ends included. */
export interface Piece {
  readonly nodeId: number;
  readonly from: number;
  readonly to: number;
}

export interface Filling {
  readonly pieces: readonly Piece[];
  /** New first instance of the log. Undefined: the log begins where it did. */
  readonly beginsAt?: number;
}

export interface Wanted {
  readonly groupIdx: number;
  readonly source: number;
  /** Nodes with the same history. */
  readonly nodeIds: readonly number[];
  readonly upTo: number;
}

const sightOf = (survivors: readonly Survivor[], nodeId: number, groupIdx: number): GroupSight | undefined =>
  survivors.find(({ identity }) => identity.nodeId === nodeId)?.groups.get(groupIdx);

export const fillingOf = (
  { groupIdx, source, nodeIds, upTo }: Wanted,
  nodeId: number,
  survivors: readonly Survivor[],
): Filling => {
  const from = (sightOf(survivors, nodeId, groupIdx)?.meta.chosenUpTo ?? 0) + 1;
  if (nodeId === source || from > upTo) return { pieces: [] };
  // The source comes first, because its log is the longest.
  const givers = [source, ...nodeIds].flatMap((giver) => {
    const meta = sightOf(survivors, giver, groupIdx)?.meta;
    return meta === undefined || giver === nodeId
      ? []
      : [{ nodeId: giver, first: meta.minChosen, last: Math.min(upTo, meta.chosenUpTo) }];
  });
  const pieces: Piece[] = [];
  for (let next = from; next <= upTo; next = (pieces.at(-1)?.to ?? upTo) + 1) {
    const giver = givers.find(({ first, last }) => first <= next && next <= last);
    if (giver === undefined) {
      const beginsAt = givers[0]?.first ?? 1;
      const whole = { nodeId: source, from: beginsAt, to: upTo };
      return { pieces: beginsAt > upTo ? [] : [whole], beginsAt };
    }
    pieces.push({ nodeId: giver.nodeId, from: next, to: giver.last });
  }
  return { pieces };
};
