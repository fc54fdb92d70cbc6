/** `bench kv`, and etcd for comparison if requested. */

import { bareKvRows, runBareKv } from './bare-rows.ts';
import { measureEtcd } from './etcd.ts';
import { BaselineMeter } from '../harness/baselines.ts';
import { kvBlocks, runKvBlock } from './rows.ts';
import type { Plan } from '../harness/plan.ts';
import { hasRedisBenchmark, NO_REDIS_BENCHMARK } from './redis-benchmark.ts';
import type { Samples } from '../harness/samples.ts';

/** Returns remarks on what could not be measured, and why. Throws if kv was named and cannot be measured. */
export const runKv = async (plan: Plan, samples: Samples): Promise<string[]> => {
  const blocks = kvBlocks(plan);
  if (blocks.length === 0 && bareKvRows(plan).length === 0 && !plan.withEtcd) return [];
  if (!(await hasRedisBenchmark())) {
    if (plan.named) throw new Error(NO_REDIS_BENCHMARK);
    return [NO_REDIS_BENCHMARK];
  }
  const meter = new BaselineMeter(plan.folder);
  const remarks = new Set<string>();
  try {
    for (let round = 0; round < plan.rounds; round++) {
      for (const rows of blocks) await runKvBlock(plan, round, rows, meter, samples);
      await runBareKv(plan, round, meter, samples);
      if (plan.withEtcd) remarks.add(await measureEtcd(plan, round, meter, samples));
    }
    return [...remarks];
  } finally {
    await meter.close();
  }
};
