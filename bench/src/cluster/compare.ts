/** The rows of `bench cluster`, in turns with another version. */

import type { Checkout } from '../harness/checkout.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { compareInTurns, type Side } from '../harness/turns.ts';
import { Cluster, NODE_CHILD, type ClusterOptions } from './cluster.ts';
import { clusterBlocks, figuresOf, SETTLE_MS, warmUp, type ClusterRow } from './rows.ts';

const starter =
  (plan: Plan, options: ClusterOptions): Side<ClusterRow>['start'] =>
  async () => {
    const cluster = await Cluster.start(options);
    await warmUp(plan, cluster, options.groups);
    return {
      prepare: async (row) => {
        await cluster.load({ ...row, warmMs: 0, measureMs: plan.rowWarmMs });
        const turn = { ...row, warmMs: SETTLE_MS, measureMs: plan.turnMs };
        return async () => figuresOf(await cluster.load(turn), row.batch);
      },
      stop: () => cluster.stop(),
    };
  };

export const compareCluster = async (
  plan: Plan,
  other: Checkout,
  comparisons: Comparisons,
): Promise<void> => {
  const { folder: parentFolder, pin, cpuProfiles } = plan;
  for (const rows of clusterBlocks(plan)) {
    const { groups, leader } = rows[0]!;
    const options = { parentFolder, pin, groups, leader };
    const nodeChild = other.programOf(NODE_CHILD);
    const sides = [
      { name: 'this checkout', start: starter(plan, { ...options, cpuProfiles }) },
      { name: other.name, isVersion: true, start: starter(plan, { ...options, nodeChild }) },
    ];
    await compareInTurns(plan, rows, sides, comparisons);
  }
};
