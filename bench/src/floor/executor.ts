/** Executes the floor's chosen frames, on the leader and on the followers. */

import { BATCH, FRAME, LENGTH_BYTES } from './frames.ts';

/** The fields of the context that Gaios gives to `execute`. */
export interface Context {
  readonly groupIdx: number;
  readonly instanceId: number;
  readonly batchIndex: number;
  readonly nowMs: number;
  readonly version: number;
}

export interface Machine {
  execute(value: Uint8Array, context: Context): unknown;
}

export interface Result {
  readonly instanceId: number;
  readonly batchIndex: number;
  readonly result: unknown;
}

export type Resolver = (result: Result) => void;

interface Group {
  readonly machine: Machine;
  instanceId: number;
  lastSeq: number;
}

export class Executor {
  readonly #groups: readonly Group[];

  /** Takes one machine for each group. */
  constructor(machines: readonly Machine[]) {
    this.#groups = machines.map((machine) => ({ machine, instanceId: 0, lastSeq: 0 }));
  }

  get groupCount(): number {
    return this.#groups.length;
  }

  /** The leader passes `resolvers`: for each batch of the frame, a list with one resolver for each value. */
  execute(frame: Buffer, resolvers?: readonly (readonly Resolver[])[]): void {
    const view = new DataView(frame.buffer, frame.byteOffset, frame.length);
    for (let at: number = FRAME.batches, batch = 0; at < frame.length; batch++)
      at = this.#executeBatch(view, at, resolvers?.[batch]);
  }

  /** Returns the offset behind the batch. */
  #executeBatch(view: DataView, start: number, resolvers: readonly Resolver[] | undefined): number {
    const { buffer, byteOffset } = view;
    const groupIdx = view.getUint32(start + BATCH.groupIdx, true);
    const count = view.getUint32(start + BATCH.count, true);
    const nowMs = view.getFloat64(start + BATCH.nowMs, true);
    const group = this.#groups[groupIdx]!;
    if (view.getUint32(start + BATCH.firstSeq, true) !== group.lastSeq + 1)
      throw new Error(`a batch of group ${groupIdx} is missing or repeated`);
    group.lastSeq += count;
    const instanceId = ++group.instanceId;
    let at = start + BATCH.values;
    for (let batchIndex = 0; batchIndex < count; batchIndex++) {
      const length = view.getUint32(at, true);
      const value = new Uint8Array(buffer, byteOffset + at + LENGTH_BYTES, length);
      const result = group.machine.execute(value, { groupIdx, instanceId, batchIndex, nowMs, version: 1 });
      resolvers?.[batchIndex]!({ instanceId, batchIndex, result });
      at += LENGTH_BYTES + length;
    }
    return at;
  }
}
