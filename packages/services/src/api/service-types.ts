/** What the services add to the options, the status and the events of the engine. */

import type { MachineStatus } from '@gaios/machine';
import type { EngineGroupStatus } from '@gaios/engine/internal';
import type { ClientListener, ClientsOptions } from './client-types.ts';

export interface ServiceOptions {
  /**
   * The port for clients outside the cluster (docs/clients.md): `address` or your own `server` and `path`, and
   * `advertise`, `token`, `tls`, `origins` and `authorize`. Default: no client port.
   */
  readonly clients?: ClientsOptions | undefined;
  /**
   * A new version of a strict machine takes effect only when an operator says so, and not as soon as every voter has it.
   * Until then you can go back to the old code. One voter with this option is enough. Default false.
   */
  readonly holdUpgrades?: boolean | undefined;
  /**
   * Checks the handlers of strict machines for mistakes that would let replicas differ, and tells clients why a command has
   * failed. `gaios dev` and the testkit set it. It is slow, and the messages may quote other callers' data. Default false.
   */
  readonly development?: boolean | undefined;
}

export interface ServicePorts {
  /** Takes the place of `clients.address`. */
  readonly clients?: ClientListener | undefined;
}

export interface MachinesStatus {
  /** The group's `Machine`s that can be read; absent if it has none. */
  readonly machines?: readonly MachineStatus[];
  /** The `Machine`s that cannot be read, because this replica is stalled or stopped. Absent if there are none. */
  readonly unreadableMachines?: readonly Pick<MachineStatus, 'smId' | 'name' | 'smName' | 'versions'>[];
}

export interface GroupStatus extends EngineGroupStatus, MachinesStatus {}

export interface ServiceEvents {
  /**
   * A handler of a strict machine has failed, and was undone; `error` is what it threw. With `isMistake`, the option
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
