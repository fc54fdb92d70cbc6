/** Which slots must move so that a number of groups have equal shares. */

import type { SlotMove } from '../api/slot-types.ts';

/**
 * Returns the fewest moves. `owners` has the group of each slot. A slot prefers the group `slot % groups`, so that a spread
 * which is interrupted and repeated ends as one that is not.
 */
export const planSpread = (owners: readonly number[], groups: number): SlotMove[] => {
  const held = Array.from({ length: groups }, () => 0);
  for (const owner of owners) if (owner < groups) held[owner]!++;
  // If the slots do not divide evenly, the fullest groups keep one more.
  const room = Array.from({ length: groups }, () => Math.floor(owners.length / groups));
  const fullest = [...held.keys()].toSorted((a, b) => held[b]! - held[a]! || a - b);
  for (const groupIdx of fullest.slice(0, owners.length % groups)) room[groupIdx]!++;
  const targets = new Map<number, number>();
  const place = (choose: (slot: number, owner: number) => number | undefined): void => {
    for (const [slot, owner] of owners.entries()) {
      const to = targets.has(slot) ? undefined : choose(slot, owner);
      if (to === undefined || (room[to] ?? 0) <= 0) continue;
      room[to]!--;
      targets.set(slot, to);
    }
  };
  place((slot, owner) => (owner === slot % groups ? owner : undefined));
  place((_, owner) => owner);
  place((slot) => slot % groups);
  place(() => room.findIndex((left) => left > 0));
  return owners.flatMap((from, slot) =>
    targets.get(slot) === from ? [] : { slot, from, to: targets.get(slot)! },
  );
};
