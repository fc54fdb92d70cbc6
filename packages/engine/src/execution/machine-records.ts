/**
 * Keeps what the executor knows about each state machine in one record. The last record is cached, so nearly every
 * operation finds its record without a lookup.
 */

import type { Feeder } from './feeder.ts';

export interface MachineRecord {
  readonly smId: number;
  /**
   * The last instance that the machine's state contains without being executed here. It comes from the machine's own
   * durable state when the executor first sees the machine, or from a checkpoint that the machine has loaded.
   */
  containsUpTo: number;
  /**
   * The last instance in which this process executed an operation of the machine. It is 0 if the machine's own state or
   * a checkpoint already contained all its operations, and undefined if the machine never had an operation.
   */
  lastOperation: number | undefined;
  /** How many operations this process has executed or replayed. */
  operationCount: number;
  /** Passes the operations to the machine. It is undefined until this process first calls the machine. */
  feeder: Feeder | undefined;
}

export class MachineRecords {
  readonly #records = new Map<number, MachineRecord>();
  #latest: MachineRecord | undefined;

  of(smId: number): MachineRecord {
    if (this.#latest?.smId === smId) return this.#latest;
    let record = this.#records.get(smId);
    if (record === undefined)
      this.#records.set(
        smId,
        (record = { smId, containsUpTo: 0, lastOperation: undefined, operationCount: 0, feeder: undefined }),
      );
    this.#latest = record;
    return record;
  }

  noteOperation(smId: number, instanceId: number): void {
    const record = this.of(smId);
    record.operationCount++;
    record.lastOperation = Math.max(instanceId, record.lastOperation ?? 0);
  }

  /** The `lastOperation` of each machine that ever had an operation, by `smId`. */
  get lastOperations(): Map<number, number> {
    const last = new Map<number, number>();
    for (const { smId, lastOperation } of this.#records.values())
      if (lastOperation !== undefined) last.set(smId, lastOperation);
    return last;
  }
}
