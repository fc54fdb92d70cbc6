/** What the services add to the options, the status and the events of the engine. */

import type { MachineStatus } from '@gaios/machine';
import type { OpenTelemetryApi } from '@gaios/machine/caller';
import type { EngineGroupStatus } from '@gaios/engine/internal';
import type { StateMachine } from '@gaios/sm-base';
import type { ClientListener, ClientsOptions } from './client-types.ts';
import type { PerformerExport } from './machine-types.ts';
import type { GivenUpHandler } from './skip-types.ts';
import type { Watchdog } from './watchdog.ts';

export interface ServiceOptions {
  /**
   * The module that exports your strict machines, as a URL or a path; or the file that `gaios build` has made of it, or that
   * file's bytes. Every group runs these machines, and the cluster keeps their code (docs/changing-machines.md). The node
   * then runs code that it gets from its peers, so several nodes need `secret` or `tls`. Default: none.
   */
  readonly machines?: URL | string | Uint8Array | undefined;
  /** The functions that do the work of effects, each made with `performer(…)`. The same as calls of `node.perform`. */
  readonly performers?: readonly PerformerExport[] | undefined;
  /**
   * With false, this node runs no performer and no `whileMaster` task, and effects stay pending. Set it on every node of a
   * copy of production (docs/backups.md). Default true.
   */
  readonly performEffects?: boolean | undefined;
  /**
   * The port for clients outside the cluster (docs/clients.md): `address` or your own `server` and `path`, and
   * `advertise`, `token`, `tls`, `origins` and `authorize`. Default: no client port.
   */
  readonly clients?: ClientsOptions | undefined;
  /**
   * A new release, or a new version of a strict machine, takes effect only when an operator says so, and not as soon as every voter has it.
   * Until then you can go back to the old code. One voter with this option is enough. Default false.
   */
  readonly holdUpgrades?: boolean | undefined;
  /**
   * Checks the handlers of strict machines for mistakes that would let replicas differ, and tells clients why a command has
   * failed. `gaios dev` and the testkit set it. It is slow, and the messages may quote other callers' data. Default false.
   */
  readonly development?: boolean | undefined;
  /**
   * Ends the whole process when one handler or another function of yours has run for this long, so that its supervisor starts it
   * again (docs/failures.md). Default 0, which means never. Under a release, `gaios serve` sets 10,000.
   */
  readonly handlerLimitMs?: number | undefined;
  /** The same for the migrations of one machine. Default: none, but 600,000 for their trial with `handlerLimitMs`. */
  readonly migrationLimitMs?: number | undefined;
  /**
   * The module `@opentelemetry/api`. With it, the node makes spans for calls and performers (docs/monitoring.md, "Tracing").
   * Default: no spans.
   */
  readonly tracing?: OpenTelemetryApi | undefined;
}

export interface ServicePorts {
  /** For the testkit: tells a node in which handler its last process has ended. */
  readonly watchdog?: Watchdog | undefined;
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
