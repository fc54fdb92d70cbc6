/**
 * Rows of `bench cluster`: clients in the process of a node, in closed loops. Each configuration has a fresh cluster in
 * each round. compare.ts measures the rows in turns. This file measures them alone, with the baselines before and after.
 */

import { Cluster, NODE_CHILD, type ClusterOptions } from './cluster.ts';
import { placementsOf } from './placement.ts';
import { persistently, undisturbed } from '../harness/disturbance.ts';
import { LARGE_BYTES, type BaselineMeter } from '../harness/baselines.ts';
import type { Build } from '../harness/builds.ts';
import type { Figures } from '../harness/comparisons.ts';
import type { LoadResult } from '../harness/load.ts';
import type { Plan } from '../harness/plan.ts';
import type { Sample, Samples } from '../harness/samples.ts';
import { orStop } from '../harness/turns.ts';
import type { ClusterLoad } from './serve-discard.ts';
import { warmRow } from './warm-up.ts';

/** What all rows of one cluster have in common. */
export type Configuration = Required<Pick<ClusterOptions, 'groups' | 'leader' | 'voters'>> & {
  readonly hasExecuteBatch: boolean;
};

export interface ClusterRow
  extends Configuration, Pick<ClusterLoad, 'clients' | 'valueBytes' | 'batch' | 'carries'> {
  readonly id: string;
}

const BATCH_CHILD = new URL('batch-child.js', import.meta.url);
export const SMALL_BYTES = 100;
const MIB = 2 ** 20;
const BATCH_VALUE_BYTES = 2 * 1024;
/** Values of one `batchPropose`. */
const BATCH = 10;
/** The start of a turn that is not measured. */
export const SETTLE_MS = 100;
/**
 * The number of clients that warm up a fresh cluster, and for how many times the usual warm-up. V8 goes on compiling
 * for up to twenty seconds. In the first seconds, 100 clients reach only half of the later rate of a group. A single
 * client makes too few calls to get there at all.
 */
const WARM_CLIENTS = 100;
export const WARM_TIMES = 10;

/** The rows with small values and these numbers of clients. `suffix` ends their names. */
const smallRows = (configuration: Configuration, counts: readonly number[], suffix: string): ClusterRow[] =>
  counts.map((clients) => ({
    ...configuration,
    id: `cluster/g${configuration.groups}/c${clients}${suffix}`,
    clients,
    valueBytes: SMALL_BYTES,
    batch: 1,
  }));

const rowsOf = (configuration: Configuration, suffix: string): ClusterRow[] => {
  const rows = (counts: readonly number[], kind: string, load: Partial<ClusterRow>): ClusterRow[] =>
    smallRows(configuration, counts, `${kind}${suffix}`).map((row) => ({ ...row, ...load }));
  const small = rows([1, 10, 100, 1000], '', {});
  if (configuration.groups > 1) return small;
  return [
    ...small,
    ...rows([1, 100], '/SMCtx', { carries: 'SMCtx' }),
    ...rows([1, 100], '/requestId', { carries: 'requestId' }),
    ...rows([100], '/100KB', { valueBytes: LARGE_BYTES }),
    ...rows([100], '/batch2KB', { valueBytes: BATCH_VALUE_BYTES, batch: BATCH }),
    // The values of 100 clients would exceed `pendingBytesMax`.
    ...rows([1, 10], '/1MiB', { valueBytes: MIB }),
  ];
};

const USUAL: Configuration = { groups: 1, leader: 1, voters: 3, hasExecuteBatch: false };

const blocksOf = (groups: number): ClusterRow[][] => {
  const placed = placementsOf(groups).map(({ leader, suffix }) =>
    rowsOf({ ...USUAL, groups, leader }, suffix),
  );
  if (groups > 1) return placed;
  return [
    ...placed,
    smallRows({ ...USUAL, hasExecuteBatch: true }, [1, 100], '/executeBatch'),
    smallRows({ ...USUAL, voters: 5 }, [1, 100], '/5nodes'),
  ];
};

/** The configurations, each with its rows. */
export const clusterBlocks = (plan: Plan): ClusterRow[][] =>
  plan.groups
    .flatMap(blocksOf)
    .map((rows) => rows.filter(({ id }) => plan.wants(id)))
    .filter((rows) => rows.length > 0);

export const startCluster = (
  { folder: parentFolder, pin }: Plan,
  build: Omit<Build, 'name'>,
  { groups, leader, voters, hasExecuteBatch }: Configuration,
): Promise<Cluster> => {
  const nodeChild = hasExecuteBatch ? BATCH_CHILD : NODE_CHILD;
  return Cluster.start({ ...build, parentFolder, pin, groups, leader, voters, nodeChild });
};

