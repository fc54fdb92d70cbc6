/** Warms a row up with its own load. V8 optimizes a function after a number of calls, so a slow row needs more time. */

import type { Plan } from '../harness/plan.ts';

/** One caller runs all code for each call, while many callers share much of it. So one caller needs fewer calls. */
const SINGLE_SHARE = 0.25;
/** A row that needs longer spends its time waiting, and not in code. */
const WARM_MS_MAX = 60_000;

/** Loads in steps until the row has made its count of calls, and for at least `minMs`. Resolves with the rate of each step. */
export const warmRow = async (
  { rowWarmCalls, rowWarmMs }: Pick<Plan, 'rowWarmCalls' | 'rowWarmMs'>,
  callers: number,
  load: (ms: number) => Promise<{ readonly rate: number }>,
  minMs = rowWarmMs,
): Promise<number[]> => {
  const rates: number[] = [];
  let callsLeft = rowWarmCalls * (callers === 1 ? SINGLE_SHARE : 1);
  for (let ms = 0; ms < minMs || (callsLeft > 0 && ms < WARM_MS_MAX); ms += rowWarmMs) {
    const { rate } = await load(rowWarmMs);
    callsLeft -= (rate * rowWarmMs) / 1_000;
    rates.push(rate);
  }
  return rates;
};
