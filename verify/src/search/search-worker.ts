/** The worker process of a search. It runs one seed after the other, as ordered by its parent. */

import type { ScenarioOptions, SimulationReport } from '@gaios/testkit/sim';
import { workloads, type WorkloadName } from './workloads.ts';

/** The command line argument that makes `pnpm sim` a worker. */
export const SEARCH_WORKER = '--search-worker';

export type WorkerOrder = ScenarioOptions & { readonly workload: WorkloadName };

export interface WorkerAnswer {
  readonly report: SimulationReport;
}

export const serveSearch = (): void => {
  // The parent is gone.
  process.on('disconnect', () => process.exit());
  process.on('message', (order: WorkerOrder) => {
    const { draw, run } = workloads[order.workload];
    void run(draw(order)).then((report) => process.send?.({ report } satisfies WorkerAnswer));
  });
};
