/** The data folder of a pod. */

import { MemoryDisk, MemoryVolume } from '@gaios/testkit';

/** How a volume has gone out of service. */
export interface Loss {
  readonly atMs: number;
  /** Why the cluster may have had no chance to replace it. Undefined: it had one. */
  readonly excuse: string | undefined;
}

export class Volume {
  readonly zone: string | undefined;
  disk = new MemoryDisk();
  files = new MemoryVolume({ seed: 1 });
  /** Why the disk is to be set aside at the next opening. */
  marked: string | undefined;
  /** The disk that was last set aside. */
  replaced: { readonly storageId: string; readonly why: string; readonly keptIn: string } | undefined;
  /** An empty node has waited here for a cluster that exists. */
  hasMet = false;
  loss: Loss | undefined;
  /** When its node was last known to run, with nothing in the way of its peers. */
  reachedMs = -Infinity;

  constructor(zone: string | undefined) {
    this.zone = zone;
  }

  get hasData(): boolean {
    return this.replaced !== undefined || (this.disk.peek(0).meta?.chosenUpTo ?? 0) > 0;
  }

  get nodeId(): number | undefined {
    return this.marked === undefined && this.disk.storageId !== '' ? this.disk.nodeId : undefined;
  }

  /** Returns whether there was a disk to set aside. */
  setAsideIfMarked(): boolean {
    if (this.marked === undefined) return false;
    this.replaced = { storageId: this.disk.storageId, why: this.marked, keptIn: 'aside' };
    this.marked = undefined;
    this.disk = new MemoryDisk();
    this.files = new MemoryVolume({ seed: 1 });
    return true;
  }
}
