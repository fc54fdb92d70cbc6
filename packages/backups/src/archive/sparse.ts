/**
 * Keeps idle groups out of a piece. A sparse header lists only the positions that differ from those in an earlier, full
 * header, its base. All other groups are where the base has them, and share one `completeMs`.
 */

import { groupBy } from '../util/lists.ts';
import { isSamePoint, keyOf, type Base, type Position } from './piece.ts';

/** With fewer groups, a full header is small enough. */
export const SPARSE_GROUPS_MIN = 32;

interface Sparse extends Pick<Base, 'completeMs'> {
  readonly positions: readonly Position[];
}

/** `distance` is the number of pieces since the base. Undefined if it is time for a new base. */
export const sparse = (
  all: readonly Position[],
  ofBase: readonly Position[],
  distance: number,
): Sparse | undefined => {
  const base = new Map(ofBase.map((each) => [keyOf(each), each]));
  const keys = new Set(all.map(keyOf));
  if (ofBase.some((each) => !keys.has(keyOf(each)))) return undefined;
  const idle = all.filter((each) => base.has(keyOf(each)) && isSamePoint(base.get(keyOf(each))!, each));
  const byTime = [...groupBy(idle, ({ completeMs }) => completeMs)];
  const [completeMs, most] = byTime.toSorted(([, a], [, b]) => b.length - a.length)[0] ?? [0, []];
  const omitted = new Set(most);
  const positions = all.filter((each) => !omitted.has(each));
  // The list only grows. A new base pays once the lists since the last one add up to about a full header.
  return (positions.length * Math.max(4, distance)) / 2 < all.length ? { completeMs, positions } : undefined;
};

/** The reverse of `sparse`. */
export const filled = ({ positions, completeMs }: Sparse, ofBase: readonly Position[]): Position[] => {
  const all = [...ofBase.map((each) => ({ ...each, completeMs })), ...positions];
  return [...new Map(all.map((each) => [keyOf(each), each])).values()];
};
