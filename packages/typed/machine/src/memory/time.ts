/** What a class that ships with Gaios can ask about time, beyond `at.nowMs`. Only for handlers of a `StrictMachine`. */

import { replicaOf, type MachineReplica } from '../replica/replica.ts';
import { durationLeftMs } from '../strict/durations.ts';
import type { MemoryStore } from './memory-store.ts';

const hostOf = (machine: object): MachineReplica => (replicaOf(machine) as MachineReplica).host;

/** The present, for a view, whose `at.nowMs` can be hours old. It differs between replicas, so no command may use it. */
export const presentMs = (machine: object, at: { readonly nowMs: number }): number =>
  Math.max(at.nowMs, hostOf(machine).clock?.() ?? 0);

/** The time that a timer had left at the machine's last operation. Undefined if the timer is not set. */
export const timerLeftMs = (machine: object, name: string, key: string): number | undefined => {
  // A machine in memory has one store, whichever group it serves.
  return hostOf(machine).read(0, (store) => {
    const [header, timer] = [store.readHeader(), (store as MemoryStore).timer(name, key)];
    const leftMs =
      timer === undefined ? durationLeftMs(store, header, name, key) : timer.dueMs - header.nowMs;
    return leftMs && Math.max(0, Math.ceil(leftMs));
  });
};
