/** `bench kv`, beside the baselines of the machine. */

import { floorRows, runFloorRows } from './floor-rows.ts';
import { BaselineMeter } from '../harness/baselines.ts';
import { kvBlocks, runKvBlock } from './rows.ts';
import type { Plan } from '../harness/plan.ts';
import { hasRedisBenchmark, NO_REDIS_BENCHMARK } from './redis-benchmark.ts';
import type { Samples } from '../harness/samples.ts';

/** Returns remarks on what could not be measured, and why. Throws if kv was named and cannot be measured. */
export const runKv = async (plan: Plan, samples: Samples): Promise<string[]> => {
  const blocks = kvBlocks(plan);
  if (blocks.length === 0 && floorRows(plan).length === 0) return [];
  if (!(await hasRedisBenchmark())) {
    if (plan.named) throw new Error(NO_REDIS_BENCHMARK);
    return [NO_REDIS_BENCHMARK];
  }
  const meter = new BaselineMeter(plan.folder);
  try {
    for (let round = 0; round < plan.rounds; round++) {
      for (const rows of blocks) await runKvBlock(plan, round, rows, meter, samples);
      await runFloorRows(plan, round, meter, samples);
    }
    return [];
  } finally {
    await meter.close();
  }
};
