/** Plans a spread: which slots must move so that a number of groups have equal shares of the data and of the load. */

import type { SlotMove } from '../../api/slot-types.ts';

/** Slots in use move only if that changes some group's share by this much. So a second spread does not chase noise. */
const TOLERANCE = 0.1;
/** Fewer calls than this for each group are too small a sample, so the load then counts for less than the data. */
const SAMPLE_CALLS = 200;
/** A slot counts as large from this part of a group's share on. */
const LARGE_SHARE = 0.1;
/** Each round improves on the one before. The plan is nearly always final after the first. */
const ROUNDS_MAX = 8;

export interface SlotUse {
  readonly owner: number;
  readonly bytes: number;
  /** The calls that it has got while the load was measured. */
  readonly calls: number;
  /** It stays with its owner. */
  readonly isFixed: boolean;
}

/** Shares of all data and of all load. */
type Weight = [data: number, load: number];

interface Weighed {
  readonly slot: number;
  readonly weight: Weight;
  readonly isFixed: boolean;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const dot = (a: Weight, b: Weight): number => a[0] * b[0] + a[1] * b[1];
const add = (to: Weight, [data, load]: Weight): void => void ([to[0], to[1]] = [to[0] + data, to[1] + load]);

/**
 * `slots` has an item for each slot. The slots in use even out the data and the load, and a group keeps its largest ones. The
 * unused slots then even out the numbers of slots, since new keys will fall on all slots alike.
 */
export const planSpread = (slots: readonly SlotUse[], groups: number): SlotMove[] => {
  const allBytes = Math.max(1, sum(slots.map(({ bytes }) => bytes)));
  const allCalls = Math.max(SAMPLE_CALLS * groups, sum(slots.map(({ calls }) => calls)));
  const used = slots
    .map(({ bytes, calls, isFixed }, slot): Weighed => ({
      slot,
      weight: [bytes / allBytes, calls / allCalls],
      isFixed,
    }))
    .filter(({ weight }) => sum(weight) > 0)
    .toSorted((a, b) => sum(b.weight) - sum(a.weight));
  let owners = slots.map(({ owner }) => owner);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const next = placeUsed(used, owners, groups);
    if (!isWorthIt(used, [owners, next], groups, allCalls)) break;
    owners = next;
  }
  const unused = slots.flatMap(({ bytes, calls, isFixed }, slot) =>
    bytes + calls === 0 && !isFixed ? slot : [],
  );
  return placeUnused(unused, owners, groups).flatMap((to, slot) => {
    const from = slots[slot]!.owner;
    return to === from ? [] : { slot, from, to };
  });
};

/** The weight of each group that is to have slots. */
const weightsOf = (some: readonly Weighed[], owners: readonly number[], groups: number): Weight[] => {
  const weights = Array.from({ length: groups }, (): Weight => [0, 0]);
  for (const { slot, weight } of some) if (owners[slot]! < groups) add(weights[owners[slot]!]!, weight);
  return weights;
};

/** The equal share of `parts`. A part that is larger than that cannot be split, so it fills a group, and the others share the rest. */
const levelOf = (parts: readonly number[], groups: number): number => {
  let [rest, left] = [sum(parts), groups];
  for (const part of parts.toSorted((a, b) => b - a)) {
    if (left === 1 || part <= rest / left) break;
    [rest, left] = [rest - part, left - 1];
  }
  return rest / left;
};

