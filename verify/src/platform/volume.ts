/** The data folder of a pod. */

import { MemoryFolder } from '@gaios/testkit/internal';

/** How a volume has gone out of service. */
export interface Loss {
  readonly atMs: number;
  /** Why the cluster may have had no chance to replace it. Undefined: it had one. */
  readonly excuse: string | undefined;
}

export class Volume extends MemoryFolder {
  readonly zone: string | undefined;
  /** `Node.run` has resolved on it. */
  hasServed = false;
  loss: Loss | undefined;
  /** When its node was last known to run, with nothing in the way of its peers. */
  reachedMs = -Infinity;

  constructor(zone: string | undefined) {
    super();
    this.zone = zone;
  }

  get hasData(): boolean {
    return this.replaced !== undefined || (this.disk.peek(0).meta?.chosenUpTo ?? 0) > 0;
  }
}
