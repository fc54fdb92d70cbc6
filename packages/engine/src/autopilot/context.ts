/** What the classes of this folder need from the rest of the node. */

import type { GroupDirectory } from '@gaios/config-sm';
import { SENTENCE_LENGTH_MAX } from '@gaios/sm-base/internal';
import type { Tuning } from '../api/tuning.ts';
import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { DirectoryManager } from '../directory/manager.ts';
import type { StalledReplicas } from '../group/stalled-replicas.ts';
import type { GroupTable } from '../group/table.ts';
import type { Peers } from '../peers/peers.ts';

export interface AutopilotContext {
  readonly node: NodeContext;
  readonly groups: GroupTable;
  readonly peers: Peers;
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

/** How often a node repeats its messages, by default every second. */
export const roundMs = ({ silentAfterMs }: Tuning): number => silentAfterMs / 5;

/** How long a message counts. One or two may be lost. */
export const validMs = (tuning: Tuning): number => 3 * roundMs(tuning);

export const sentence = (text: string): string => text.slice(0, SENTENCE_LENGTH_MAX);

export const haveSameIds = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every((nodeId) => b.includes(nodeId));
