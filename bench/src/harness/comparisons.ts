/** What the turns of turns.ts have found, and its judgement: against other versions, and against the aims. */

import type { Sample } from './samples.ts';
import { median, quantile } from './statistics.ts';
import { verdictOf, type Goal, type Verdict } from './verdicts.ts';

export type Figures = Pick<Sample, 'rate' | 'p50Ms' | 'p99Ms' | 'cpuMsPerOp' | 'note'>;

export interface Turn {
  readonly own: Figures;
  readonly other: Figures;
}

export interface Comparison {
  /** Ends with the variant, if there is one. */
  readonly row: string;
  readonly variant?: string | undefined;
  readonly against: string;
  readonly isVersion: boolean;
  /** The version of Node under which our side ran, if it is not the one that runs the benchmark. */
  readonly node: string | undefined;
  readonly turns: Turn[];
}

/** The name and the figures of the other side, in a row that has none. */
export const ALONE = '';
export const NOTHING: Figures = { rate: NaN, p50Ms: NaN, p99Ms: NaN, cpuMsPerOp: NaN };

export const nodeName = (version: string): string => `Node ${Number.parseInt(version)}`;

export const isOfRow = ({ row, variant }: Comparison, id: string): boolean => row === rowOf(id, variant);

const rowOf = (id: string, variant: string | undefined): string =>
  variant === undefined ? id : `${id}/${variant}`;

export class Comparisons {
  all: Comparison[] = [];
  /** Why a row has failed, by row. */
  readonly failures = new Map<string, string>();

  add(
    id: string,
    other: { readonly name: string; readonly isVersion?: boolean },
    turn: Turn,
    { node, variant }: Partial<Pick<Comparison, 'node' | 'variant'>> = {},
  ): void {
    const row = rowOf(id, variant);
    const { name: against, isVersion = false } = other;
    const known = this.all.find((each) => each.row === row && each.against === against && each.node === node);
    if (known === undefined) this.all.push({ row, variant, against, isVersion, node, turns: [turn] });
    else known.turns.push(turn);
  }

  /** Drops what the row has found so far, so that nobody publishes it. */
  fail(row: string, why: string): void {
    this.all = this.all.filter((each) => !isOfRow(each, row));
    this.failures.set(row, why);
  }
}

const fields = { rate: 'rate', p50: 'p50Ms', p99: 'p99Ms', CPU: 'cpuMsPerOp' } as const;
type Figure = keyof typeof fields;

/** One line of the table. The ratios are ours divided by theirs. */
export interface RatioLine {
  readonly row: string;
  readonly against: string;
  readonly node?: string | undefined;
  readonly of: Figure;
  /** Medians of the turns: operations a second, or ms. */
  readonly ours: number;
  readonly theirs: number;
  readonly ratio: number;
  /** The lower and upper quartile of the ratios, or of our own figures if there is no other side. */
  readonly quartiles: readonly [number, number];
  readonly target: string;
  readonly verdict: Verdict;
  readonly notes: readonly string[];
}

type Aim = readonly [row: string, of: Figure, bound: number];

/**
 * The aims, by the system that Gaios is compared with. A rate should reach its bound, and a latency should stay below
 * it.
 */