/** Puts a new cluster under the load with which it warms up. */
export const warmFor = (
  cluster: Cluster,
  { groups }: Configuration,
  measureMs: number,
): Promise<LoadResult> =>
  cluster.load({ clients: WARM_CLIENTS, groups, valueBytes: SMALL_BYTES, batch: 1, warmMs: 0, measureMs });

/** Starts a cluster, and warms it up. */
const startWarm = async (plan: Plan, build: Omit<Build, 'name'>, row: Configuration): Promise<Cluster> => {
  const cluster = await startCluster(plan, build, row);
  await orStop(cluster, warmFor(cluster, row, WARM_TIMES * plan.warmMs));
  return cluster;
};

/** How a row warms up. With the largest values, the usual count of calls would write tens of gigabytes on each node. */
export const warmingOf = (plan: Plan, { valueBytes }: ClusterRow): Plan =>
  valueBytes > LARGE_BYTES ? { ...plan, rowWarmCalls: 0 } : plan;

export const sampleOf = (
  { id, batch, valueBytes }: Pick<ClusterRow, 'id' | 'batch' | 'valueBytes'>,
  load: LoadResult,
): Pick<Sample, 'row' | 'rate' | 'p50Ms' | 'p99Ms' | 'bytesPerSecond' | 'cpuMsPerOp' | 'writtenPerOp'> => {
  const operations = load.calls * batch;
  const rate = (operations * 1000) / load.elapsedMs;
  return {
    row: id,
    rate,
    p50Ms: load.p50Ms,
    p99Ms: load.p99Ms,
    bytesPerSecond: rate * valueBytes,
    cpuMsPerOp: load.cpuMs / operations,
    writtenPerOp: load.writtenBytes / operations,
  };
};

/** The figures of one turn. Throws if a call has failed. */
export const figuresOf = (load: LoadResult, batch = 1): Figures => {
  if (load.errors > 0) throw new Error(`${load.errors} calls have failed, the first with ${load.firstError}`);
  const { rate, p50Ms, p99Ms, cpuMsPerOp } = sampleOf({ id: '', batch, valueBytes: 0 }, load);
  const note = withErrors(load, '');
  return { rate, p50Ms, p99Ms, cpuMsPerOp, ...(note === '' ? {} : { note }) };
};

/** Measures one configuration in one round. */
export const runClusterBlock = async (
  plan: Plan,
  round: number,
  rows: readonly ClusterRow[],
  meter: BaselineMeter,
  samples: Samples,
): Promise<void> => {
  const withLarge = rows.some(({ valueBytes }) => valueBytes >= LARGE_BYTES);
  const { floors, found } = await meter.around(plan.baselineMs, withLarge, () =>
    persistently(plan.say, () => loadAll(plan, round, rows)),
  );
  for (const { row, load, note } of found)
    samples.add({ ...sampleOf(row, load), round, floors, ...(note === '' ? {} : { note }) });
};

interface Found {
  readonly row: ClusterRow;
  readonly load: LoadResult;
  readonly note: string;
}

const loadAll = async (plan: Plan, round: number, rows: readonly ClusterRow[]): Promise<Found[]> => {
  const cluster = await startWarm(plan, { cpuProfiles: plan.cpuProfiles }, rows[0]!);
  try {
    const found: Found[] = [];
    for (const row of rows) {
      plan.say(`${row.id} (round ${round + 1} of ${plan.rounds})`);
      found.push({ row, ...(await steadyLoad(plan, cluster, row)) });
    }
    return found;
  } finally {
    await cluster.stop();
  }
};

const steadyLoad = async (plan: Plan, cluster: Cluster, row: ClusterRow): Promise<Omit<Found, 'row'>> => {
  const options = { ...row, warmMs: SETTLE_MS, measureMs: plan.measureMs };
  await warmRow(warmingOf(plan, row), row.clients, async (measureMs) => {
    const { calls } = await cluster.load({ ...options, warmMs: 0, measureMs });
    return { rate: (1_000 * calls * row.batch) / measureMs };
  });
  const { value: load, note } = await undisturbed(plan.say, () =>
    cluster.steadily(() => cluster.load(options)),
  );
  return { load, note: withErrors(load, note) };
};

export const withErrors = ({ calls, errors, firstError }: LoadResult, note: string): string =>
  [note, calls === 0 ? 'no call ended in time' : '', errors === 0 ? '' : `${errors} errors: ${firstError}`]
    .filter((each) => each !== '')
    .join('; ');
