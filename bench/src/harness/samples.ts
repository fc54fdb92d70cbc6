/** The measurements: one sample per row and round. */

import { noBaselines, type Baselines } from './baselines.ts';

export interface Sample {
  readonly row: string;
  readonly round: number;
  /** The baselines. This key of the JSON report keeps its first name. */
  readonly floors: Baselines;
  /** Operations per second. */
  readonly rate: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly bytesPerSecond?: number;
  /** CPU time of all processes per operation, ms. This is the same as CPU seconds per 1,000 operations. */
  readonly cpuMsPerOp: number;
  /** Bytes that all processes have handed to the disks, per operation. */
  readonly writtenPerOp: number;
  /** The ratio or count that the row is about, if that is not its rate. */
  readonly value?: number;
  /** Remarks, such as what disturbed the measurement. */
  readonly note?: string;
}

/** The figures of a row that is about its `value` alone. */
export const noFigures = {
  floors: noBaselines,
  rate: Number.NaN,
  p50Ms: Number.NaN,
  p99Ms: Number.NaN,
  cpuMsPerOp: Number.NaN,
  writtenPerOp: Number.NaN,
};

export class Samples {
  readonly #all: Sample[] = [];

  add(sample: Sample): void {
    this.#all.push(sample);
  }

  get all(): readonly Sample[] {
    return this.#all;
  }

  /** The rows in the order in which they were first measured. */
  get rows(): string[] {
    return [...new Set(this.#all.map(({ row }) => row))];
  }

  of(row: string): Sample[] {
    return this.#all.filter((sample) => sample.row === row);
  }
}
