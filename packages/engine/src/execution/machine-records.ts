/** What an executor remembers of each state machine, in one object that nearly every operation finds at once. */

import type { Feeder } from './feeder.ts';

export interface MachineRecord {
  readonly smId: number;
  /**
   * The instance up to which the machine's own durable state went when the executor first met it, or which a checkpoint
   * has brought it to.
   */
  containsUpTo: number;
  /**
   * The last instance with an operation that this process executed. 0: it executed none, because the machine's own state
   * or a checkpoint contained them all. Undefined: the machine never had an operation.
   */
  lastOperation: number | undefined;
  /** How many operations this process has executed or replayed. */
  operationCount: number;
  /** Undefined: this process has not called the machine yet. */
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

  /** For each machine that ever had an operation. */
  get lastOperations(): Map<number, number> {
    const last = new Map<number, number>();
    for (const { smId, lastOperation } of this.#records.values())
      if (lastOperation !== undefined) last.set(smId, lastOperation);
    return last;
  }
}
