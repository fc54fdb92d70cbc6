/**
 * The workload `trouble`: something is slow for a while, and the trouble must end with its cause (verify/README.md).
 * Everything follows from the seed, so the faults and operations of a scenario do not apply.
 */

import {
  drawScenario,
  type BaseRunOptions,
  type Scenario,
  type ScenarioOptions,
} from '@gaios/testkit-base/internal';
import type { WorkloadReport } from '../harness/run.ts';
import { burst } from './burst.ts';
import { costlyOperations } from './costly-operations.ts';
import { filling } from './filling.ts';
import { overload } from './overload.ts';
import { poorLinks } from './poor-links.ts';
import { TroubleRun } from './run.ts';
import { slowDisks } from './slow-disks.ts';

/** Each cause starts the cluster of its run, makes the trouble, and asks the run's checker. It draws what is not given. */
const causes = { burst, poorLinks, slowDisks, costlyOperations, filling, overload } satisfies Record<
  string,
  (run: TroubleRun, given?: never) => Promise<void>
>;

type Causes = typeof causes;

/** A cause, and what it need not draw. */
export type Trouble = {
  [Name in keyof Causes]: { readonly cause: Name; readonly given?: Parameters<Causes[Name]>[1] };
}[keyof Causes];

export const causeNames = Object.keys(causes) as (keyof Causes)[];

export const drawTroubleScenario = (options: ScenarioOptions): Scenario => ({
  ...drawScenario(options),
  faults: [],
  operations: [],
});

export const runTrouble = (
  { seed }: Pick<Scenario, 'seed'>,
  { print, only }: Pick<BaseRunOptions, 'print'> & { readonly only?: Trouble } = {},
): Promise<WorkloadReport> => {
  const run = new TroubleRun(seed, print);
  const drawn = run.random.pick(causeNames);
  const { cause, given } = only ?? { cause: drawn };
  return run.report(async () => {
    await causes[cause](run, given);
    run.tally.count(cause);
  });
};
