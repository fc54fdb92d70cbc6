/** Turns two readings of `/metrics` into rates and quantiles, as Prometheus's `rate` and `histogram_quantile` do. */

export interface Reading {
  readonly atMs: number;
  /** By name and labels, as they stand on the page. */
  readonly values: ReadonlyMap<string, number>;
}

export const readingOf = (page: string, atMs: number): Reading => {
  const values = new Map<string, number>();
  for (const [, series = '', value] of page.matchAll(/^(gaios_.+) (\S+)$/gm))
    values.set(series, Number(value));
  return { atMs, values };
};

/** What each series of the metric has gained. Undefined if the node was restarted in between. */
const gains = (before: Reading, now: Reading, name: string): [series: string, gain: number][] | undefined => {
  const found = [...now.values]
    .filter(([series]) => series === name || series.startsWith(`${name}{`))
    .map(([series, value]): [string, number] => [series, value - (before.values.get(series) ?? 0)]);
  return found.some(([, gain]) => gain < 0) ? undefined : found;
};

/** Per second, over the series of a counter that `counts` accepts. */
export const rate = (
  before: Reading,
  now: Reading,
  name: string,
  counts: (series: string) => boolean = () => true,
): number | null => {
  const sum = gains(before, now, name)?.reduce((all, [series, gain]) => all + (counts(series) ? gain : 0), 0);
  return sum === undefined ? null : (sum * 1000) / (now.atMs - before.atMs);
};

type End = 'ok' | 'redirected' | 'failed';

/** How the calls of a series have ended. If a slot has moved, a handle finds its new group and repeats the call there. */
export const endOf = (series: string): End => {
  if (series.includes('end="ok"')) return 'ok';
  return /end="SLOT_(MOVED|REQUIRED)"/.test(series) ? 'redirected' : 'failed';
};

/** The proposals and reads per second that have ended in this way. */
export const callRate = (before: Reading, now: Reading, end: End): number | null => {
  const counts = (series: string): boolean => endOf(series) === end;
  const proposals = rate(before, now, 'gaios_proposals_total', counts);
  return proposals === null ? null : proposals + (rate(before, now, 'gaios_reads_total', counts) ?? 0);
};

/** Interpolated within its bucket. Null if nothing was observed. */
export const quantile = (before: Reading, now: Reading, name: string, share: number): number | null => {
  const buckets = (gains(before, now, `${name}_bucket`) ?? []).map(([series, count]) => ({
    bound: Number(/le="([^"]+)"/.exec(series)?.[1]?.replace('+Inf', 'Infinity')),
    count,
  }));
  const rank = share * (buckets.at(-1)?.count ?? 0);
  if (rank === 0) return null;
  let below = { bound: 0, count: 0 };
  for (const bucket of buckets) {
    if (bucket.bound === Infinity) break;
    if (bucket.count >= rank)
      return (
        below.bound + ((bucket.bound - below.bound) * (rank - below.count)) / (bucket.count - below.count)
      );
    below = bucket;
  }
  return below.bound;
};
