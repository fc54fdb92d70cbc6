/**
 * The checkpoints that this node holds for backups. A backup makes all its checkpoints before it copies the first. Meanwhile
 * a busy group makes newer ones, and a group may be destroyed.
 *
 * `by` is the node that makes the backup. It is 0 for `gaios backup`.
 */

import type { CheckpointStore, Time } from '@gaios/checkpoint';
import { internalsOf, TIMEOUTS } from '@gaios/checkpoint/internal';
import type { BackupRequest } from './requests.ts';

export interface BackupHoldsParts {
  readonly nodeId: number;
  readonly isUp: (nodeId: number) => boolean;
  /** `store` throws if this node keeps no checkpoints. */
  readonly checkpoints: { readonly isOn: boolean; readonly store: CheckpointStore; readonly time: Time };
}

type Held = Pick<BackupRequest, 'by' | 'groupIdx' | 'id'>;

export class BackupHolds {
  readonly #parts: BackupHoldsParts;

  constructor(parts: BackupHoldsParts) {
    this.#parts = parts;
  }

  /** A node has one `backup` hold in a group, its latest. */
  take(holder: 'backup' | 'reader', { by = 0, groupIdx, id = '' }: Held): void {
    const { checkpoints, nodeId, isUp } = this.#parts;
    const key = holder === 'backup' ? `backup ${by}` : `reader ${by} ${id}`;
    const hold = { holder, checkpoint: id, ...(by !== 0 && { nodeId: by }) };
    const isDown = (): boolean => by !== 0 && by !== nodeId && !isUp(by);
    internalsOf(checkpoints.store)
      .holds(groupIdx, id)
      .lease(key, hold, checkpoints.time, TIMEOUTS.backupHoldMs, isDown);
  }

  /** Ends what that node's backup holds of a checkpoint. */
  release({ by = 0, groupIdx, id }: Held): void {
    const holds = internalsOf(this.#parts.checkpoints.store).holds(groupIdx, id);
    holds.release(`reader ${by} ${id}`);
    holds.end(
      ({ holder, nodeId = 0, checkpoint }) => holder === 'backup' && nodeId === by && checkpoint === id,
    );
  }

  /** Renews or ends the holds on all checkpoints that a node's backups have yet to read. */
  update(step: 'renew' | 'end', by: number): void {
    const { checkpoints } = this.#parts;
    const taken = checkpoints.isOn ? internalsOf(checkpoints.store).taken() : [];
    for (const { groupIdx, holder, nodeId = 0, checkpoint: id = '' } of taken) {
      if (holder !== 'backup' || nodeId !== by) continue;
      if (step === 'renew') this.take(holder, { by, groupIdx, id });
      else this.release({ by, groupIdx, id });
    }
  }
}
