/** The part of a checkpoint that the log needs when the checkpoint replaces its beginning (learner/truncation.ts). */

import type { ConcludedConfiguration } from './configuration.ts';

export interface CheckpointBase extends ConcludedConfiguration {
  /** The checkpoint covers everything up to this instance. */
  readonly instanceId: number;
  /** The chained checksum at `instanceId`. */
  readonly checksum: number;
}

/**
 * The outcome of installing a checkpoint. `known`: this replica already has everything in the checkpoint. `unfit`: the
 * checkpoint belongs to another incarnation of the group, or contradicts itself.
 */
export type InstallVerdict = 'installed' | 'known' | 'unfit' | 'stopped';
