/** `pnpm sim`: what a seed and the flags mean, how time is shared, and what the table says. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { drawScenario, faultKinds } from '@gaios/testkit/sim';
import { runScenario } from '../src/sim/run.ts';
import { parseArguments } from '../runners/src/search/arguments.ts';
import { Coverage } from '../runners/src/search/coverage.ts';
import { ANY_SEED_MIN, kindOf, kinds, scenarioOf } from '../runners/src/search/kinds.ts';
import { Search } from '../runners/src/search/search.ts';
import { FairSeeds } from '../runners/src/search/seeds.ts';
import { workloads } from '../runners/src/lists/workloads.ts';
import { bugNames, bugOf } from '../runners/src/lists/bugs.ts';
import { probes } from '../runners/src/lists/probes.ts';

const parse = (line: string) => parseArguments(line.split(' '));
const ordersOf = (count: number) =>
  Array.from({ length: count }, (_, index) => ({ workload: 'any' as const, seed: ANY_SEED_MIN + index }));

test('a search without flags draws everything, and its seeds alone replay its runs', () => {
  const { workload, from, fixedText } = parse('--minutes 5 --jobs 1');
  expect({ workload, fixedText }).toEqual({ workload: 'any', fixedText: '' });
  expect(parse(`--seed ${from}`)).toMatchObject({ workload: 'any', fixed: {} });
});

test.each([
  ['--seed 179853000000', {}],
  ['--seed 179853000000 --mix membership', { mix: 'membership' }],
  ['--seed 179853000000 --ms 4000 --moves', { simulatedMs: 4_000, moves: true }],
] as const)('%s draws no more than the flags leave open', (line, options) => {
  const { workload, fixed, seed = 0 } = parse(line);
  expect(workload).toBe('kv');
  expect(scenarioOf({ ...fixed, workload, seed })).toEqual(drawScenario({ ...options, seed }));
});

test('a search with flags takes seeds that replay with the same flags', () => {
  const { workload, from, fixedText } = parse('--minutes 5 --mix membership');
  expect([workload, parse(`--seed ${from}${fixedText}`).workload]).toEqual(['kv', 'kv']);
});

test('seeds draw every workload, with and without moves, checkpoints and a bare majority', () => {
  const drawn = new Set(ordersOf(2_000).map((order) => kindOf(order).workload));
  expect([...drawn].toSorted()).toEqual(Object.keys(workloads).toSorted());
  const variants = ordersOf(200)
    .map(scenarioOf)
    .map(({ moves, checkpoints, majority }) => [moves, checkpoints, majority].map(Boolean).join());
  expect(new Set(variants).size).toBe(8);
});

test('flags override what a seed draws', () => {
  // The workloads of the bank may add the time of an outage, and slots need several groups.
  for (const order of ordersOf(20).filter(
    (each) => !/messages$|^archive$|slots$/.test(kindOf(each).workload),
  ))
    expect(scenarioOf({ ...order, majority: true, groups: 1, simulatedMs: 700 })).toMatchObject({
      majority: true,
      groups: 1,
      simulatedMs: 700,
    });
});

test('long runs get a quarter of the time, the other kinds equal shares, and no seed runs twice', () => {
  const seeds = new FairSeeds(ANY_SEED_MIN);
  const spent = kinds.map(() => 0);
  const taken = [seeds.take()];
  for (let index = 0; index < 1_000; index++) {
    // Two are running at a time.
    taken.push(seeds.take());
    const seed = taken[index];
    const kind = kinds.indexOf(kindOf({ workload: 'any', seed }));
    const cpuMs = kinds[kind].name === 'hours' ? 50 : kind % 2 === 0 ? 1 : 10;
    spent[kind] += cpuMs;
    seeds.ran(seed, cpuMs);
  }
  const all = spent.reduce((sum, each) => sum + each);
  const [long] = spent.splice(
    kinds.findIndex(({ name }) => name === 'hours'),
    1,
  );
  expect(long / all).toBeCloseTo(0.25, 1);
  expect(Math.max(...spent) - Math.min(...spent)).toBeLessThanOrEqual(20);
  expect(new Set(taken).size).toBe(taken.length);
});

test('a run that hangs or ends its worker counts as failed, and the search goes on', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-search-'));
  const program = join(folder, 'worker.mjs');
  writeFileSync(program, `process.on('message', ({ seed }) => seed === 2 && process.exit(3));`);
  const argv = jest.replaceProperty(process, 'argv', [process.execPath, program]);
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] });
  try {
    const failures = [];
    const search = new Search({
      first: { workload: 'kv', seed: 1 },
      jobs: 1,
      runs: 2,
      minutes: Infinity,
      once: false,
      failed: ({ seed }, message) => failures.push([seed, message]),
    });
    const ended = search.run();
    jest.advanceTimersByTime(10 * 60_000);
    await ended;
    expect(failures).toEqual([
      [1, 'the run has not ended after 10 minutes'],
      [2, 'the worker ended with 3'],
    ]);
    expect(search.totals.failed).toEqual([1, 2]);
  } finally {
    jest.useRealTimers();
    argv.restore();
    rmSync(folder, { recursive: true });
  }
});

test('the table has a row for each kind, and names what was never reached', async () => {
  const [kv, fork] = [kinds[0], kinds.find(({ name }) => name === 'fork')!];
  const report = await runScenario(drawScenario({ seed: 1, voters: 1, simulatedMs: 100, faults: false }));
  const coverage = new Coverage([kv, fork]);
  const forked = {
    ...report,
    simulatedMs: 7_000,
    faults: { pause: 1 },
    readmissions: 1,
    happened: { resolved: 1 },
  };
  coverage.add(fork, 2_000, forked);
  coverage.add(fork, 1_000, undefined);
  const lines = coverage.table().split('\n');
  expect(lines.slice(1, 4).map((line) => line.split(/ {2,}/))).toEqual([
    ['kv, default', '0', '0', '0', '0'],
    ['fork', '2', '1', '7', '3'],
    ['all', '2', '1', '7', '3'],
  ]);
  expect(lines[4]).toBe(
    `faults that never took effect: ${faultKinds.filter((kind) => kind !== 'pause').join(', ')}`,
  );
  expect(lines[5]).toMatch(/installed checkpoint.*fork: minority reloads/);
  expect(lines[5]).not.toMatch(/readmission|fork: resolved/);
});

test('each probe that a planted bug names exists', () => {
  const detectors = bugNames.flatMap((name) => bugOf(name).detectors);
  const named = detectors.flatMap((each) => (each.by === 'probe' ? each.name : []));
  expect(named).not.toEqual([]);
  expect(named.filter((name) => !(name in probes))).toEqual([]);
});
