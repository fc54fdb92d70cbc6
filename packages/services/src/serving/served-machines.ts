/** The machines of this node that answer their requests themselves. The services answer for all others, as a `ByteMachine`. */

import type { PurgedMachine } from '../api/purged-machine.ts';
import type { MachinesStatus } from '../api/service-types.ts';
import type { Guard, NodeRequest, RequestOptions } from '../machines/requests.ts';

/** The parts of a group's status to which such a machine adds. */
export type ServedStatus = Required<Pick<MachinesStatus, 'machines' | 'unreadableMachines' | 'givenUp'>>;

/** One machine in one group. */
export interface ServedMachine {
  /** Answers a request for this machine. It may also throw at once. */
  request(request: NodeRequest, options: RequestOptions): Promise<unknown>;
  /** Returns the guard of a request that goes to a peer, given the guard of its caller. Only the machine in group 0 is asked. */
  guardOf(request: NodeRequest, guard: Guard | undefined): Guard | undefined;
  /** Whether a follower may execute the machine's entries late, because nobody watches it. */
  mayLag(): boolean;
  status(): ServedStatus;
  readonly purge: PurgedMachine;
}

export class ServedMachines {
  /** By group and `smId`. A group without such machines has no entry, and costs nothing. */
  readonly #groups = new Map<number, Map<number, ServedMachine>>();

  add(groupIdx: number, smId: number, machine: ServedMachine): void {
    const machines = this.#groups.get(groupIdx) ?? new Map<number, ServedMachine>();
    this.#groups.set(groupIdx, machines.set(smId, machine));
  }

  remove(groupIdx: number, smId: number): void {
    this.#groups.get(groupIdx)?.delete(smId);
  }

  ended(groupIdx: number): void {
    this.#groups.delete(groupIdx);
  }

  at(groupIdx: number, smId: number): ServedMachine | undefined {
    return this.#groups.get(groupIdx)?.get(smId);
  }

  inGroup(groupIdx: number): ServedMachine[] {
    return [...(this.#groups.get(groupIdx)?.values() ?? [])];
  }

  status(groupIdx: number): MachinesStatus {
    if (!this.#groups.has(groupIdx)) return {};
    const all = this.inGroup(groupIdx).map((machine) => machine.status());
    const unreadableMachines = all.flatMap((each) => each.unreadableMachines);
    const givenUp = all.flatMap((each) => each.givenUp);
    return {
      machines: all.flatMap((each) => each.machines),
      ...(unreadableMachines.length > 0 && { unreadableMachines }),
      ...(givenUp.length > 0 && { givenUp }),
    };
  }
}
