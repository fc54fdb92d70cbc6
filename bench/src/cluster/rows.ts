/**
 * Rows of `bench cluster`: clients in the process of a node, in closed loops. Each configuration (the number of groups,
 * and which node leads) has a fresh cluster in each round. The baselines are measured before and after.
 */

import { Cluster } from './cluster.ts';
import { placementsOf } from './placement.ts';
import { persistently, undisturbed } from '../harness/disturbance.ts';
import { LARGE_BYTES, type BaselineMeter } from '../harness/baselines.ts';
import type { Figures } from '../harness/comparisons.ts';
import type { LoadResult } from '../harness/load.ts';
import type { Plan } from '../harness/plan.ts';
import type { Sample, Samples } from '../harness/samples.ts';
import { warmRow } from './warm-up.ts';

export interface ClusterRow {
  readonly id: string;
  readonly groups: number;
  readonly clients: number;
  readonly valueBytes: number;
  readonly batch: number;
  /** See `ClusterOptions`. */
  readonly leader: number;
}

export const SMALL_BYTES = 100;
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
export const WARM_CLIENTS = 100;
export const WARM_TIMES = 10;

const rowsOf = (groups: number, leader: number, suffix: string): ClusterRow[] => {
  const row = (clients: number, kind: string, valueBytes: number, batch: number): ClusterRow => ({
    id: `cluster/g${groups}/c${clients}${kind}${suffix}`,
    groups,
    clients,
    valueBytes,
    batch,
    leader,
  });
  const small = [1, 10, 100, 1000].map((clients) => row(clients, '', SMALL_BYTES, 1));
  if (groups > 1) return small;
  return [...small, row(100, '/100KB', LARGE_BYTES, 1), row(100, '/batch2KB', BATCH_VALUE_BYTES, BATCH)];
};

/** The configurations, each with its rows. */
export const clusterBlocks = (plan: Plan): ClusterRow[][] =>
  plan.groups
    .flatMap((groups) => placementsOf(groups).map(({ leader, suffix }) => rowsOf(groups, leader, suffix)))
    .map((rows) => rows.filter(({ id }) => plan.wants(id)))
    .filter((rows) => rows.length > 0);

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
  const withLarge = rows.some(({ valueBytes }) => valueBytes === LARGE_BYTES);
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

export const warmUp = async (plan: Plan, cluster: Cluster, groups: number): Promise<void> => {
  const load = { clients: WARM_CLIENTS, groups, valueBytes: SMALL_BYTES, batch: 1 };
  await cluster.load({ ...load, warmMs: 0, measureMs: WARM_TIMES * plan.warmMs });
};

const loadAll = async (plan: Plan, round: number, rows: readonly ClusterRow[]): Promise<Found[]> => {
  const { groups, leader } = rows[0]!;
  const { folder: parentFolder, cpuProfiles, pin } = plan;
  const cluster = await Cluster.start({ parentFolder, cpuProfiles, pin, groups, leader });
  try {
    await warmUp(plan, cluster, groups);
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

const steadyLoad = async (
  plan: Plan,
  cluster: Cluster,
  { groups, clients, valueBytes, batch }: ClusterRow,
): Promise<Omit<Found, 'row'>> => {
  const options = { groups, clients, valueBytes, batch, warmMs: SETTLE_MS, measureMs: plan.measureMs };
  await warmRow(plan, clients, async (measureMs) => {
    const { calls } = await cluster.load({ ...options, warmMs: 0, measureMs });
    return { rate: (1_000 * calls * batch) / measureMs };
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
