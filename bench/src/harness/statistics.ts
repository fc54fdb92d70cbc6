/** Functions that reduce the rounds of a run to one figure. */

/** The middle value, or the mean of the two in the middle. Ignores NaNs. Returns NaN if there are no values. */
export const median = (values: readonly number[]): number => quantile(values, 0.5);

/**
 * The value that this part (0 to 1) of all values are below, interpolated. Ignores NaNs. Returns NaN if there are no
 * values.
 */
export const quantile = (values: readonly number[], part: number): number => {
  const sorted = values.filter((value) => !Number.isNaN(value)).toSorted((a, b) => a - b);
  if (sorted.length === 0) return Number.NaN;
  const at = (sorted.length - 1) * part;
  const [below, above] = [sorted[Math.floor(at)]!, sorted[Math.ceil(at)]!];
  return below + (above - below) * (at - Math.floor(at));
};

export const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;