/** Each group keeps its slots, the large ones first, until it has its share. The others go to the lightest group, the largest first. */
const placeUsed = (used: readonly Weighed[], owners: readonly number[], groups: number): number[] => {
  const movable = used.filter(({ isFixed }) => !isFixed);
  const weights = weightsOf(
    used.filter(({ isFixed }) => isFixed),
    owners,
    groups,
  );
  const parts = [...weights, ...movable.map(({ weight }) => weight)];
  const share = [0, 1].map((at) =>
    levelOf(
      parts.map((part) => part[at]!),
      groups,
    ),
  ) as Weight;
  const leaving: Weighed[] = [];
  // If a group kept the small slots by their weight, too, it would keep those with much data, and give away those with much load.
  const isLarge = ({ weight }: Weighed): boolean => sum(weight) > LARGE_SHARE * sum(share);
  const small = movable.filter((each) => !isLarge(each)).toSorted((a, b) => a.slot - b.slot);
  for (const each of [...movable.filter(isLarge), ...small]) {
    const [{ weight }, held] = [each, weights[owners[each.slot]!]];
    const isAlone = held !== undefined && dot(weight, held) === 0;
    const fits = held !== undefined && dot(weight, held) + dot(weight, weight) / 2 <= dot(weight, share);
    if (held !== undefined && (isAlone || fits)) add(held, weight);
    else leaving.push(each);
  }
  const placed = [...owners];
  for (const { slot, weight } of leaving.toSorted((a, b) => sum(b.weight) - sum(a.weight))) {
    let best = owners[slot]! < groups ? owners[slot]! : slot % groups;
    for (const [groupIdx, held] of weights.entries())
      if (dot(weight, held) < dot(weight, weights[best]!)) best = groupIdx;
    add(weights[best]!, weight);
    placed[slot] = best;
  }
  return placed;
};

/** Whether the new owners empty a group that must be emptied, or make the shares noticeably more equal. */
const isWorthIt = (
  used: readonly Weighed[],
  [owners, next]: readonly [readonly number[], readonly number[]],
  groups: number,
  allCalls: number,
): boolean => {
  if (used.some(({ slot, isFixed }) => !isFixed && owners[slot]! >= groups)) return true;
  const [before, after] = [weightsOf(used, owners, groups), weightsOf(used, next, groups)];
  const unevenness = (weights: readonly Weight[]): number => sum(weights.map((each) => dot(each, each)));
  const hasChanged = (was: Weight, is: Weight): boolean => {
    // A count of n calls is uncertain by the root of n, so a change of twice that may be chance.
    const load = Math.max(0, Math.abs(was[1] - is[1]) - 2 * Math.sqrt(Math.max(was[1], is[1]) / allCalls));
    return Math.abs(was[0] - is[0]) + load > TOLERANCE * Math.max(sum(was), sum(is));
  };
  // The factor keeps an error of rounding from counting as a gain.
  return (
    unevenness(after) < (1 - 1e-9) * unevenness(before) &&
    before.some((was, at) => hasChanged(was, after[at]!))
  );
};

/** Makes the fewest moves. A slot prefers the group `slot % groups`, so that few pairs of groups exchange slots. */
const placeUnused = (unused: readonly number[], owners: readonly number[], groups: number): number[] => {
  const held = Array.from({ length: groups }, () => 0);
  for (const owner of owners) if (owner < groups) held[owner]!++;
  const taken = [...held];
  for (const slot of unused) if (owners[slot]! < groups) taken[owners[slot]!]!--;
  const roomBelow = (level: number): number[] => taken.map((count) => Math.max(0, level - count));
  let level = Math.floor(owners.length / groups);
  while (sum(roomBelow(level)) > unused.length) level--;
  // If the slots do not divide evenly, the fullest groups keep one more.
  const room = roomBelow(level);
  const fullest = [...held.keys()]
    .filter((at) => taken[at]! <= level)
    .toSorted((a, b) => held[b]! - held[a]! || a - b);
  for (const groupIdx of fullest.slice(0, unused.length - sum(room))) room[groupIdx]!++;
  const placed = [...owners];
  let open = unused;
  const place = (choose: (slot: number, owner: number) => number | undefined): void => {
    open = open.filter((slot) => {
      const to = choose(slot, owners[slot]!);
      if (to === undefined || (room[to] ?? 0) <= 0) return true;
      room[to]!--;
      placed[slot] = to;
      return false;
    });
  };
  place((slot, owner) => (owner === slot % groups ? owner : undefined));
  place((_, owner) => owner);
  place((slot) => slot % groups);
  place(() => room.findIndex((left) => left > 0));
  return placed;
};
