/** The rows of `bench kv`, in turns with another version, with RedisRaft, or with both. */

import { Cluster } from '../cluster/cluster.ts';
import type { Checkout } from '../harness/checkout.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { hasRedisBenchmark, NO_REDIS_BENCHMARK } from './redis-benchmark.ts';
import { compareInTurns, type Side } from '../harness/turns.ts';
import { RedisRaft } from '../peers/redisraft.ts';
import { KV_NODE_CHILD, kvBlocks, timedRuns, warmUpAll, type KvRow, type Served } from './rows.ts';

type Server = Pick<Served, 'port' | 'usage'> & { stop(): Promise<void> };

const sideOf = (
  plan: Plan,
  rows: readonly KvRow[],
  name: string,
  start: () => Promise<Server>,
): Side<KvRow> => ({
  name,
  start: async () => {
    const server = await start();
    await warmUpAll(plan, server, rows);
    return { prepare: (row) => timedRuns(plan, server, row, plan.turnMs), stop: () => server.stop() };
  },
});

/** Returns remarks. Throws if kv was named and cannot be measured. */
export const compareKv = async (
  plan: Plan,
  other: Checkout | undefined,
  comparisons: Comparisons,
): Promise<string[]> => {
  const { folder: parentFolder, pin, cpuProfiles, redisraft } = plan;
  const blocks = kvBlocks(plan);
  if (blocks.length === 0) return [];
  if (!(await hasRedisBenchmark())) {
    if (plan.named) throw new Error(NO_REDIS_BENCHMARK);
    return [NO_REDIS_BENCHMARK];
  }
  for (const rows of blocks) {
    const { groups, leader } = rows[0]!;
    const options = { parentFolder, pin, groups, leader, nodeChild: KV_NODE_CHILD };
    const sides = [sideOf(plan, rows, 'this checkout', () => Cluster.start({ ...options, cpuProfiles }))];
    if (other !== undefined) {
      const nodeChild = other.programOf(KV_NODE_CHILD);
      const side = sideOf(plan, rows, other.name, () => Cluster.start({ ...options, nodeChild }));
      sides.push({ ...side, isVersion: true });
    }
    if (redisraft !== undefined)
      sides.push(sideOf(plan, rows, 'RedisRaft', () => RedisRaft.start(redisraft, parentFolder)));
    await compareInTurns(plan, rows, sides, comparisons);
  }
  return redisraft === undefined
    ? []
    : ['RedisRaft: three members with their defaults (fsync, quorum reads), asked at the leader'];
};
