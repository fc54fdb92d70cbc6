/** The `pnpm sim` command: replays one run, or searches for a run that fails. */

import { readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseScenario, printScenario, shrink, type Scenario } from '@gaios/testkit/sim';
import { makeTemporaryFolder } from '@gaios/verify/search/temporary-folder';
import type { SimulationReport } from '@gaios/verify/sim/run';
import { parseArguments, usage, type Arguments } from './arguments.ts';
import { kindOf, scenarioOf } from './kinds.ts';
import { Search } from './search.ts';
import { SEARCH_WORKER, serveSearch } from './search-worker.ts';
import { Totals } from './totals.ts';
import { runChecked, type WorkloadName } from '../lists/workloads.ts';

/** Each attempt of a long run may take a minute. */
const LONG_ATTEMPTS_MAX = 20;

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const describe = (report: SimulationReport): string => {
  const { seed, failure, traceHash, clients, executed } = report;
  const { acknowledged, notExecuted, unknown, skipped } = clients;
  const calls = `${clients.proposals} proposals (${acknowledged} acknowledged, ${notExecuted} not executed, ${unknown} unknown)`;
  const end = failure === undefined ? 'ok' : `FAILED at ${failure.atMs.toFixed(3)} ms\n${failure.message}`;
  return `seed ${seed}: trace ${traceHash}, ${calls}, ${clients.reads} reads, ${skipped} skipped, ${executed} executed\n${end}`;
};

const describeDraw = (workload: WorkloadName, scenario: Scenario): string => {
  const { voters, groups, simulatedMs, checkpoints, moves, majority } = scenario;
  const extras = [checkpoints && 'checkpoints', moves && 'moves', majority && 'a bare majority'].filter(
    Boolean,
  );
  return [
    `the workload ${workload}`,
    `${voters} voters`,
    `${groups} groups`,
    `${simulatedMs} ms`,
    ...extras,
  ].join(', ');
};

const shrinkAndPrint = async (scenario: Scenario, workload: WorkloadName): Promise<void> => {
  say('shrinking ...');
  const attempt = async (each: Scenario): Promise<string | undefined> =>
    (await runChecked(workload, each)).failure?.check;
  const small = await shrink(
    scenario,
    attempt,
    workload === 'hours' ? { attemptsMax: LONG_ATTEMPTS_MAX } : {},
  );
  say(
    workload === 'kv'
      ? `a smaller run that fails the same check; check it in under verify/scenarios/sim, replay it with pnpm sim --scenario:`
      : `a smaller run that fails the same check; replay it with pnpm sim --workload ${workload} --scenario:`,
  );
  say(printScenario(small));
};

const replay = async (scenario: Scenario, args: Arguments): Promise<boolean> => {
  const startMs = Date.now();
  const { workload } = kindOf({ workload: args.workload, seed: scenario.seed });
  if (args.workload === 'any') say(`the seed draws ${describeDraw(workload, scenario)}`);
  const report = await runChecked(workload, scenario, args.quiet ? {} : { print: say });
  const totals = new Totals();
  totals.add(report);
  say(describe(report));
  if (report.failure !== undefined && args.shrink) await shrinkAndPrint(scenario, workload);
  say(totals.speed(Date.now() - startMs));
  say(totals.summary());
  return report.failure === undefined;
};

const searchAll = async (args: Arguments): Promise<boolean> => {
  const { from, workload, fixed } = args;
  const startMs = Date.now();
  say(`seeds from ${from}`);
  const search = new Search({
    first: { ...fixed, workload, seed: from },
    jobs: args.jobs ?? availableParallelism(),
    runs: args.runs ?? Infinity,
    minutes: args.minutes ?? Infinity,
    once: args.once,
    failed: (order, message) => {
      const { seed } = order;
      say(
        `seed ${seed} (${kindOf(order).name}) FAILED: ${message}\nreplay: pnpm sim --seed ${seed}${args.fixedText}`,
      );
    },
  });
  // Exit on a signal, so that the temporary folder is removed. This is done only while workers simulate: a run that
  // hung in this process would keep the handler from running.
  const interrupted = (): never => process.exit(130);
  process.on('SIGINT', interrupted).on('SIGTERM', interrupted);
  await search.run();
  process.off('SIGINT', interrupted).off('SIGTERM', interrupted);
  const { totals, coverage } = search;
  const speed = totals.speed(Date.now() - startMs);
  const [seed] = totals.failed;
  // Shrinking a slow kind can take longer than the search. A search of all kinds leaves it to the replay.
  if (seed !== undefined && args.shrink && workload !== 'any')
    await shrinkAndPrint(scenarioOf({ ...fixed, workload, seed }), workload);
  say(speed);
  say(totals.summary());
  say(coverage.table());
  return seed === undefined;
};

const main = async (argv: readonly string[]): Promise<void> => {
  if (argv[0] === SEARCH_WORKER) return serveSearch();
  let args: Arguments;
  try {
    args = parseArguments(argv);
  } catch (error) {
    say(`${(error as Error).message}\n\n${usage}`);
    process.exitCode = 2;
    return;
  }
  const { seed, scenario, fixed, workload } = args;
  // Workers inherit `TMPDIR`, so they use this folder, too.
  const folder = (process.env['TMPDIR'] = makeTemporaryFolder());
  process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  const ok =
    scenario !== undefined
      ? await replay(parseScenario(readFileSync(scenario, 'utf8')), args)
      : seed !== undefined
        ? await replay(scenarioOf({ ...fixed, workload, seed }), args)
        : await searchAll(args);
  process.exitCode = ok ? 0 : 1;
};

await main(process.argv.slice(2));
