/** What all workloads share: they count what happens in a run, and report it. */

import type { Outsiders, World } from '@gaios/testkit-base/internal';
import type { SimulationReport } from '../sim/run.ts';

export interface WorkloadReport extends SimulationReport {
  /** How often each kind of thing happened: lines of the machines, errors by code and outcome, and so on. */
  readonly happened: Readonly<Record<string, number>>;
}

/** Adds something to the outsiders of a workload. */
export type Beside = (world: World, count: (what: string) => void, others: Outsiders) => Outsiders;

export const nothingBeside: Beside = (_world, _count, others) => others;

export class Tally {
  readonly happened: Record<string, number> = {};

  readonly count = (what: string): void => {
    this.happened[what] = (this.happened[what] ?? 0) + 1;
  };
}

/** For the report of a workload that has a cluster of its own: what only the others count. */
export const NOTHING_ELSE = {
  steps: 0,
  clients: { proposals: 0, acknowledged: 0, notExecuted: 0, unknown: 0, reads: 0, skipped: 0 },
  changes: { asked: 0, done: 0, failed: {} },
  configurations: 0,
  readmissions: 0,
  checkpoints: { made: 0, sent: 0, installed: 0, failed: 0, cleanings: 0 },
  leaseChanges: 0,
  leaderlessMs: 0,
  answers: { linearizable: 0, lease: 0, bounded: 0, session: 0, local: 0 },
  faults: {},
};
