/**
 * What the handles of one node or client have written and seen in one group (packages/services/README.md, "Reads from
 * nearby"). A read below `linearizable` names that position, so that no replica answers it with less.
 */

import type { Consistency } from '@gaios/sm-base/internal';
import type { LogPosition, Nearby } from './protocol/service.ts';

export class Seen {
  /** Counts the answers that `#position` may not cover. A linearizable read that begins after them does. */
  unplaced = 0;
  /** How many of the unplaced answers a linearizable read has covered. */
  #covered = 0;
  #position: LogPosition = { gid: 0, instanceId: 0 };

  /** Call it before the caller gets the answer. `covers`: what `unplaced` was when this linearizable read was sent. */
  note(position: LogPosition | undefined, covers = 0): void {
    if (position === undefined) return void this.unplaced++;
    const { gid, instanceId } = this.#position;
    // Positions from before and after a repair cannot be compared, and their answers may arrive in any order.
    if (gid !== 0 && position.gid !== gid) this.unplaced++;
    if (position.gid !== gid || position.instanceId > instanceId) this.#position = position;
    this.#covered = Math.max(this.#covered, covers);
  }

  /** Undefined: the read is to be linearizable. */
  nearby(consistency: Consistency | undefined, groupIdx: number): Nearby | undefined {
    if (consistency === undefined || this.unplaced > this.#covered) return undefined;
    const { gid, instanceId } = this.#position;
    if (typeof consistency === 'string')
      return consistency === 'local' ? { gid, instanceId, staleMs: Infinity } : undefined;
    if (consistency.level === 'bounded') return { gid, instanceId, staleMs: consistency.ms };
    if (consistency.groupIdx !== groupIdx || (gid !== 0 && consistency.gid !== gid)) return undefined;
    return {
      gid: consistency.gid,
      instanceId: Math.max(instanceId, consistency.instanceId),
      staleMs: Infinity,
    };
  }
}
