/** The port through which `@gaios/testkit` adds typed machines to a run. */

import type { Skip } from '@gaios/handles/internal';
import type { StateMachine } from '@gaios/sm-base';
import type { Node } from 'gaios/engine';
import type { ClientCounts, PlannedOperation } from './cluster/clients.ts';
import type { Phase } from './cluster/phase.ts';
import type { MakeMachine, SimNode } from './cluster/sim-node.ts';
import type { Process } from './machine/process.ts';
import type { RealFiles } from './machine/real-files.ts';
import type { World } from './world.ts';

export interface TypedPart {
  readonly replicas: {
    /** Makes the objects of the classes that are in no release. */
    makeAll(node: SimNode, groupIdx: number): StateMachine[];
    /** Makes the object of a class from a release. */
    make(node: SimNode, groupIdx: number, smId: number, make: MakeMachine): StateMachine;
  };
  /** The clients get the operations of the scenario, in place of a workload. */
  readonly clients: { call(planned: PlannedOperation, at: SimNode): void };
  readonly deployment: { releaseFor(node: SimNode): Uint8Array | undefined };
  /** Whether the nodes get other code during the run. */
  readonly hasUpgrades: boolean;
  /** The number of commands in the logs. */
  readonly commands: number;
  /** The phases that follow the recovery of the cluster. */
  readonly phases: readonly Phase[];
  /** The phases that follow the last restart of all nodes. */
  readonly lastPhases: readonly Phase[];
  started(node: Node, process: Process): void;
  /** Called when all members have executed the whole history. @throws SimViolation */
  check(skips?: readonly Skip[]): Promise<void>;
  close(): void;
}

/** Makes the typed part of a run, before any node starts. */
export type MakeTypedPart = (parts: {
  readonly seed: number;
  readonly world: World;
  readonly files: RealFiles;
  readonly counts: ClientCounts;
  readonly hasFaults: boolean;
}) => TypedPart;
