/**
 * Checks and counts what happens, from outside. Each instance has one value, one node holds the lease, and no read
 * misses anything that was chosen.
 */

import { crc32 } from 'node:zlib';

export class LeaseViolation extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'LeaseViolation';
  }
}

/** A node that finds that it holds the lease when it reads its clock. */
export interface Holder {
  readonly nodeId: number;
  /** The instance at which it would serve a lease read; 0 if it would not serve one. */
  readonly leaseIndex: number;
}

export class LeaseWatch {
  /** Counts events, to judge whether a run was useful. */
  readonly counts = {
    leases: 0,
    reads: 0,
    leaders: 0,
    chosen: 0,
    transfers: 0,
    changes: 0,
    cleanStops: 0,
    served: 0,
  };
  /** The highest instance that any node has concluded. */
  #chosenUpTo = 0;
  readonly #values = new Map<number, number>();
  /** For each pending read, the highest chosen instance when it was requested, by node, boot and id. */
  readonly #reads = new Map<string, number>();
  #holder = 0;

  concluded(instanceId: number, value: Uint8Array): void {
    const sum = crc32(value);
    const known = this.#values.get(instanceId);
    if (known !== undefined && known !== sum)
      throw new LeaseViolation(`two values at instance ${instanceId}`);
    this.#values.set(instanceId, sum);
    if (instanceId > this.#chosenUpTo) {
      this.#chosenUpTo = instanceId;
      this.counts.chosen++;
    }
  }

  asked(nodeId: number, boot: number, readId: number): void {
    this.#reads.set(`${nodeId} ${boot} ${readId}`, this.#chosenUpTo);
  }

  served(nodeId: number, boot: number, readId: number, index: number): void {
    const key = `${nodeId} ${boot} ${readId}`;
    const due = this.#reads.get(key);
    this.#reads.delete(key);
    this.counts.served++;
    if (due !== undefined && index < due) {
      throw new LeaseViolation(
        `node ${nodeId} is served a read at ${index}, but ${due} was chosen when it was requested`,
      );
    }
  }

  /** Checks the nodes that hold the lease after an event. */
  holders(holders: readonly Holder[], trueMs: number): void {
    const [holder, other] = holders;
    if (holder === undefined) return;
    if (other !== undefined) {
      throw new LeaseViolation(`nodes ${holder.nodeId} and ${other.nodeId} hold the lease at ${trueMs}`);
    }
    const { nodeId, leaseIndex } = holder;
    if (leaseIndex !== 0) this.counts.reads++;
    if (leaseIndex !== 0 && leaseIndex < this.#chosenUpTo) {
      throw new LeaseViolation(`node ${nodeId} reads at ${leaseIndex}, but ${this.#chosenUpTo} is chosen`);
    }
    if (nodeId !== this.#holder) this.counts.leases++;
    this.#holder = nodeId;
  }
}
