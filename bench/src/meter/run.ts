/**
 * `bench meter`: the CPU time and the allocated bytes of one call, beside other versions and the floor. All processes share one core,
 * and the sides take short turns. So whatever else the host does slows them alike, and a few per cent can be seen.
 */

import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { openVersion, type Build } from '../harness/builds.ts';
import { firstCore } from '../harness/child.ts';
import { isMeant, positive, versionOf } from '../harness/plan.ts';
import { LAST_RELEASE } from '../harness/release.ts';
import { exitCodeOf } from '../harness/verdicts.ts';
import { Probes } from './probes.ts';
import { ASK_MS, ROWS, type Row, type Starter } from './rows.ts';
import { lineOf, medianOf, NOISE, type Cost, type Limit, type MeterLine } from './verdict.ts';

interface Side {
  readonly name: string;
  readonly limit: Limit | undefined;
  /** Resolves with the cost of one call. */
  turn(row: Row): Promise<Cost>;
  stop(): Promise<void>;
}

interface Pace {
  readonly warmTurns: number;
  readonly turns: number;
}

const WARM_TURNS = 80;

/**
 * Without V8's helper threads, collecting and compiling happen within the turn that causes them. The other flags keep the
 * heaps alike. V8 would shrink those of the first side while it waits for the others to start, which costs that side up to a third.
 */
const V8_FLAGS = [
  '--single-threaded',
  '--no-memory-reducer',
  '--min-semi-space-size=32',
  '--initial-old-space-size=1024',
];

const startSide = async (build: Build, start: Starter, folder: string, limit?: Limit): Promise<Side> => {
  const probes = new Probes(folder);
  const processes = await start({ ...build, flags: [...V8_FLAGS, ...probes.flags] }, folder);
  probes.connect(processes.pids);
  return {
    name: build.name,
    limit,
    turn: async ({ work, callers, calls }) => {
      await processes.ask('turn', { work, callers, calls }, ASK_MS);
      const { us, bytes } = await probes.read();
      return { us: us / calls, bytes: bytes / calls };
    },
    stop: async () => {
      await probes.close();
      await processes.stop();
    },
  };
};

/** The costs of each side, turn by turn. */
const takeTurns = async (row: Row, sides: readonly Side[], { warmTurns, turns }: Pace): Promise<Cost[][]> => {
  const costs = sides.map((): Cost[] => []);
  for (let turn = 0; turn < warmTurns + turns; turn++)
    for (const [at, side] of sides.entries()) costs[at]!.push(await side.turn(row));
  return costs.map((each) => each.slice(warmTurns));
};

const WIDTHS = [22, 9, 9, 16, 7, 7];
const print = (...cells: string[]): void => {
  const line = cells.map((cell, at) => cell.padEnd(WIDTHS[at] ?? 0)).join(' ');
  process.stdout.write(`${line.trimEnd()}\n`);
};

/** Empty if this Node does not count bytes. */
const figure = (value: number, digits: number): string => (value > 0 ? value.toFixed(digits) : '');

const printRow = (id: string, { us, bytes }: Cost, ...more: string[]): void =>
  print(id, figure(us, 1), figure(bytes / 1000, 1), ...more);

/** Resolves with the exit code. */
export const runMeter = async (args: readonly string[]): Promise<number> => {
  const { values } = parseArgs({
    args: [...args],
    options: {
      quick: { type: 'boolean', default: false },
      alone: { type: 'boolean', default: false },
      only: { type: 'string', multiple: true, default: [''] },
      against: { type: 'string', multiple: true, default: [LAST_RELEASE] },
      turns: { type: 'string' },
      'cpu-prof': { type: 'string' },
      dir: { type: 'string', default: tmpdir() },
    },
  });
  const { quick, dir } = values;
  const turns = positive('turns', values.turns, quick ? 2 : 120);
  const rows = ROWS.filter(({ id }) => values.only.some((part) => isMeant(id, part)));
  if (rows.length === 0) throw new RangeError('no row is selected: --only takes a part of the name of a row');
  const own: Build = { name: 'Gaios', cpuProfiles: values['cpu-prof'] };
  const builds = [own];
  if (!values.alone) for (const text of values.against) builds.push(await openVersion(versionOf(text), dir));
  // Every process that starts from now on inherits the core.
  execFileSync('taskset', ['--all-tasks', '--cpu-list', '--pid', firstCore(), String(process.pid)]);

  const lines: MeterLine[] = [];
  print('row', 'µs', 'kB', 'against', 'time', 'bytes', 'verdict');
  for (const start of new Set(rows.map((row) => row.start))) {
    const sharing = rows.filter((row) => row.start === start);
    const sides: Side[] = [];
    for (const build of builds) sides.push(await startSide(build, start, dir, NOISE));
    const { beside } = sharing[0]!;
    if (beside !== undefined)
      sides.push(await startSide({ name: beside.name }, beside.start, dir, beside.limit));
    for (const row of sharing) {
      const [ours = [], ...theirs] = await takeTurns(row, sides, {
        warmTurns: quick ? 1 : (row.warmTurns ?? WARM_TURNS),
        turns,
      });
      if (theirs.length === 0) printRow(row.id, medianOf(ours));
      for (const [at, { name, limit }] of sides.slice(1).entries()) {
        const line = lineOf(ours, theirs[at]!, limit);
        const { us, bytes } = line.ratios;
        printRow(row.id, line.own, name, figure(us, 3), figure(bytes, 3), quick ? '' : line.verdict);
        if (!quick) lines.push(line);
      }
    }
    for (const side of sides) await side.stop();
  }
  return lines.length === 0 ? 0 : exitCodeOf(lines, true);
};
