/** Reduces the turns of two sides of the meter to one line, and judges it. */

import { median } from '../harness/statistics.ts';
import { verdictOf, type Shortfall, type Verdict } from '../harness/verdicts.ts';

/** CPU time in µs, and bytes allocated on V8's heap. */
export interface Cost {
  readonly us: number;
  readonly bytes: number;
}

/** The highest ratio of the times that passes. */
export interface Limit {
  readonly ratio: number;
  readonly shortfall: Shortfall;
}

export interface MeterLine {
  readonly own: Cost;
  /** Our cost over theirs: the median of the ratios of neighbouring turns. */
  readonly ratios: Cost;
  readonly verdict: Verdict;
}

/** Two starts of one version can differ by this much. */
export const NOISE: Limit = { ratio: 1.03, shortfall: 'WORSE' };

export const medianOf = (turns: readonly Cost[]): Cost => ({
  us: median(turns.map(({ us }) => us)),
  bytes: median(turns.map(({ bytes }) => bytes)),
});

/** Without a limit, the line has no verdict. */
export const lineOf = (own: readonly Cost[], other: readonly Cost[], limit?: Limit): MeterLine => {
  const ratios = medianOf(
    own.map(({ us, bytes }, turn) => ({ us: us / other[turn]!.us, bytes: bytes / other[turn]!.bytes })),
  );
  const verdict =
    limit === undefined ? '' : verdictOf({ op: '<=', bound: limit.ratio }, ratios.us, limit.shortfall);
  return { own: medianOf(own), ratios, verdict };
};
