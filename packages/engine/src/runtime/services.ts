/**
 * The interface between the engine and the services above it (packages/services). The engine knows the services only
 * through these types.
 */

import type { ForwardMessage } from '@gaios/proto';
import type { StateMachine } from '@gaios/sm-base';
import type { CheckpointStatus } from '../api/checkpoint-types.ts';
import type { ProposeOptions } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { DirectoryManager } from '../directory/manager.ts';
import type { ControlledGroup, ServedGroup } from '../group/served-group.ts';
import type { GroupShared } from '../group/types.ts';
import type { MachineLag } from '../leadership/machine-lag.ts';
import type { Peers } from '../peers/peers.ts';
import type { RuntimeListeners } from './listeners.ts';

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

/** Where the services, and the layers above them, subscribe to the engine's events. */
export type Subscriptions = Pick<RuntimeListeners, 'append' | 'prepend'>;

/** What the engine asks of the services. They hear of its events as a `RuntimeListener`. */
export interface Services {
  /** Gives the services the machines of a group that is about to start. It throws to refuse them. */
  take(groupIdx: number, machines: readonly StateMachine[]): void;
  /** The services' own machines, which have reserved ids. */
  readonly builtIn: GroupShared['builtIn'];
  /**
   * Returns a promise if a starting group must wait for machines, and otherwise undefined. The group loads and executes
   * nothing until the promise resolves.
   */
  hasAllMachines(groupIdx: number): Promise<undefined> | undefined;
  /**
   * Is called before the balancer hands the group over. It lets the master's running work finish, and starts no new
   * work until `signal` aborts. Returns undefined if there is nothing to wait for. After the abort, the promise may
   * stay pending.
   */
  finishWork(groupIdx: number, signal: AbortSignal): Promise<void> | undefined;
  readonly mayLag: GroupShared['listener']['mayLag'];
  /** Lets the calls under way finish. Undefined if there is nothing to wait for. */
  drain(drainMs: number): Promise<void> | undefined;
  /**
   * Decides whether a user's values for one machine may be proposed. Returns undefined if they may at once. Throws or
   * rejects if the machine refuses one, or if the group lacks the code that they need. For a machine without
   * `CHECK_VALUE`, the answer also holds for the further calls without options that join the call's run.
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
