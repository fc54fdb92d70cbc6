/** The worker process of a search. It runs one seed after the other, as ordered by its parent. */

import type { SimulationReport } from '@gaios/verify/sim/run';
import { kindOf, scenarioOf, type Order } from './kinds.ts';
import { runChecked } from '../lists/workloads.ts';

/** The command line argument that makes `pnpm sim` a worker. */
export const SEARCH_WORKER = '--search-worker';

export interface WorkerAnswer {
  readonly report: SimulationReport;
  readonly cpuMs: number;
}

const answer = async (order: Order): Promise<WorkerAnswer> => {
  const before = process.cpuUsage();
  const report = await runChecked(kindOf(order).workload, scenarioOf(order));
  const { user, system } = process.cpuUsage(before);
  return { report, cpuMs: (user + system) / 1000 };
};

export const serveSearch = (): void => {
  // The parent is gone.
  process.on('disconnect', () => process.exit());
  process.on('message', (order: Order) => void answer(order).then((each) => process.send?.(each)));
};
