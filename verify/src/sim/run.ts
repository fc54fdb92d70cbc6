/**
 * The testkit's simulator, with the checkers of consensus. A run without a class gets key-value machines. All our own runs
 * begin here.
 */

import { EXTENSION, type InternalOptions, type Scenario } from '@gaios/testkit-base/internal';
import type { SimulationReport as PlainReport } from '@gaios/testkit-base/internal';
import * as testkit from '../link/typed-link.ts';
import { RunExtension, type ProtocolCounts } from './extension.ts';

export type SimulationReport = PlainReport & ProtocolCounts;

const extension: InternalOptions = {
  [EXTENSION]: (scenario, facts) => new RunExtension(scenario, facts),
};

export const simulate = <Class extends testkit.SimulatedClass>(
  options: testkit.SimulateOptions<Class>,
): Promise<SimulationReport> => testkit.simulate({ ...options, ...extension }) as Promise<SimulationReport>;

export const runScenario = <Class extends testkit.SimulatedClass>(
  scenario: Scenario,
  options?: testkit.RunOptions<Class>,
): Promise<SimulationReport> =>
  testkit.runScenario(scenario, { ...options, ...extension }) as Promise<SimulationReport>;

export const runWithOutsiders = <Class extends testkit.SimulatedClass>(
  ...[scenario, options, ...rest]: Parameters<typeof testkit.runWithOutsiders<Class>>
): Promise<SimulationReport> =>
  testkit.runWithOutsiders(scenario, { ...options, ...extension }, ...rest) as Promise<SimulationReport>;
