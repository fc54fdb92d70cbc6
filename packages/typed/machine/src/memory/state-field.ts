/**
 * Guards the field `state` of a `StrictMachine` against the late work of handlers (../strict/late-work.ts), which may read
 * the state but not change it. Other code, such as a test that looks into a replica, finds the plain state there.
 */

import { isLateWork } from '../strict/late-work.ts';
import { changedLate } from '../transaction/draft.ts';
import { readOnly } from '../transaction/state-transaction.ts';

export interface WithState {
  state: unknown;
}

const holders = new WeakMap<WithState, WithState>();

/** The state without the guard. Gaios itself may be called from late work. */
export const unguarded = (machine: WithState): WithState => holders.get(machine) ?? machine;

/** Returns what `unguarded` will. A class that has made `state` an accessor of its own keeps it. */
export const guardState = (machine: WithState): WithState => {
  const field = Object.getOwnPropertyDescriptor(machine, 'state');
  if (field?.configurable !== true || field.writable !== true) return machine;
  const holder = { state: machine.state };
  Object.defineProperty(machine, 'state', {
    get: () => (isLateWork() ? readOnly(holder.state) : holder.state),
    set: (state: unknown) => {
      if (isLateWork()) throw changedLate('state');
      holder.state = state;
    },
  });
  holders.set(machine, holder);
  return holder;
};
