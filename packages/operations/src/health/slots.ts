/** The problems of slots, as `gaios status` and the console tell them. */

import { CONFLICT_ADVICE } from '@gaios/sm-base/internal';
import type { GroupStatus } from '@gaios/services/internal';

export type SlotsOfGroup = Pick<GroupStatus, 'groupIdx' | 'slotProblems'>;

export const MOVE_ADVICE =
  'The move goes on by itself once you have removed the cause. If the cause is in your class, correct the class, and do a rolling restart';
export const MOVE_STEPS = 'docs/recovery.md, "A move does not end"';

/** One line for each group, since many slots may be stuck for one reason. */
export const slotProblems = (groups: readonly SlotsOfGroup[]): string[] =>
  groups.flatMap(({ groupIdx, slotProblems: [first, ...others] = [] }) =>
    first === undefined
      ? []
      : `in group ${groupIdx}, ${first}${others.length > 0 ? ` (and ${others.length} more)` : ''}`,
  );

/** Whether the group's first problem is a move that does not end. The only other kind is a slot with two owners, or none. */
export const isStuckMove = ({ slotProblems: [first] = [] }: SlotsOfGroup): boolean =>
  first !== undefined && !first.includes(CONFLICT_ADVICE);

/** Each move that does not end, with what to do. */
export const stuckMoves = (groups: readonly SlotsOfGroup[]): string[] =>
  slotProblems(groups.filter(isStuckMove)).map((problem) => `${problem}. ${MOVE_ADVICE}; see ${MOVE_STEPS}`);
