/** `bench jobs`: jobs from `add` to a worker, in turns with BullMQ. */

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

/** Returns remarks. */
export const runJobs = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<string[]> => {
  const rows = all.filter(({ id }) => plan.wants(id));
  if (rows.length === 0) return [];
  const { bullmq, redis } = plan.peers;
  const hasPeer = bullmq !== undefined && redis !== undefined;
  const remarks = hasPeer
    ? [
        `BullMQ ${packageVersion(bullmq, 'bullmq')}: one Redis ${programVersion(redis)} with appendfsync always.`,
      ]
    : leftOut(plan, 'BullMQ', ['bullmq', 'redis']);
  for (const row of rows) {
    const callers = callersOf(row);
    const sides = ownSides<Row>(builds, (build) => serverWithCallers(plan, build, callers));
    if (hasPeer) sides.push(bullmqSide(plan, bullmq, redis, callers));
    await compareInTurns(plan, [row], sides, comparisons);
  }
  return remarks;
};
