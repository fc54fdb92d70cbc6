/**
 * The testkit's simulator, with the checkers of consensus. A run without a class gets key-value machines. All our own runs
 * begin here.
 */

import * as internal from '@gaios/testkit/internal';
import * as sim from '@gaios/testkit/sim';
import { RunExtension, type ProtocolCounts } from './extension.ts';

export type SimulationReport = sim.SimulationReport & ProtocolCounts;

const extension: internal.InternalOptions = {
  [internal.EXTENSION]: (scenario, facts) => new RunExtension(scenario, facts),
};

export const simulate = <Class extends internal.SimulatedClass>(
  options: sim.SimulateOptions<Class>,
): Promise<SimulationReport> => sim.simulate({ ...options, ...extension }) as Promise<SimulationReport>;

export const runScenario = <Class extends internal.SimulatedClass>(
  scenario: sim.Scenario,
  options?: sim.RunOptions<Class>,
): Promise<SimulationReport> =>
  sim.runScenario(scenario, { ...options, ...extension }) as Promise<SimulationReport>;

export const runWithOutsiders = <Class extends internal.SimulatedClass>(
  ...[scenario, options, ...rest]: Parameters<typeof internal.runWithOutsiders<Class>>
): Promise<SimulationReport> =>
  internal.runWithOutsiders(scenario, { ...options, ...extension }, ...rest) as Promise<SimulationReport>;
