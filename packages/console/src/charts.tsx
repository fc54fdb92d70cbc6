/** Live charts of this node's `/metrics`. The node keeps no history, so they begin when the page is opened. */

import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import UPlot from 'uplot';
import type { Client } from './client.ts';
import { clockTime, duration, short } from './format.ts';
import { usePoll, useTheme, useWidth, type Theme } from './hooks.ts';
import { Swatch } from './parts.tsx';
import { callRate, endOf, quantile, rate, readingOf, type Reading } from './samples.ts';

const SPAN_MIN_MS = 30_000;
const SPAN_MAX_MS = 300_000;
/** Readings that are further apart leave a gap, since their average would hide what happened. */
const GAP_MS = 5_000;

interface Line {
  readonly label: string;
  readonly colour: string;
  /** A red line along the axis would look like trouble. */
  readonly hidesZero?: true;
  readonly of: (before: Reading, now: Reading) => number | null;
}

interface ChartRow {
  readonly title: string;
  readonly format: (value: number) => string;
  /** The top of the axis while there is nothing to draw. */
  readonly emptyMax: number;
  readonly lines: readonly Line[];
}

const isOk = (series: string): boolean => endOf(series) === 'ok';

const CHARTS: readonly ChartRow[] = [
  {
    title: 'Calls per second',
    format: short,
    emptyMax: 10,
    lines: [
      { label: 'proposals', colour: 'node-0', of: (a, b) => rate(a, b, 'gaios_proposals_total', isOk) },
      { label: 'reads', colour: 'node-1', of: (a, b) => rate(a, b, 'gaios_reads_total', isOk) },
      { label: 'redirected', colour: 'idle', hidesZero: true, of: (a, b) => callRate(a, b, 'redirected') },
      { label: 'failed', colour: 'bad', hidesZero: true, of: (a, b) => callRate(a, b, 'failed') },
    ],
  },
  {
    title: 'Latency',
    format: duration,
    emptyMax: 0.01,
    lines: [
      { label: 'proposal p50', colour: 'node-0', of: (a, b) => quantile(a, b, 'gaios_propose_seconds', 0.5) },
      { label: 'p99', colour: 'node-2', of: (a, b) => quantile(a, b, 'gaios_propose_seconds', 0.99) },
      { label: 'fsync p99', colour: 'idle', of: (a, b) => quantile(a, b, 'gaios_commit_seconds', 0.99) },
    ],
  },
];

interface Point {
  readonly atMs: number;
  readonly values: ReadonlyMap<Line, number | null>;
}

interface History {
  readonly last: Reading;
  readonly points: readonly Point[];
}

const extended = (history: History | undefined, now: Reading): History => {
  if (history === undefined || now.atMs <= history.last.atMs) return { last: now, points: [] };
  const { last, points } = history;
  const lines = now.atMs - last.atMs > GAP_MS ? [] : CHARTS.flatMap((chart) => chart.lines);
  const point = { atMs: now.atMs, values: new Map(lines.map((line) => [line, line.of(last, now)])) };
  return { last: now, points: [...points.filter(({ atMs }) => now.atMs - atMs < SPAN_MAX_MS), point] };
};

export const Charts = ({ client }: { client: Client }): VNode => {
  const { data } = usePoll<History>(
    async (history) => extended(history, readingOf(await client.text('/metrics'), Date.now())),
    [client],
  );
  return (
    <div class="pair">
      {CHARTS.map((chart) => (
        <Chart chart={chart} points={data?.points ?? []} />
      ))}
    </div>
  );
};

const Chart = ({ chart, points }: { chart: ChartRow; points: readonly Point[] }): VNode => {
  const holder = useRef<HTMLDivElement>(null);
  const width = useWidth(holder);
  const theme = useTheme();
  const [plot, setPlot] = useState<UPlot>();
  const [pointed, setPointed] = useState<number>();

  useLayoutEffect(() => {
    if (holder.current === null || width === 0) return undefined;
    const options = optionsOf(chart, theme, { width, height: holder.current.clientHeight });
    const hooks = { setCursor: [({ cursor }: UPlot) => setPointed(cursor.idx ?? undefined)] };
    const made = new UPlot({ ...options, hooks }, [[]], holder.current);
    setPlot(made);
    return () => made.destroy();
  }, [chart, theme, width]);

  useLayoutEffect(() => {
    const columns = chart.lines.map((line) =>
      points
        .map(({ values }) => values.get(line) ?? null)
        .map((value) => (line.hidesZero && value === 0 ? null : value)),
    );
    plot?.setData([points.map(({ atMs }) => atMs), ...columns]);
  }, [plot, points]);

  const shown = points.at(pointed ?? -1);
  return (
    <section class="card" aria-label={chart.title}>
      <h2>
        {chart.title} <span class="muted small">on this node</span>
      </h2>
      <div ref={holder} class="plot" aria-hidden="true" />
      <ul class="legend">
        {chart.lines.map((line) => {
          const value = shown?.values.get(line) ?? null;
          return (
            <li>
              <Swatch colour={line.colour} />
              {line.label}: <b>{value === null ? '–' : chart.format(value)}</b>
            </li>
          );
        })}
      </ul>
    </section>
  );
};

const optionsOf = (chart: ChartRow, theme: Theme, size: { width: number; height: number }): UPlot.Options => {
  const axis = { stroke: theme('muted'), font: `11px ${theme('sans')}`, ticks: { show: false } };
  return {
    ...size,
    ms: 1,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { range: ({ data }) => spanOf(data[0]) },
      y: { range: (_plot, _min, max) => [0, max > 0 ? max * 1.15 : chart.emptyMax] },
    },
    axes: [
      { ...axis, size: 22, space: 90, grid: { show: false }, values: (_plot, ticks) => ticks.map(clockTime) },
      {
        ...axis,
        size: 54,
        space: 26,
        grid: { stroke: theme('line'), width: 1 },
        values: (_plot, ticks) => ticks.map(chart.format),
      },
    ],
    series: [
      {},
      ...chart.lines.map(({ colour }, at) => ({
        stroke: theme(colour),
        width: 1.75,
        // A value between two gaps has no line, so it gets a dot.
        points: { show: false, size: 4, fill: theme(colour), filter: isolated },
        ...(at === 0 ? { fill: `${theme(colour)}1c` } : {}),
      })),
    ],
  };
};

const spanOf = (times: ArrayLike<number>): [number, number] => {
  const endMs = times[times.length - 1] ?? Date.now();
  return [Math.min(times[0] ?? endMs, endMs - SPAN_MIN_MS), endMs];
};

const isolated = ({ data }: UPlot, series: number): number[] => {
  const has = (at: number): boolean => typeof data[series]?.[at] === 'number';
  return Array.from(data[0], (_, at) => at).filter((at) => has(at) && !has(at - 1) && !has(at + 1));
};
