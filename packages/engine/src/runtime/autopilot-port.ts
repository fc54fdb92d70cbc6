/**
 * The interface between the engine and the autopilot (packages/autopilot). The engine knows the autopilot only through
 * these types.
 */

import type { GroupDirectory } from '@gaios/config-sm';
import type { PeerPayload } from '@gaios/proto';
import type { Identity } from '@gaios/sm-base';
import type { AutopilotStatus } from '../api/autopilot-types.ts';
import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { NewGroups } from '../directory/context.ts';
import type { DirectoryManager } from '../directory/manager.ts';
import type { StalledReplicas } from '../group/stalled-replicas.ts';
import type { GroupTable } from '../group/table.ts';
import type { Peers } from '../peers/peers.ts';

/** The parts of the engine that the autopilot gets when it is created. */
export interface AutopilotContext {
  readonly node: NodeContext;
  readonly groups: GroupTable;
  readonly peers: Pick<
    Peers,
    'absences' | 'cluster' | 'fencing' | 'liveness' | 'record' | 'sender' | 'setDiscovered' | 'speakers'
  >;
  readonly directory: Pick<DirectoryManager, 'group0' | 'calls' | 'awaitsBootstrap' | 'reconciler'> & {
    readonly machine: GroupDirectory;
  };
  readonly checkpoints: Pick<CheckpointManager, 'at'>;
  readonly stalls: Pick<StalledReplicas, 'facts' | 'shares' | 'sharedBy'>;
  readonly space: { isFull(nodeId: number): boolean };
  /** Makes the machines of a group that is about to be created. @throws what the user's `stateMachines` throws */
  prepareGroup(groupIdx: number): void;
  storageFailed(error: unknown): void;
}

export interface AutopilotPort {
  readonly status: AutopilotStatus;
  /** The autopilot's messages for the notices in the node's status. */
  readonly lines: readonly string[];
  /** Why this node is not ready yet, if it is new. */
  readonly whyJoining: string | undefined;
  readonly newGroups: NewGroups;
  start(): void;
  received(from: Identity, message: Extract<PeerPayload, { kind: 'autopilot' }>['message']): void;
  peerUp(): void;
  /** Makes the autopilot run its next round soon, instead of at the usual time. */
  hurry(): void;
  close(): void;
}
