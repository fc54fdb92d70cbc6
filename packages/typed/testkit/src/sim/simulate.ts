/** Adds typed machines to the simulator of `@gaios/testkit-base`. */

import {
  checkOptionNames,
  planRun,
  Simulation,
  withDeterminismTraps,
  type MakeTypedPart,
  type Scenario,
  type SimulationParts,
  type SimulationReport,
} from '@gaios/testkit-base/internal';
import { buildRelease } from '../build/build-release.ts';
import { errorOf } from './failure.ts';
import type { SimulatedClass } from './machine-options.ts';
import { groupsOf } from './objects.ts';
import {
  ALL_OPTIONS,
  checkMachineOptions,
  isModule,
  type RunOptions,
  type SimulateOptions,
} from './options.ts';
import { Releases } from './releases.ts';
import { TypedRun } from './typed-run.ts';

/**
 * Runs your state machines and clients in a simulated cluster, with faults that are drawn from `seed`. Then it heals all
 * faults, and waits until the cluster has settled.
 *
 * ```ts
 * await simulate<typeof Counter>({
 *   seed: 7,
 *   machines: new URL('./machines.ts', import.meta.url),
 *   clients: [({ machine, random }) => machine(Counter).add(random.below(10))],
 *   invariant: (state) => state.total >= 0,
 * });
 * ```
 *
 * With `machines`, it rejects if a check fails. Otherwise it resolves, so look at the report's `failure`.
 */
export const simulate = async <Class extends SimulatedClass>(
  options: SimulateOptions<Class>,
): Promise<SimulationReport> => {
  checkOptionNames(options, ALL_OPTIONS);
  const series = await seriesOf(options);
  const machines = series
    ? new Releases({ series }).classes
    : (options.machines as readonly Class[] | undefined);
  const groups = machines === undefined ? undefined : groupsOf(machines);
  const { scenario, options: completed, atLeast } = planRun(options, groups);
  const report = await runSeries(scenario, { ...completed, atLeast }, series);
  if (groups === undefined || report.failure === undefined) return report;
  const { print: _, ...quiet } = completed;
  const attempt = async (each: Scenario): Promise<string | undefined> =>
    each.groups < groups ? undefined : (await runSeries(each, quiet, series)).failure?.check;
  throw await errorOf(scenario, report.failure, options.shrink === false ? undefined : attempt);
};

/** Repeats one run exactly. When `simulate` fails, its message has a call of this function for you to copy. */
export const runScenario = <Class extends SimulatedClass>(
  scenario: Scenario,
  options: RunOptions<Class>,
): Promise<SimulationReport> => {
  checkOptionNames(options, ALL_OPTIONS);
  return isModule(options.machines)
    ? seriesOf(options).then((series) => runSeries(scenario, options, series))
    : runSeries(scenario, options, undefined);
};

/** `outsidersOf` is called before any node starts, and gives the nodes their `clientPort`. `releases` take the place of `machines`. */
export const runWithOutsiders = <Class extends SimulatedClass>(
  scenario: Scenario,
  options: RunOptions<Class>,
  outsidersOf: NonNullable<SimulationParts['outsidersOf']>,
  releases?: Releases,
): Promise<SimulationReport> => {
  const all = { ...options, ...(releases && { machines: releases.last.bytes }) };
  return withDeterminismTraps(() =>
    new Simulation(scenario, all, { typedOf: typedPartOf(all, releases), outsidersOf }).run(),
  );
};

/** The packed releases, oldest first. Undefined unless `machines` is a module. */
const seriesOf = async ({
  machines,
  from,
}: Pick<RunOptions, 'machines' | 'from'>): Promise<Uint8Array[] | undefined> => {
  if (!isModule(machines)) return undefined;
  const modules = from === undefined ? [machines] : [from, machines];
  return Promise.all(modules.map(async (each) => (ArrayBuffer.isView(each) ? each : buildRelease(each))));
};

const runSeries = <Class extends SimulatedClass>(
  scenario: Scenario,
  options: RunOptions<Class>,
  series: readonly Uint8Array[] | undefined,
): Promise<SimulationReport> => {
  const typedOf = typedPartOf(options, series && new Releases({ series }));
  const simulation = new Simulation(scenario, options, { typedOf });
  return typedOf === undefined ? simulation.run() : withDeterminismTraps(() => simulation.run());
};

/** Returns undefined if the options name no typed machines. @throws GaiosError INVALID_ARGUMENT */
const typedPartOf = <Class extends SimulatedClass>(
  given: RunOptions<Class>,
  releases: Releases | undefined,
): MakeTypedPart | undefined => {
  // A check gets only the states of the classes that came with it.
  const options = given as unknown as RunOptions;
  checkMachineOptions(options);
  return options.machines === undefined
    ? undefined
    : (parts) => new TypedRun({ ...parts, options, releases });
};
