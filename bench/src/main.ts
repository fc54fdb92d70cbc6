/**
 * `pnpm bench`: measures and prints. Exits with 1 if a row is worse than another version or a bound is broken, and with
 * 2 if it could not measure. Everything that is measured runs from the build with plain node.
 */

import { writeFileSync } from 'node:fs';
import { runBank } from './bank/run.ts';
import { runCapacity } from './capacity/run.ts';
import { runCheckpoint } from './checkpoint/run.ts';
import { runClients } from './clients/run.ts';
import { compareCluster } from './cluster/compare.ts';
import { runCluster } from './cluster/run.ts';
import { runElections } from './failover/elections.ts';
import { runFailover } from './failover/gaps.ts';
import { runGrowth } from './growth/run.ts';
import { openBuilds, type Build } from './harness/builds.ts';
import { Comparisons, ratioLinesOf } from './harness/comparisons.ts';
import { parsePlan, usage, type Plan, type Suite } from './harness/plan.ts';
import { Samples } from './harness/samples.ts';
import { linesOf } from './harness/targets.ts';
import { withinLimit } from './harness/time-limit.ts';
import { exitCodeOf, type Verdict } from './harness/verdicts.ts';
import { runHttp } from './http/run.ts';
import { runJobs } from './jobs/run.ts';
import { compareKv } from './kv/compare.ts';
import { runKv } from './kv/run.ts';
import { runMachine } from './machine/run.ts';
import { runMaster } from './master/run.ts';
import { runMeter } from './meter/run.ts';
import { runOverload } from './overload/run.ts';
import { runParts } from './parts/run.ts';
import { needsNamespace, runInNamespace } from './peers/namespace.ts';
import { describeMachine, isMemory, type Machine } from './report/machine.ts';
import { baselineLines, machineText, toJson, toMarkdown, toText, type Report } from './report/report.ts';
import { compareShops, shopRows } from './shop/run.ts';
import { runStart } from './start/run.ts';
import { runThreads } from './threads/run.ts';
import { runWide } from './wide/run.ts';
import { runZones } from './zones/run.ts';

/** Grows during a step, so that a run that ends early has something to report. */
interface Found {
  readonly samples: Samples;
  readonly comparisons: Comparisons;
  readonly remarks: string[];
  readonly loopCostNs: Record<string, number>;
}

/** May resolve with remarks. */
type Run = (plan: Plan, builds: readonly Build[], found: Found) => Promise<string[] | void>;

const runs: Record<Suite, Run> = {
  shop: (plan, builds, { comparisons }) => compareShops(plan, shopRows(plan, 'shop'), builds, comparisons),
  zones: (plan, builds, { comparisons }) => runZones(plan, builds, comparisons),
  bank: (plan, builds, { comparisons }) => runBank(plan, builds, comparisons),
  cluster: async (plan, builds, { samples, comparisons, loopCostNs }) => {
    const remarks = await compareCluster(plan, builds, comparisons);
    Object.assign(loopCostNs, await runCluster(plan, samples));
    return remarks;
  },
  kv: (plan, builds, { samples, comparisons }) =>
    plan.isInTurns('kv') ? compareKv(plan, builds, comparisons) : runKv(plan, samples),
  machine: (plan, _, { samples, comparisons }) => runMachine(plan, samples, comparisons),
  clients: (plan, builds, { comparisons }) => runClients(plan, builds, comparisons),
  jobs: (plan, builds, { comparisons }) => runJobs(plan, builds, comparisons),
  http: (plan, builds, { comparisons }) => runHttp(plan, builds, comparisons),
  threads: (plan, _, { samples }) => runThreads(plan, samples),
  master: (plan, _, { samples }) => runMaster(plan, samples),
  checkpoint: (plan, _, { samples }) => runCheckpoint(plan, samples),
  start: (plan, _, { samples }) => runStart(plan, samples),
  parts: (plan, _, { samples }) => runParts(plan, samples),
};

const sumOf = (steps: readonly Found[]): Found => {
  const sum: Found = { samples: new Samples(), comparisons: new Comparisons(), remarks: [], loopCostNs: {} };
  for (const { samples, comparisons, remarks, loopCostNs } of steps) {
    for (const sample of samples.all) sum.samples.add(sample);
    sum.comparisons.all.push(...comparisons.all);
    for (const [row, why] of comparisons.failures) sum.comparisons.failures.set(row, why);
    sum.remarks.push(...remarks);
    Object.assign(sum.loopCostNs, loopCostNs);
  }
  return sum;
};

