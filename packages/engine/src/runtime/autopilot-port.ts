/** What the engine tells and asks the autopilot (packages/autopilot). It knows nothing else of it. */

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

/** What the autopilot is made from. */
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
  /** Messages for people. */
  readonly lines: readonly string[];
  /** Why this node is not ready yet, if it is new. */
  readonly whyJoining: string | undefined;
  readonly newGroups: NewGroups;
  start(): void;
  received(from: Identity, message: Extract<PeerPayload, { kind: 'autopilot' }>['message']): void;
  peerUp(): void;
  /** Lets the next round come soon. */
  hurry(): void;
  close(): void;
}
