/**
 * Rows of `bench kv`: redis-benchmark against one node of the key-value example, with one group or with the 16 of
 * `npm start`. redis-benchmark takes a number of requests and not a time, so a short run finds out how many are needed.
 */

import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import { placementsOf } from '../cluster/placement.ts';
import { persistently, undisturbed } from '../harness/disturbance.ts';
import type { BaselineMeter } from '../harness/baselines.ts';
import type { Plan } from '../harness/plan.ts';
import { redisBenchmark, type RedisOptions, type RedisRun } from './redis-benchmark.ts';
import type { Sample, Samples } from '../harness/samples.ts';
import type { Usage } from '../harness/usage.ts';
import { warmRow } from '../cluster/warm-up.ts';

export interface KvLoad extends Pick<RedisOptions, 'command' | 'connections' | 'pipeline'> {
  readonly id: string;
}

export interface KvRow extends KvLoad, Pick<ClusterOptions, 'groups' | 'leader'> {}

/** The server that is measured. */
export interface Served {
  readonly port: number;
  usage(): Usage;
  /** See `Cluster`. */
  steadily<T>(work: () => Promise<T>): Promise<{ value: T; disturbances: readonly string[] }>;
}

export const KV_NODE_CHILD = new URL('node-child.js', import.meta.url);
const GROUPS = [1, 16];
/** Requests of the short run, for each request in flight. */
const lookPerPlace = ({ quick }: Plan): number => (quick ? 1 : 20);
/** The clients that warm up a fresh cluster, and for how many times the usual warm-up. */
const WARM = { connections: 100, pipeline: 16 };
const WARM_TIMES = 10;
/** Code that runs once for each batch is compiled only after thousands of batches, which one connection is first to make. */
const SINGLE_WARM_TIMES = 4;
/** About how many runs a warm-up consists of. */
const WARM_RUNS = 4;
/** The limit of one run, because the rate of a short run may be misleading. */
const REQUESTS_MAX = 5_000_000;

const shapes = [
  { name: 'c1', connections: 1, pipeline: 1 },
  { name: 'c100', connections: 100, pipeline: 1 },
  { name: 'c100-P16', connections: 100, pipeline: 16 },
  { name: 'c1000', connections: 1000, pipeline: 1 },
] as const;

const rowsOf = (groups: number, leader: number, suffix: string): KvRow[] =>
  shapes.flatMap(({ name, connections, pipeline }) =>
    (['set', 'get'] as const).map((command) => {
      const id = `kv/g${groups}/${command}/${name}${suffix}`;
      return { id, command, connections, pipeline, groups, leader };
    }),
  );

export const kvBlocks = (plan: Plan): KvRow[][] =>
  GROUPS.flatMap((groups) => placementsOf(groups).map(({ leader, suffix }) => rowsOf(groups, leader, suffix)))
    .map((rows) => rows.filter(({ id }) => plan.wants(id)))
    .filter((rows) => rows.length > 0);

export const runKvBlock = async (
  plan: Plan,
  round: number,
  rows: readonly KvRow[],
  meter: BaselineMeter,
  samples: Samples,
): Promise<void> => {
  const { floors, found } = await meter.around(plan.baselineMs, false, () =>
    persistently(plan.say, () => measureAll(plan, round, rows)),
  );
  for (const sample of found) samples.add({ ...sample, round, floors });
};

type Measured = Omit<Sample, 'round' | 'floors'>;

const measureAll = async (plan: Plan, round: number, rows: readonly KvRow[]): Promise<Measured[]> => {
  const { folder: parentFolder, cpuProfiles, pin } = plan;
  const { groups, leader } = rows[0]!;
  const cluster = await Cluster.start({
    parentFolder,
    cpuProfiles,
    pin,
    groups,
    leader,
    nodeChild: KV_NODE_CHILD,
  });
  try {
    await warmUpAll(plan, cluster, rows);
    const found: Measured[] = [];
    for (const row of rows) {
      plan.say(`${row.id} (round ${round + 1} of ${plan.rounds})`);
      found.push(await steadyRun(plan, cluster, row));
    }
    return found;
  } finally {
    await cluster.stop();
  }
};

/** The number of requests that take this long at a given rate. */
const inTime = (rate: number, ms: number, atLeast: number): number =>
  Math.min(REQUESTS_MAX, Math.max(atLeast, Math.round((rate * ms) / 1000)));

/**
 * Puts the load on the server for about `ms`, and returns its last rate. It takes several runs, because the rate rises
 * severalfold while V8 compiles.
 */
const loadFor = async (plan: Plan, options: Omit<RedisOptions, 'requests'>, ms: number): Promise<number> => {
  const places = options.connections * options.pipeline;
  const endMs = performance.now() + ms;
  let { rate } = await redisBenchmark({ ...options, requests: places * lookPerPlace(plan) });
  do ({ rate } = await redisBenchmark({ ...options, requests: inTime(rate, ms / WARM_RUNS, places) }));
  while (performance.now() < endMs);
  return rate;
};

/** Warms up until most code is compiled, as in cluster/rows.ts. */
export const warmUp = async (
  plan: Plan,
  server: Pick<Served, 'port'>,
  command: KvRow['command'],
): Promise<void> => {
  await loadFor(plan, { ...WARM, command, port: server.port }, WARM_TIMES * plan.warmMs);
};

/** Always begins with SET. Otherwise a GET would find no values, which is cheaper. */
export const warmUpAll = async (
  plan: Plan,
  server: Pick<Served, 'port'>,
  rows: readonly KvRow[],
): Promise<void> => {
  await warmUp(plan, server, 'set');
  if (rows.some(({ command }) => command === 'get')) await warmUp(plan, server, 'get');
};

/** Warms up with the row's own load. Returns a function that measures it for about `measureMs`. */
export const timedRuns = async (
  plan: Plan,
  server: Pick<Served, 'port' | 'usage'>,
  row: KvLoad,
  measureMs: number,
): Promise<() => Promise<Measured>> => {
  const { pipeline, connections } = row;
  const warmMs = plan.rowWarmMs * (connections === 1 ? SINGLE_WARM_TIMES : 1);
  const load = async (ms: number): Promise<{ rate: number }> => ({
    rate: await loadFor(plan, { ...row, port: server.port }, ms),
  });
  const rates = await warmRow(plan, connections, load, warmMs);
  const requests = inTime(rates.at(-1)!, measureMs, connections * pipeline);
  return () => costed(server, row, requests);
};

export const steadyRun = async (plan: Plan, server: Served, row: KvLoad): Promise<Measured> => {
  const run = await timedRuns(plan, server, row, plan.measureMs);
  const { value, note } = await undisturbed(plan.say, () => server.steadily(run));
  return note === '' ? value : { ...value, note };
};

/** Includes the CPU time of the client, which is known when its process has ended. */
const costed = async (
  server: Pick<Served, 'port' | 'usage'>,
  row: KvLoad,
  requests: number,
): Promise<Measured> => {
  const before = server.usage();
  const run: RedisRun = await redisBenchmark({ ...row, port: server.port, requests });
  const after = server.usage();
  return {
    row: row.id,
    ...run,
    cpuMsPerOp: (after.cpuMs - before.cpuMs) / requests,
    writtenPerOp: (after.writtenBytes - before.writtenBytes) / requests,
  };
};