const remarksOn = (plan: Plan, machine: Machine): string[] => [
  ...plan.nodes.map(({ version }) => `Gaios also runs under Node ${version}.`),
  ...(isMemory(machine)
    ? [`${plan.folder} is memory: syncing costs nothing there (--dir names a disk)`]
    : []),
  ...(plan.quick ? ['A smoke run: targets are printed, not judged.'] : []),
];

const reportOf = (
  plan: Plan,
  machine: Machine,
  { samples, comparisons, remarks, loopCostNs }: Found,
): Report => {
  const judged = <L extends { readonly verdict: Verdict }>(lines: L[]): L[] =>
    plan.quick ? lines.map((line) => ({ ...line, verdict: '' })) : lines;
  return {
    machine,
    floors: baselineLines(samples),
    lines: judged(linesOf(samples)),
    ratios: judged(comparisons.all.flatMap(ratioLinesOf)),
    loopCostNs,
    remarks,
  };
};

/** Prints each step when it ends, and resolves with the exit code. */
const measure = async (plan: Plan): Promise<number> => {
  const machine = describeMachine(plan.folder);
  const remarks = remarksOn(plan, machine);
  process.stdout.write(`${[machineText(machine), ...remarks].join('\n')}\n`);
  const printed: Found[] = [{ ...sumOf([]), remarks }];
  let current: Found | undefined;
  const print = (found: Found): void => {
    printed.push(found);
    const report = reportOf(plan, machine, found);
    for (const [row, why] of found.comparisons.failures)
      plan.say(`${row} has failed, and has no figures. ${why}`);
    if (report.lines.length + report.ratios.length === 0) return;
    process.stdout.write(`\n${(plan.markdown ? toMarkdown(report) : toText(report)).trimEnd()}\n`);
    if (plan.json === undefined) return;
    const all = sumOf(printed);
    writeFileSync(plan.json, toJson(reportOf(plan, machine, all), all.samples, all.comparisons));
  };
  const runSteps = async (): Promise<void> => {
    if (plan.against !== undefined) plan.say(`preparing ${plan.against}`);
    const builds = await openBuilds(plan);
    for (const { suite, wants } of plan.steps) {
      current = sumOf([]);
      const said = await runs[suite]({ ...plan, wants }, builds, current);
      current.remarks.push(...(said ?? []));
      print(current);
    }
  };
  const problem = await withinLimit(runSteps(), plan.limitMs);
  if (current !== undefined && !printed.includes(current)) print(current);
  const all = sumOf(printed);
  const { lines, ratios } = reportOf(plan, machine, all);
  const { failures } = all.comparisons;
  if (problem !== undefined) plan.say(`The run is incomplete: ${problem}`);
  else if (lines.length + ratios.length + failures.size === 0)
    plan.say('no row is selected: --only takes a part of the name of a row, not a pattern');
  return exitCodeOf([...lines, ...ratios], problem === undefined && failures.size === 0);
};

const planOrUsage = (): Plan | undefined => {
  try {
    return parsePlan(
      process.argv.slice(2).filter((arg) => arg !== '--'),
      process.env,
    );
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${usage}\n`);
    return undefined;
  }
};

const main = async (): Promise<number> => {
  if (process.argv.includes('--help')) {
    process.stdout.write(`${usage}\n`);
    return 0;
  }
  if (process.argv[2] === 'wide') return runWide(process.argv.slice(3));
  if (process.argv[2] === 'meter') return runMeter(process.argv.slice(3));
  if (process.argv[2] === 'capacity') return runCapacity(process.argv.slice(3)).then(() => 0);
  if (process.argv[2] === 'overload') return runOverload(process.argv.slice(3));
  if (process.argv[2] === 'failover') return runFailover(process.argv.slice(3)).then(() => 0);
  if (process.argv[2] === 'growth') return runGrowth(process.argv.slice(3));
  if (process.argv[2] === 'elections') return runElections(process.argv.slice(3));
  const plan = planOrUsage();
  if (plan === undefined) return 2;
  return needsNamespace(plan) ? runInNamespace(plan) : measure(plan);
};

// Exit in an orderly way, because children are killed and folders are removed at the exit.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => process.exit(130));

try {
  process.exit(await main());
} catch (error) {
  process.stderr.write(`${(error as Error).stack ?? String(error)}\n`);
  process.exit(2);
}
