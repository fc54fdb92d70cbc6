/** What the services add to the ports, the status and the events of the engine. */

import type { MachineStatus } from '@gaios/handles/internal';
import type { EngineGroupStatus } from '@gaios/engine/internal';
import type { StateMachine } from '@gaios/sm-base';
import type { ClientListener } from './client-types.ts';
import type { GivenUpHandler } from './skip-types.ts';
import type { Watchdog } from './watchdog.ts';

export interface ServicePorts {
  /** For the testkit: tells a node in which handler its last process has ended. */
  readonly watchdog?: Watchdog | undefined;
  /** For the testkit: takes the place of the file `gaios.outcomes`. */
  readonly outcomes?: { read(): Uint8Array; write(bytes: Uint8Array, position: number): void } | undefined;
  /** Takes the place of `clients.address`. */
  readonly clients?: ClientListener | undefined;
  /**
   * For the testkit: gives the object of each machine of a release, in one incarnation of a group. `make` constructs it, and
   * takes the folder for its files. By default that is `machines/<groupIdx>-<life>` in the data folder.
   */
  readonly releasedMachine?:
    | ((
        groupIdx: number,
        smId: number,
        make: (directory: string) => StateMachine,
        life: number,
      ) => StateMachine)
    | undefined;
}

export interface MachinesStatus {
  /** The handlers that this replica has given up, because it could not finish them. Absent if there are none. */
  readonly givenUp?: readonly GivenUpHandler[];
  /** The group's typed machines that can be read; absent if it has none. */
  readonly machines?: readonly MachineStatus[];
  /** The typed machines that cannot be read, because this replica is stalled or stopped. Absent if there are none. */
  readonly unreadableMachines?: readonly Pick<MachineStatus, 'smId' | 'name' | 'smName' | 'versions'>[];
  /**
   * The group's `StateMachine`s, each with the name of its class, which is empty if the class is anonymous.
   */
  readonly stateMachines?: readonly { readonly smId: number; readonly name: string }[];
  /**
   * The group's `StateMachine`s that have a version above 1: the version in force, and the `static version` on this
   * node. Absent if there are none.
   */
  readonly versions?: readonly {
    readonly smId: number;
    readonly inForce: number;
    readonly own: number;
    /** The version whose migrations have failed in this node's last trial. The node's log has the error. */
    readonly heldBack?: number;
  }[];
  /** The slots that are being copied from or to the group, or deleted from it. Absent if there are none. */
  readonly movingSlots?: readonly {
    readonly smId: number;
    readonly slot: number;
    readonly state: 'leaving' | 'arriving' | 'dropping';
  }[];
  /**
   * Only on the leader: the steps of moves that keep failing, and in group 0 the slots that have two owners or none. Absent
   * if there are none.
   */
  readonly slotProblems?: readonly string[];
}

export interface GroupStatus extends EngineGroupStatus, MachinesStatus {}

export interface ServiceEvents {
  /**
   * A handler of a typed machine has failed, and was undone; `error` is what it threw. With `isMistake`, the option
   * `development` has found that it would let replicas differ. `unlogged` counts the failures since the last log line.
   */
  handlerFailed: [
    event: {
      groupIdx: number;
      smId: number;
      name: string;
      reason: string;
      error: unknown;
      isMistake: boolean;
      unlogged?: number;
    },
  ];
}
