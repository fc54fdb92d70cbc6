/**
 * Checks after every event that no two nodes hold the lease of a group at the same moment of true time (invariant O7).
 */

import { violated } from '@gaios/testkit-base/internal';

export class Leases {
  readonly #holders = new Map<number, number>();
  /** How often a lease moved from one node to another. */
  changes = 0;

  /** `nodeIds` are the nodes that would find that they hold the lease if they checked now. */
  held(groupIdx: number, nodeIds: readonly number[]): void {
    const [first, second] = nodeIds;
    if (first === undefined) return;
    if (second !== undefined)
      violated('leases', `nodes ${first} and ${second} hold the lease of group ${groupIdx}`);
    if (this.#holders.get(groupIdx) === first) return;
    if (this.#holders.has(groupIdx)) this.changes++;
    this.#holders.set(groupIdx, first);
  }
}
