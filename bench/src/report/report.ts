/** Prints the results of a run: as a table for people, as markdown for docs/benchmarks.md, and as JSON. */

import { nodeName, type Comparisons, type RatioLine } from '../harness/comparisons.ts';
import { isPublished, publishedMeasures, publishedTables } from './published.ts';
import type { Machine } from './machine.ts';
import type { Samples } from '../harness/samples.ts';
import { median } from '../harness/statistics.ts';
import type { Line } from '../harness/targets.ts';

export interface Report {
  readonly machine: Machine;
  /** The baselines. This key of the JSON report keeps its first name. */
  readonly floors: readonly BaselineLine[];
  readonly lines: readonly Line[];
  /** The rows that were measured in turns with something else. */
  readonly ratios: readonly RatioLine[];
  /** The time that a client's own loop takes per call, ns, by number of clients. */
  readonly loopCostNs: Readonly<Record<string, number>>;
  readonly remarks: readonly string[];
}

export interface BaselineLine {
  readonly name: string;
  readonly rate: number;
  readonly p50Ms: number;
}

const columns = [
  'row',
  'target',
  'measured',
  'verdict',
  'baseline',
  'rate /s',
  'p50 ms',
  'p99 ms',
  'CPU s per 1,000',
  'B written per op',
] as const;

/** As many digits as are meaningful; an empty text if the value is unknown. */
export const digits = (value: number): string => {
  if (!Number.isFinite(value)) return '';
  if (value !== 0 && Math.abs(value) < 0.01) return value.toPrecision(2);
  const decimals = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
  return value.toFixed(decimals);
};

export const milliseconds = (value: number): string =>
  Number.isFinite(value) ? value.toFixed(value < 10 ? 3 : 1) : '';

const cellsOf = (line: Line): string[] => [
  line.row,
  line.target,
  Number.isFinite(line.measured) ? `${digits(line.measured)} ${line.unit}` : '',
  line.verdict,
  line.floor,
  digits(line.rate),
  milliseconds(line.p50Ms),
  milliseconds(line.p99Ms),
  digits(line.cpuMsPerOp),
  digits(line.writtenPerOp),
];

const ratioColumns = ['row', 'against', 'of', 'ours', 'theirs', 'ratio', 'quartiles', 'target', 'verdict'];

const ratioCellsOf = ({
  row,
  against,
  node,
  of,
  ours,
  theirs,
  ratio,
  quartiles,
  target,
  verdict,
}: RatioLine): string[] => {
  const figure = (value: number): string =>
    Number.isFinite(value) ? `${digits(value)} ${of === 'rate' ? '/s' : 'ms'}` : '';
  const spread = quartiles.map(digits).join(' to ');
  const name = node === undefined ? row : `${row} on ${nodeName(node)}`;
  return [name, against, of, figure(ours), figure(theirs), digits(ratio), spread, target, verdict];
};

/** Aligns the columns. With an `edge`, the result is a markdown table. */
export const table = (rows: readonly (readonly string[])[], edge: string): string[] => {
  const [head = []] = rows;
  const widths = head.map((_, at) => Math.max(...rows.map((row) => (row[at] ?? '').length)));
  const lineOf = (row: readonly string[]): string =>
    row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(edge === '' ? '  ' : ' | ');
  const framed = (text: string): string => (edge === '' ? text.trimEnd() : `| ${text} |`);
  const rule = framed(widths.map((width) => '-'.repeat(width)).join(edge === '' ? '  ' : ' | '));
  const [first = '', ...rest] = rows.map((row) => framed(lineOf(row)));
  return [first, rule, ...rest];
};

export const machineText = (machine: Machine): string =>
  `${machine.cpu}, ${machine.cores} cores, ${machine.memoryGiB} GiB, ${machine.kernel}, ${machine.fileSystem}, ` +
  `Node ${machine.node}, ${machine.date.slice(0, 10)}`;

const baselineRows = (floors: readonly BaselineLine[]): string[][] => [
  ['baseline', 'rate /s', 'p50 ms'],
  ...floors.map(({ name, rate, p50Ms }) => [name, digits(rate), milliseconds(p50Ms)]),
];

const notesOf = (lines: readonly (Line | RatioLine)[]): string[] => [
  ...new Set(lines.flatMap(({ row, notes }) => notes.map((note) => `${row}: ${note}`))),
];

const loopText = (loopCostNs: Report['loopCostNs']): string[] =>
  Object.entries(loopCostNs).map(
    ([clients, ns]) =>
      `A client's loop itself takes ${Math.round(ns)} ns of a call, with ${clients} clients.`,
  );

const format = (report: Report, edge: string): string => {
  const { floors, lines, ratios } = report;
  const tables = [
    baselineRows(floors),
    ...(edge === ''
      ? [[ratioColumns, ...ratios.map(ratioCellsOf)]]
      : publishedTables(ratios, report.machine)),
    ...(edge === '' ? [] : [publishedMeasures(lines)]),
    [columns, ...lines.filter((line) => edge === '' || !isPublished(line)).map(cellsOf)],
  ];
  const texts = [...loopText(report.loopCostNs), ...notesOf([...ratios, ...lines]), ...report.remarks];
  return [
    ...tables.filter((rows) => rows.length > 1).flatMap((rows) => [...table(rows, edge), '']),
    ...(edge === '' || texts.length === 0 ? texts : texts.map((text) => `- ${text}`)),
  ].join('\n');
};

export const toText = (report: Report): string => format(report, '');
export const toMarkdown = (report: Report): string => format(report, '|');

/** NaN becomes null, because JSON has no NaN. */
export const toJson = (report: Report, samples: Samples, comparisons: Comparisons): string =>
  `${JSON.stringify({ ...report, samples: samples.all, comparisons: comparisons.all }, null, 2)}\n`;

/** Medians over the run. Large appends are included only if a row needed them. */
export const baselineLines = (samples: Samples): BaselineLine[] => {
  const floors = [...new Set(samples.all.map((sample) => sample.floors))].filter(
    ({ fsync }) => !Number.isNaN(fsync.rate),
  );
  if (floors.length === 0) return [];
  const middle = (pick: (baseline: (typeof floors)[number]) => number): number => median(floors.map(pick));
  const megabytes = middle(({ largeBytesPerSecond }) => largeBytesPerSecond) / 1e6;
  return [
    {
      name: 'append 100 B + fdatasync',
      rate: middle(({ fsync }) => fsync.rate),
      p50Ms: middle(({ fsync }) => fsync.p50Ms),
    },
    {
      name: 'WebSocket echo of 100 B, one at a time',
      rate: middle(({ echo }) => echo.rate),
      p50Ms: middle(({ echo }) => echo.p50Ms),
    },
    ...(Number.isNaN(megabytes)
      ? []
      : [
          {
            name: `append 100 KB + fdatasync, three at once: ${megabytes.toFixed(1)} MB/s each`,
            rate: (megabytes * 1e6) / (100 * 1024),
            p50Ms: Number.NaN,
          },
        ]),
  ];
};
