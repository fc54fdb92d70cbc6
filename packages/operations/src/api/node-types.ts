/**
 * The options, the status and the events of a whole node. They are put together here, because operations read all
 * options, and show all of the status.
 */

import type {
  GroupStatus,
  ReleasesStatus,
  ServiceEvents,
  ServiceOptions,
  ServicePorts,
} from '@gaios/services/internal';
import type {
  EngineApi,
  EngineEvents,
  EngineOptions,
  EnginePorts,
  EngineStatus,
} from '@gaios/engine/internal';
import type { BackupEvents, BackupStatus } from '@gaios/backups/internal';
import type { OperationsOptions } from './operations-options.ts';

/** Ports that tests and simulations replace. Leave them out in production. */
export interface NodePorts extends EnginePorts, ServicePorts {}

export interface NodeOptions extends EngineOptions, ServiceOptions, OperationsOptions {
  readonly ports?: NodePorts | undefined;
}

/**
 * The options of a node in a cluster that manages itself: all of docs/reference/options.md, with `discover` in place of
 * `nodeId` and `nodes`.
 */
export interface SelfManagedOptions extends Omit<NodeOptions, 'nodeId' | 'nodes'> {
  readonly discover: NonNullable<NodeOptions['discover']>;
}

export interface NodeStatus extends EngineStatus {
  readonly groups: readonly GroupStatus[];
  /** Absent without the option `machines`. */
  readonly releases?: ReleasesStatus;
  /** Absent without the option `backups`. */
  readonly backups?: BackupStatus;
}

/** The events of `Node`, which replace phxpaxos's breakpoints. Handlers run synchronously and must not throw. */
export interface NodeEvents extends EngineEvents, ServiceEvents, BackupEvents {}

/** All calls of `Node` as an interface, for code that wraps or fakes a node. */
export interface NodeApi extends EngineApi {
  status(): NodeStatus;
}