const aims: Readonly<Record<string, readonly Aim[]>> = {
  PostgreSQL: [
    ['shop/order/c50', 'rate', 2.5],
    ['shop/order/c1', 'rate', 0.8],
    ['shop/list/c50', 'rate', 2],
    ['shop/list/c1', 'rate', 1],
  ],
  'PostgreSQL, procedure': ['memory', 'sqlite', 'prepared'].flatMap((store) =>
    ['hot', 'even', 'shared', 'one'].map((work): Aim => [
      `bank/${work}/${store}`,
      'rate',
      work === 'one' ? 0.6 : 1.1,
    ]),
  ),
  'bare Node.js': ['even', 'one'].map((work) => [`bank/${work}/memory`, 'rate', 0.5]),
  RedisRaft: [
    ['kv/g1/set/c1', 'rate', 0.8],
    ['kv/g1/set/c100', 'rate', 1.2],
    ['kv/g1/set/c100-P16', 'rate', 4],
    ['kv/g1/get/c100', 'rate', 1],
    ['kv/g16/set/c100', 'rate', 0.8],
    ['kv/g16/get/c100', 'rate', 0.7],
  ],
  phxpaxos: [
    ['cluster/g1/c1', 'rate', 2],
    ['cluster/g1/c1', 'p99', 1],
    ['cluster/g1/c100', 'rate', 3],
    ['cluster/g1/c1000', 'rate', 3],
    ['cluster/g20/c100/near', 'rate', 2.5],
    ['cluster/g100/c100/near', 'rate', 4],
  ],
  BullMQ: [
    ['jobs/w4', 'rate', 0.4],
    ['jobs/w50', 'rate', 2],
  ],
  Redis: [
    ['jobs/set/c1000', 'rate', 1],
    ['jobs/add/c1000', 'rate', 1],
    ['jobs/set100/c10', 'rate', 1],
  ],
  Restate: [
    ['http/c100', 'rate', 12],
    ['http/c1', 'rate', 8],
  ],
  'etcd under h2load': [
    ['clients/set/c100', 'rate', 2],
    ['clients/get/c100', 'rate', 4],
  ],
  'etcd under Node.js': [
    ['clients/lock/c100', 'rate', 2],
    ['clients/watch/c1', 'p50', 1],
    ['clients/watch/c100', 'p50', 1],
  ],
  'plain archive': [['machine/encrypted/c100', 'rate', 0.95]],
  'no archive': [['machine/archive/c100', 'rate', 0.95]],
  'no report': [
    ['machine/report/c100', 'rate', 0.8],
    ['machine/report/c100', 'p99', 2],
  ],
};

/** The noise: how far two starts of the same version may be apart. Tails vary more than rates. */
const noise: Partial<Record<Figure, Goal>> = {
  rate: { op: '>=', bound: 0.9 },
  p99: { op: '<=', bound: 1.3 },
};

const goalOf = (of: Figure, bound: number): Goal => ({ op: of === 'rate' ? '>=' : '<=', bound });
const textOf = ({ op, bound }: Goal): string => `${op} ${bound}`;

const plainLine = ({ row, against, node, turns }: Comparison, of: Figure): RatioLine => {
  const field = fields[of];
  const ratios = turns.map(({ own, other }) => own[field] / other[field]);
  const spread = against === ALONE ? turns.map(({ own }) => own[field]) : ratios;
  const notes = turns.flatMap(({ own, other }) => [
    ...(own.note === undefined ? [] : [own.note]),
    ...(other.note === undefined ? [] : [`${against}: ${other.note}`]),
  ]);
  return {
    row,
    against,
    node,
    of,
    ours: median(turns.map(({ own }) => own[field])),
    theirs: median(turns.map(({ other }) => other[field])),
    ratio: median(ratios),
    quartiles: [quantile(spread, 0.25), quantile(spread, 0.75)],
    target: '',
    verdict: '',
    notes,
  };
};

/** A row is worse if three quarters of its turns are beyond the noise. So the better quartile is judged. */
const besideVersion = (line: RatioLine): RatioLine => {
  const goal = noise[line.of];
  if (goal === undefined) return line;
  const better = line.quartiles[goal.op === '>=' ? 1 : 0];
  return { ...line, target: textOf(goal), verdict: verdictOf(goal, better, 'WORSE') };
};

const besideAim = (line: RatioLine, all: readonly Aim[]): RatioLine => {
  const aim = all.find(([row, of]) => row === line.row && of === line.of);
  if (aim === undefined) return line;
  const goal = goalOf(line.of, aim[2]);
  return { ...line, target: `aim ${textOf(goal)}`, verdict: verdictOf(goal, line.ratio, 'missed') };
};

export const ratioLinesOf = (comparison: Comparison): RatioLine[] =>
  (Object.keys(fields) as Figure[])
    .map((of) => plainLine(comparison, of))
    .filter(({ of, ours }) => of === 'rate' || !Number.isNaN(ours))
    .map((line) =>
      comparison.isVersion ? besideVersion(line) : besideAim(line, aims[comparison.against] ?? []),
    );

export const isWorse = (comparison: Comparison): boolean =>
  ratioLinesOf(comparison).some(({ verdict }) => verdict === 'WORSE');
