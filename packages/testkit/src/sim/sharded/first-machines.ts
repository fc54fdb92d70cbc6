/** Reads from a user's `StateMachine`s what a run needs before it is drawn: how many groups, and whether slots move. */

import { keyGroupsOf } from '@gaios/engine/internal';
import type { StateMachine } from '@gaios/sm-base';
import { canMove } from '../cluster/routes.ts';

type Make = (groupIdx: number, nodeId: number, disk: number) => StateMachine | StateMachine[];

export interface FirstMachines {
  /** Undefined unless a class has several groups, or can grow. */
  readonly groups: number | undefined;
  readonly canMove: boolean;
  /** Takes the place of the user's function. */
  readonly stateMachine: Make;
}

/** The groups that begin without a slot, so that the service can grow. */
const NEW_GROUPS = 2;

/** The objects are those of node 1 for group 0, and that node gets them. So the user's function is called no more often. */
export const firstMachines = (make: Make): FirstMachines => {
  let first: (() => ReturnType<Make>) | undefined;
  let machines: StateMachine[] = [];
  try {
    const made = make(0, 1, 1);
    machines = [made].flat().filter((each) => typeof each === 'object' && each !== null);
    first = () => made;
  } catch (error) {
    first = () => {
      throw error;
    };
  }
  const needed = Math.max(0, ...machines.map((each) => keyGroupsOf(each) + (canMove(each) ? NEW_GROUPS : 0)));
  const stateMachine: Make = (groupIdx, nodeId, disk) => {
    const kept = groupIdx === 0 && nodeId === 1 && disk === 1 ? first : undefined;
    if (kept === undefined) return make(groupIdx, nodeId, disk);
    first = undefined;
    return kept();
  };
  return { groups: needed > 1 ? needed : undefined, canMove: machines.some(canMove), stateMachine };
};
