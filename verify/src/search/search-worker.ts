/** The worker process of a search. It runs one seed after the other, as ordered by its parent. */

import { drawScenario, type ScenarioOptions, runScenario, type SimulationReport } from '@gaios/testkit/sim';

/** The command line argument that makes `pnpm sim` a worker. */
export const SEARCH_WORKER = '--search-worker';

export type WorkerOrder = ScenarioOptions;

export interface WorkerAnswer {
  readonly report: SimulationReport;
}

export const serveSearch = (): void => {
  // The parent is gone.
  process.on('disconnect', () => process.exit());
  process.on('message', (order: WorkerOrder) => {
    void runScenario(drawScenario(order)).then((report) => process.send?.({ report } satisfies WorkerAnswer));
  });
};
