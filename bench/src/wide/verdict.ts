/** Turns the samples of a row into its line of the table, and judges it. */

import { median } from '../harness/statistics.ts';
import type { Sample } from './sample.ts';

/** The large size over the usual one. */
export const FACTOR = 10;
/** An item may cost this many times as much at the large size, since caches and the collector do worse there. */
export const GROWTH_MAX = 2;
export const PAUSE_MAX_MS = 100;
/** Less memory than this is noise, and counts as this much. */
const KEPT_NOISE_BYTES = 2 ** 20;
const PEAK_NOISE_BYTES = 32 * 2 ** 20;

export interface Measured {
  readonly id: string;
  readonly item: string;
  readonly size: number;
  readonly isBackground: boolean;
  /** Empty if no baseline can run here. */
  readonly baseline: string;
  /** One sample for each round. The baseline runs at the large size. */
  readonly usual: readonly Sample[];
  readonly large: readonly Sample[];
  readonly theirs: readonly Sample[];
}

export type Clock = 'elapsed' | 'cpu';
export type Fault = 'TIME GROWS' | 'MEMORY GROWS' | 'PAUSES';

/** Medians of the rounds. Costs are those of one item at the large size. */
export interface WideLine extends Pick<Measured, 'id' | 'item' | 'size' | 'baseline'> {
  readonly us: number;
  readonly cpuUs: number;
  readonly baselineUs: number;
  /** Above 1, the baseline is faster. NaN without a baseline. */
  readonly ratio: number;
  /** The cost of an item at the large size over that at the usual size. */
  readonly growth: number;
  readonly keptBytes: number;
  readonly peakBytes: number;
  readonly memoryGrowth: number;
  readonly pauseMs: number;
  readonly faults: readonly Fault[];
}

type Figure = (sample: Sample) => number;

const medianOf = (samples: readonly Sample[], figure: Figure): number => median(samples.map(figure));

export const lineOf = (measured: Measured, clock: Clock): WideLine => {
  const { id, item, size, baseline, isBackground, usual, large, theirs } = measured;
  const cpuUs: Figure = ({ cpuMs, items }) => (1000 * cpuMs) / items;
  const us: Figure = clock === 'cpu' ? cpuUs : ({ elapsedMs, items }) => (1000 * elapsedMs) / items;
  const pause: Figure = (sample) => (clock === 'cpu' ? sample.cpuPauseMs : sample.pauseMs);
  const growthOf = (field: 'keptBytes' | 'peakBytes', noise: number): number =>
    medianOf(large, (sample) => sample[field] / sample.items) /
    medianOf(usual, (sample) => Math.max(sample[field], noise) / sample.items);
  const growth = medianOf(large, us) / medianOf(usual, us);
  const memoryGrowth = Math.max(
    growthOf('keptBytes', KEPT_NOISE_BYTES),
    growthOf('peakBytes', PEAK_NOISE_BYTES),
  );
  const pauseMs = Math.max(medianOf(usual, pause), medianOf(large, pause));
  const faults: Fault[] = [];
  if (growth > GROWTH_MAX) faults.push('TIME GROWS');
  if (memoryGrowth > GROWTH_MAX) faults.push('MEMORY GROWS');
  if (isBackground && pauseMs > PAUSE_MAX_MS) faults.push('PAUSES');
  return {
    id,
    item,
    size,
    baseline,
    growth,
    memoryGrowth,
    pauseMs,
    faults,
    us: medianOf(large, us),
    cpuUs: medianOf(large, cpuUs),
    baselineUs: medianOf(theirs, us),
    ratio: medianOf(large, us) / medianOf(theirs, us),
    keptBytes: medianOf(large, (sample) => sample.keptBytes / sample.items),
    peakBytes: medianOf(large, (sample) => sample.peakBytes),
  };
};

/** Rows without a baseline come last. */
export const worstFirst = (lines: readonly WideLine[]): WideLine[] =>
  lines.toSorted((a, b) => (b.ratio || 0) - (a.ratio || 0));

/** A fault that was found counts even if other rows have failed. */
export const exitCodeOf = (lines: readonly WideLine[], failures: number): number => {
  if (lines.some(({ faults }) => faults.length > 0)) return 1;
  return failures > 0 ? 2 : 0;
};
