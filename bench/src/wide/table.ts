/** The table that `bench wide` prints. */

import { table } from '../report/report.ts';
import { FACTOR, type WideLine } from './verdict.ts';

const figure = (value: number): string =>
  Number.isFinite(value)
    ? value.toLocaleString('en-US', { maximumSignificantDigits: value < 10 ? 2 : 3 })
    : '';

const columns: Readonly<Record<string, (line: WideLine) => string>> = {
  row: ({ id }) => id,
  sizes: ({ size }) => `${figure(size)} → ${figure(FACTOR * size)}`,
  item: ({ item }) => item,
  µs: ({ us }) => figure(us),
  'CPU µs': ({ cpuUs }) => figure(cpuUs),
  baseline: ({ baseline }) => baseline,
  'its µs': ({ baselineUs }) => figure(baselineUs),
  ratio: ({ ratio }) => figure(ratio),
  growth: ({ growth }) => growth.toFixed(1),
  'kept B': ({ keptBytes }) => figure(Math.round(keptBytes)),
  'peak MB': ({ peakBytes }) => figure(Math.round(peakBytes / 1e6)),
  'memory growth': ({ memoryGrowth }) => memoryGrowth.toFixed(1),
  'pause ms': ({ pauseMs }) => figure(Math.round(pauseMs)),
  verdict: ({ faults }) => faults.join(', '),
};

export const tableOf = (lines: readonly WideLine[], isMarkdown: boolean): string => {
  const cells = lines.map((line) => Object.values(columns).map((cellOf) => cellOf(line)));
  return table([Object.keys(columns), ...cells], isMarkdown ? '|' : '').join('\n');
};
