/** What the engine tells the services above it (packages/services). It knows nothing else of them. */

import type { ForwardMessage } from '@gaios/proto';
import type { Identity, StateMachine } from '@gaios/sm-base';
import type { CheckpointStatus } from '../api/checkpoint-types.ts';
import type { GroupInfo, ProposeOptions } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { DirectoryManager } from '../directory/manager.ts';
import type { ControlledGroup, ServedGroup } from '../group/served-group.ts';
import type { GroupShared } from '../group/types.ts';
import type { MachineLag } from '../leadership/machine-lag.ts';
import type { Peers } from '../peers/peers.ts';

/** What the services are made from. */
export interface ServicesContext<G extends ServedGroup = ServedGroup> extends NodeContext {
  readonly peers: Pick<Peers, 'liveness' | 'sender' | 'has'>;
  readonly lag: Pick<MachineLag, 'peerLags'>;
  /** The groups that run on this node. */
  readonly groups: { readonly all: readonly G[]; at(groupIdx: number): G | undefined };
  readonly directory: Pick<
    DirectoryManager,
    'entryOf' | 'exists' | 'awaitsBootstrap' | 'absence' | 'startGroups' | 'show' | 'keep' | 'compared'
  >;
  /** A machine has a new version from this instance on, so its group needs a checkpoint. */
  readonly upgraded: (groupIdx: number, instanceId: number) => void;
  /** The log up to this instance should not be replayed again, for example because that is slow. */
  readonly wantsCheckpoint: (groupIdx: number, instanceId: number) => void;
  readonly checkpointsOf: (groupIdx: number) => CheckpointStatus | undefined;
}

export interface Services {
  /** Called with the machines of a group that is about to start. Throws to refuse them. */
  take(groupIdx: number, machines: readonly StateMachine[]): readonly StateMachine[];
  /** The services' own machines, which have reserved ids. */
  readonly builtIn: GroupShared['builtIn'];
  /** A group that is about to start loads and executes nothing until this resolves. Undefined: it need not wait. */
  hasAllMachines(groupIdx: number): Promise<undefined> | undefined;
  started(group: ControlledGroup): void;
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
  /** The same for a user's query. It is refused if its slot has two owners. */
  admitRead(
    group: ServedGroup,
    smId: number,
    options: Pick<ProposeOptions, 'signal' | 'place'> & { readonly timeoutMs: number },
  ): Promise<unknown> | undefined;
  /** The group has executed something, or its leader may have changed. */
  changed(groupIdx: number): void;
  /**
   * Balancing is about to hand the group over. Lets the master's work come to an end, and begins no more until `signal`
   * aborts. Undefined if there is nothing to wait for. After the abort, the promise may stay pending.
   */
  finishWork(groupIdx: number, signal: AbortSignal): Promise<void> | undefined;
  readonly mayLag: GroupShared['listener']['mayLag'];
  stalled(groupIdx: number): void;
  ended(groupIdx: number): void;
  /** The directory has a new entry for some group of the cluster. */
  listed(group: GroupInfo): void;
  peerUp(peer: Identity): void;
  peerDown(nodeId: number): void;
  received(from: number, message: ForwardMessage): void;
  /** Lets the calls under way finish. Undefined if there is nothing to wait for. */
  drain(drainMs: number): Promise<void> | undefined;
  /** Refuses further requests, and calls `shutdown`, which closes the engine. */
  close(shutdown: () => Promise<void>): Promise<void>;
  /** Closes the files of the machines that were taken. */
  release(): void;
}
