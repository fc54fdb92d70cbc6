/**
 * The interface between the engine and the services above it (packages/services). The engine knows the services only
 * through these types.
 */

import type { ForwardMessage } from '@gaios/proto';
import type { Identity, SMFac, StateMachine } from '@gaios/sm-base';
import type { CheckpointStatus } from '../api/checkpoint-types.ts';
import type { GroupInfo, ProposeOptions } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { DirectoryManager } from '../directory/manager.ts';
import type { ControlledGroup, ServedGroup } from '../group/served-group.ts';
import type { GroupShared } from '../group/types.ts';
import type { MachineLag } from '../leadership/machine-lag.ts';
import type { Peers } from '../peers/peers.ts';

/** The parts of the engine that the services get when they are created. */
export interface ServicesContext<G extends ServedGroup = ServedGroup> extends NodeContext {
  readonly peers: Pick<Peers, 'liveness' | 'sender' | 'has'>;
  readonly lag: Pick<MachineLag, 'peerLags'>;
  /** The groups that run on this node. */
  readonly groups: { readonly all: readonly G[]; at(groupIdx: number): G | undefined };
  readonly directory: Pick<
    DirectoryManager,
    'entryOf' | 'exists' | 'awaitsBootstrap' | 'absence' | 'startGroups' | 'show' | 'keep' | 'compared'
  >;
  /** Tells the engine that a machine has a new version from this instance on, so that its group needs a checkpoint. */
  readonly upgraded: (groupIdx: number, instanceId: number) => void;
  /**
   * Asks for a checkpoint that covers this instance, so that the log up to there is not replayed again, for example
   * because that is slow.
   */
  readonly wantsCheckpoint: (groupIdx: number, instanceId: number) => void;
  readonly checkpointsOf: (groupIdx: number) => CheckpointStatus | undefined;
}

/** A group whose machines may be added to. */
export type AddingGroup = { readonly groupIdx: number; readonly machines: Pick<SMFac, 'add'> };

/**
 * Tells the layer above the engine what becomes of the groups, the peers and the node. A further layer can be stacked on
 * the services by implementing this interface, and passing each call on to them.
 */
export interface MachineLifecycle {
  /**
   * Gives the services the machines of a group that is about to start, and returns the machines that the group is to
   * run. It throws to refuse them.
   */
  take(groupIdx: number, machines: readonly StateMachine[]): readonly StateMachine[];
  /** The services' own machines, which have reserved ids. */
  readonly builtIn: GroupShared['builtIn'];
  /**
   * Returns a promise if a starting group must wait for machines, and otherwise undefined. The group loads and executes
   * nothing until the promise resolves.
   */
  hasAllMachines(groupIdx: number): Promise<undefined> | undefined;
  started(group: ControlledGroup): void;
  /** Adds a machine to a group that runs. If this throws, nothing is added. */
  add(group: AddingGroup, machine: StateMachine): void;
  /** The group's executor has taken a machine that `add` has added. */
  added(group: ControlledGroup, machine: StateMachine): void;
  /** The group has executed something, or its leader may have changed. */
  changed(groupIdx: number): void;
  /**
   * Is called before the balancer hands the group over. It lets the master's running work finish, and starts no new
   * work until `signal` aborts. Returns undefined if there is nothing to wait for. After the abort, the promise may
   * stay pending.
   */
  finishWork(groupIdx: number, signal: AbortSignal): Promise<void> | undefined;
  readonly mayLag: GroupShared['listener']['mayLag'];
  stalled(groupIdx: number): void;
  ended(groupIdx: number): void;
  /** The directory has a new entry for some group of the cluster. */
  listed(group: GroupInfo): void;
  peerUp(peer: Identity): void;
  peerDown(nodeId: number): void;
  /** Lets the calls under way finish. Undefined if there is nothing to wait for. */
  drain(drainMs: number): Promise<void> | undefined;
  /** Refuses further requests, and calls `shutdown`, which closes the engine. */
  close(shutdown: () => Promise<void>): Promise<void>;
  /** Closes the files of the machines that were passed to `take`. */
  release(): void;
}

export interface Services extends MachineLifecycle {
  /**
   * Decides whether a user's values for one machine may be proposed. Returns undefined if they may at once. Throws or
   * rejects if the machine refuses one, or if the group lacks the code that they need.
   */
  admit(
    group: ControlledGroup,
    smId: number,
    values: readonly Uint8Array[],
    options: Pick<ProposeOptions, 'signal' | 'minVersion' | 'place'> & { readonly timeoutMs: number },
  ): Promise<unknown> | undefined;
  /**
   * Decides whether a user's query may run, in the same way as `admit`. A query is refused if its slot has two owners.
   */
  admitRead(
    group: ServedGroup,
    smId: number,
    options: Pick<ProposeOptions, 'signal' | 'place'> & { readonly timeoutMs: number },
  ): Promise<unknown> | undefined;
  received(from: number, message: ForwardMessage): void;
}
