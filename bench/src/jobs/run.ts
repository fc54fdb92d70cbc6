/** `bench jobs`: jobs from `add` to a worker, in turns with BullMQ. The plain writes of the recipes, in turns with Redis. */

import { serverWithCallers, withCallers, type Callers } from '../clients/callers.ts';
import type { Build } from '../harness/builds.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { leftOut, packageVersion, programVersion } from '../harness/programs.ts';
import { compareInTurns, ownSides, type Side } from '../harness/turns.ts';
import { startRedis } from '../peers/redis.ts';

const PRODUCERS = 10;
const all = [4, 50].map((workers) => ({ id: `jobs/w${workers}`, workers, clients: PRODUCERS }));
type Row = (typeof all)[number];

const allWrites = [
  { id: 'jobs/set/c1000', work: 'set', clients: 1_000 },
  { id: 'jobs/add/c1000', work: 'add', clients: 1_000 },
  // Each call writes 100 keys, so as many keys are in flight as in the first row.
  { id: 'jobs/set100/c10', work: 'setMany', clients: 10 },
];
type Write = (typeof allWrites)[number];
const WRITERS: Callers = { program: new URL('writes-child.js', import.meta.url), start: {} };

const callersOf = (row: Row): Callers => ({
  program: new URL('caller-child.js', import.meta.url),
  start: { workers: row.workers },
});

const bullmqSide = (plan: Plan, packages: string, redis: string, callers: Callers): Side<Row> => ({
  name: 'BullMQ',
  isPeer: true,
  start: async () => {
    const { servers, port } = await startRedis(redis, plan.folder);
    const start = { ...callers.start, system: 'BullMQ', port, packages };
    return withCallers(plan, servers, { ...callers, start });
  },
});

const redisSide = (plan: Plan, packages: string, redis: string): Side<Write> => ({
  name: 'Redis',
  isPeer: true,
  start: async () => {
    const { servers, port } = await startRedis(redis, plan.folder, 2);
    return withCallers(plan, servers, { ...WRITERS, start: { system: 'Redis', port, packages } });
  },
});

/** Returns remarks. */
export const runJobs = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<string[]> => {
  const rows = all.filter(({ id }) => plan.wants(id));
  const writes = allWrites.filter(({ id }) => plan.wants(id));
  if (rows.length + writes.length === 0) return [];
  const { bullmq, redis } = plan.peers;
  const hasPeer = bullmq !== undefined && redis !== undefined;
  for (const row of rows) {
    const callers = callersOf(row);
    const sides = ownSides<Row>(builds, (build) => serverWithCallers(plan, build, callers));
    if (hasPeer) sides.push(bullmqSide(plan, bullmq, redis, callers));
    await compareInTurns(plan, [row], sides, comparisons);
  }
  const writers = ownSides<Write>(builds, (build) => serverWithCallers(plan, build, WRITERS));
  if (hasPeer) writers.push(redisSide(plan, bullmq, redis));
  await compareInTurns(plan, writes, writers, comparisons);
  if (!hasPeer) return leftOut(plan, 'BullMQ', ['bullmq', 'redis']);
  const server = `Redis ${programVersion(redis)} with appendfsync always`;
  return [
    ...(rows.length > 0 ? [`BullMQ ${packageVersion(bullmq, 'bullmq')}: one ${server}.`] : []),
    ...(writes.length > 0 ? [`${server}: two replicas, for which the primary does not wait.`] : []),
  ];
};
