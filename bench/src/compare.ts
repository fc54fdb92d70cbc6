/**
 * `bench --against FOLDER`: measures the nodes of another checkout and those of this one under the same load,
 * in turns of about a second. The speed of a machine changes by a factor between minutes, but hardly within two
 * seconds. So the ratio of neighbouring turns shows differences of a few percent, which two separate runs cannot show.
 */

import { Cluster, type ClusterOptions } from './cluster/cluster.ts';
import { clusterBlocks, FAR_LEADER, sampleOf, WARM_CLIENTS, type ClusterRow } from './cluster/rows.ts';
import { KV_GROUPS, kvBlocks, timedRuns, warmUpAll, type KvRow } from './kv/rows.ts';
import type { Plan } from './harness/plan.ts';
import { digits, milliseconds, table } from './harness/report.ts';
import type { Sample } from './harness/samples.ts';
import { median, quantile } from './harness/statistics.ts';

/** Turns of each checkout, per row and round. */
const TURNS = 12;
/** Turns of each checkout before the first row of a round. */
const WARM_TURNS = 6;
const SETTLE_MS = 100;

type Figures = Pick<Sample, 'rate' | 'p50Ms' | 'p99Ms' | 'cpuMsPerOp'> & { readonly errors?: number };
/** Loads a cluster for one turn. */
type Load = () => Promise<Figures>;

interface Turn {
  readonly other: Figures;
  readonly own: Figures;
}

/** Rows that are measured on the same cluster. */
interface Block {
  readonly options: Pick<ClusterOptions, 'groups' | 'leader' | 'kv'>;
  readonly warm: (cluster: Cluster) => Promise<void>;
  readonly rows: readonly {
    readonly id: string;
    readonly prepare: (cluster: Cluster) => Load | Promise<Load>;
  }[];
}

const leaderOf = (row: { readonly far: boolean } | undefined): number => (row?.far === true ? FAR_LEADER : 1);

const clusterBlock = (plan: Plan, rows: readonly ClusterRow[]): Block => {
  const first = rows[0]!;
  const turn = async (cluster: Cluster, row: ClusterRow): Promise<Figures> => {
    const load = await cluster.load({ ...row, warmMs: SETTLE_MS, measureMs: plan.measureMs / 2 });
    return { ...sampleOf(row, load), errors: load.errors };
  };
  return {
    options: { groups: first.groups, leader: leaderOf(first), kv: false },
    warm: async (cluster) => {
      for (let at = 0; at < WARM_TURNS; at++) await turn(cluster, { ...first, clients: WARM_CLIENTS });
    },
    rows: rows.map((row) => ({ id: row.id, prepare: (cluster) => () => turn(cluster, row) })),
  };
};

const kvBlock = (plan: Plan, rows: readonly KvRow[]): Block => ({
  options: { groups: KV_GROUPS, leader: leaderOf(rows[0]), kv: true },
  warm: (cluster) => warmUpAll(plan, cluster, rows),
  rows: rows.map((row) => ({
    id: row.id,
    prepare: (cluster) => timedRuns(plan, cluster, row, plan.measureMs / 2),
  })),
});

/**
 * Returns the table of ratios. `nodeChild` belongs to the other checkout. The clusters start in a different order in
 * each round, because starting first may be an advantage.
 */
export const runPairs = async (plan: Plan, nodeChild: URL): Promise<string> => {
  const blocks = [
    ...(plan.suites.includes('cluster') ? clusterBlocks(plan).map((rows) => clusterBlock(plan, rows)) : []),
    ...(plan.suites.includes('kv') ? kvBlocks(plan).map((rows) => kvBlock(plan, rows)) : []),
  ];
  if (blocks.length === 0)
    throw new RangeError('--against compares rows of cluster and kv, and none is selected');
  const found = new Map<string, Turn[]>();
  for (const block of blocks) {
    for (let round = 0; round < plan.rounds; round++) {
      plan.say(`${block.rows.map(({ id }) => id).join(' ')} (round ${round + 1} of ${plan.rounds})`);
      for (const [id, turns] of await runRound(plan, block, nodeChild, round % 2 === 1))
        found.set(id, [...(found.get(id) ?? []), ...turns]);
    }
  }
  return table([[...columns], ...[...found].map(([id, turns]) => cellsOf(id, turns))], '').join('\n');
};

const runRound = async (
  { folder: parentFolder, pin }: Plan,
  { options, warm, rows }: Block,
  nodeChild: URL,
  ownFirst: boolean,
): Promise<Map<string, Turn[]>> => {
  const clusters: Cluster[] = [];
  const start = async (at: { nodeChild?: URL }): Promise<Cluster> => {
    const cluster = await Cluster.start({ parentFolder, pin, ...options, ...at });
    clusters.push(cluster);
    return cluster;
  };
  try {
    const early = await start(ownFirst ? {} : { nodeChild });
    const late = await start(ownFirst ? { nodeChild } : {});
    const [other, own] = ownFirst ? [late, early] : [early, late];
    for (const cluster of clusters) await warm(cluster);
    const found = new Map<string, Turn[]>();
    for (const { id, prepare } of rows)
      found.set(id, await takeTurns({ other: await prepare(other), own: await prepare(own) }));
    return found;
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  }
};

/** The checkouts alternate in going first. */
const takeTurns = async ({ other, own }: { readonly other: Load; readonly own: Load }): Promise<Turn[]> => {
  const turns: Turn[] = [];
  for (let at = 0; at < TURNS; at++) {
    if (at % 2 === 0) turns.push({ other: await other(), own: await own() });
    else turns.push({ own: await own(), other: await other() });
  }
  return turns;
};

const columns = [
  'row',
  'rate',
  'quarter to quarter',
  'CPU',
  'rate /s',
  'p50 ms',
  'p99 ms',
  'errors',
] as const;

const rateOf = ({ rate }: Figures): number => rate;
const cpuOf = ({ cpuMsPerOp }: Figures): number => cpuMsPerOp;

const cellsOf = (id: string, turns: readonly Turn[]): string[] => {
  const ratios = (of: (load: Figures) => number): number[] =>
    turns.map(({ other, own }) => of(own) / of(other));
  const both = (of: (load: Figures) => number, text: (value: number) => string): string =>
    `${text(median(turns.map(({ other }) => of(other))))} to ${text(median(turns.map(({ own }) => of(own))))}`;
  const rates = ratios(rateOf);
  const errors = turns.reduce((sum, { other, own }) => sum + (other.errors ?? 0) + (own.errors ?? 0), 0);
  return [
    id,
    median(rates).toFixed(3),
    `${quantile(rates, 0.25).toFixed(2)} to ${quantile(rates, 0.75).toFixed(2)}`,
    median(ratios(cpuOf)).toFixed(3),
    both(rateOf, digits),
    both((load) => load.p50Ms, milliseconds),
    both((load) => load.p99Ms, milliseconds),
    errors === 0 ? '' : String(errors),
  ];
};
