/** The rows that were measured in turns, as docs/benchmarks.md shows them: a table for each suite, in words, without aims. */

import { ALONE, type RatioLine } from '../harness/comparisons.ts';
import type { Line } from '../harness/targets.ts';
import type { Machine } from './machine.ts';

/** A row without a title shows its name. */
const titles: Readonly<Record<string, string>> = {
  'shop/order/c50': 'orders with their payments, 50 callers',
  'shop/list/c50': "a user's list of orders, 50 callers",
  'shop/order/c1': 'orders with their payments, one caller',
  'shop/list/c1': "a user's list of orders, one caller",
  'zones/far/write/leader/c1': 'a write at the leader',
  'zones/far/write/follower/c1': 'a write at a follower',
  'zones/far/write/client/c1': 'a write of a client',
  'zones/far/write/first': 'connecting a client, and its first write',
  'zones/far/read/leader/c1': 'a read at the leader',
  'zones/far/read/follower/c1': 'a read at a follower',
  'zones/far/read/follower/c8': 'a read at a follower, 8 callers',
  'zones/far/read/client/c1': 'a read of a client',
  'zones/near/order/c50': 'orders with their payments, 50 callers',
  'zones/near/list/c50': "a user's list of orders, 50 callers",
  'zones/near/order/c1': 'orders with their payments, one caller',
  'zones/near/list/c1': "a user's list of orders, one caller",
  'bank/hot/memory': 'hot accounts, in memory',
  'bank/hot/sqlite': 'hot accounts, on SQLite',
  'bank/even/memory': 'even accounts, in memory',
  'bank/even/sqlite': 'even accounts, on SQLite',
  'bank/even/drizzle': 'even accounts, through Drizzle',
  'bank/even/prepared': 'even accounts, through Drizzle, prepared',
  'bank/one/memory': 'one caller, in memory',
  'bank/one/sqlite': 'one caller, on SQLite',
  'bank/shared/memory': 'even accounts, one shared client, in memory',
  'bank/shared/sqlite': 'even accounts, one shared client, on SQLite',
  'bank/read/memory': 'reads by primary key, in memory',
  'bank/read/sqlite': 'reads by primary key, on SQLite',
  'cluster/g1/c1': 'one group, one caller',
  'cluster/g1/c100': 'one group, 100 callers',
  'cluster/g1/c1000': 'one group, 1,000 callers',
  'cluster/g20/c100': '20 groups on three leaders, 100 callers',
  'cluster/g100/c100': '100 groups on three leaders, 100 callers',
  'cluster/g20/c100/near': '20 groups, 100 callers',
  'cluster/g100/c100/near': '100 groups, 100 callers',
  'machine/archive/c100': 'commands with the log archive',
  'machine/encrypted/c100': 'commands with an encrypted log archive',
  'machine/report/c100': 'commands beside a report',
  'clients/set/c100': '`set` of a map',
  'clients/get/c100': '`get` of a map',
  'clients/lock/c100': 'hand-overs of one lock',
  'clients/watch/c100': 'from a write to its watcher',
  'clients/watch/c1': 'from a write to its watcher, 1 caller',
  'jobs/w4': 'jobs, 4 workers',
  'jobs/w50': 'jobs, 50 workers',
  'jobs/set/c1000': '`set` of a map, 1,000 in flight',
  'jobs/add/c1000': '`add` of a queue, 1,000 in flight',
  'jobs/set100/c10': 'transactions of 100 keys, 10 in flight',
  'http/c100': 'commands over HTTP, 100 callers',
  'http/c1': 'commands over HTTP, 1 caller',
};

/** The rows that are measured alone, in ms. */
const measures: Readonly<Record<string, string>> = {
  'master/kill': '`kill -9` of the leader of 1,000 groups, until each has a new leader',
};

/** The noise of a run leaves no meaning to a third digit. */
const rounded = (value: number): string =>
  Number.isFinite(value) ? value.toLocaleString('en-US', { maximumSignificantDigits: 2 }) : '';

const ratioText = (value: number): string => value.toFixed(value < 2 ? 2 : 1);

const pairOf = (line: RatioLine | undefined): string =>
  [line?.ours ?? Number.NaN, line?.theirs ?? Number.NaN]
    .map(rounded)
    .filter((text) => text !== '')
    .join(' / ');

const cellsOf = (rate: RatioLine, lines: readonly RatioLine[], machine: Machine): string[] => {
  const { row, against, node, ratio, quartiles } = rate;
  const latency = (of: RatioLine['of']): string =>
    pairOf(
      lines.find(
        (each) => each.row === row && each.against === against && each.node === node && each.of === of,
      ),
    );
  return [
    titles[row] ?? `\`${row}\``,
    String(Number.parseInt(node ?? machine.node.slice(1))),
    against,
    pairOf(rate),
    against === ALONE ? '' : `${ratioText(ratio)} (${quartiles.map(ratioText).join(' to ')})`,
    latency('p50'),
    latency('p99'),
  ];
};

const suiteOf = ({ row }: RatioLine): string => row.split('/')[0]!;

/** A cell with two figures has ours first. Columns that would be empty are left out. */
export const publishedTables = (lines: readonly RatioLine[], machine: Machine): string[][][] =>
  [...new Set(lines.map(suiteOf))].map((suite) => {
    const rates = lines.filter((line) => line.of === 'rate' && suiteOf(line) === suite);
    const rows = rates.map((rate) => cellsOf(rate, lines, machine));
    const head = ['work', 'Node', 'against', 'a second', 'ratio (quartiles)', 'p50 ms', 'p99 ms'];
    const hasNodes = rates.some(({ node }) => node !== undefined);
    const isShown = (at: number): boolean =>
      head[at] === 'Node' ? hasNodes : rows.some((row) => row[at] !== '');
    return [head, ...rows].map((cells) => cells.filter((_, at) => isShown(at)));
  });

export const isPublished = ({ row }: Line): boolean => row in measures;

export const publishedMeasures = (lines: readonly Line[]): string[][] => [
  ['measure', 'ms'],
  ...lines.filter(isPublished).map(({ row, measured }) => [measures[row]!, rounded(measured)]),
];
