/** The targets of rows that are measured alone. Those of rows that are measured in turns are in comparisons.ts. */

import type { Sample, Samples } from './samples.ts';
import { median } from './statistics.ts';
import { verdictOf, type Goal, type Verdict } from './verdicts.ts';

export interface Target extends Goal {
  readonly row: string;
  /** A bound is about behaviour, and fails the run if it breaks. An aim is about speed, and is only printed. */
  readonly kind: 'bound' | 'aim';
  readonly unit: string;
}

/** One line of the table. */
export interface Line {
  readonly row: string;
  readonly target: string;
  readonly measured: number;
  readonly unit: string;
  /** The rate of the baseline. */
  readonly floor: string;
  readonly rate: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly cpuMsPerOp: number;
  readonly writtenPerOp: number;
  readonly verdict: Verdict;
  readonly notes: readonly string[];
}

const targetOf =
  (kind: Target['kind']) =>
  (row: string, op: Goal['op'], bound: number, unit: string): Target => ({ row, kind, op, bound, unit });
const bound = targetOf('bound');
const aim = targetOf('aim');

/** The default of `electionTimeoutMs`. */
const SUPPORT_MS = 1_000;

export const targets: readonly Target[] = [
  bound('parts/lateness', '<=', 0, 'heartbeats late by > 1 interval'),
  bound('master/idle/messages', '<=', 1.02, 'x messages of 1 group'),
  aim('master/idle/cpu', '<=', 0.6, 'CPU s a minute more'),
  aim('master/g10000/elected', '<=', 60, 's to start and elect'),
  bound('master/g10000/memory', '<=', 1.5, 'GiB a process'),
  bound('master/kill', '<=', SUPPORT_MS + 1_000, 'ms to the last new master'),
  bound('master/transfer/failed', '<=', 0, 'proposals failed'),
  bound('master/transfer/twice', '<=', 0, 'repeats executed'),
  aim('master/transfer/gap', '<=', 50, 'commit p50s without service'),
  aim('master/reads/lease', '>=', 20, 'x rate of proposals'),
  bound('master/reads/linearizable', '<=', 0, 'writes of a node by reads'),
  aim('checkpoint/ship/rate', '>=', 0.5, 'x rate of a plain copy'),
  bound('checkpoint/ship/memory-sender', '<=', 64, 'MiB more'),
  bound('checkpoint/ship/memory-receiver', '<=', 64, 'MiB more'),
  aim('checkpoint/load/shipped', '>=', 0.8, 'x rate without a transfer'),
  aim('checkpoint/load/others', '>=', 0.9, 'x rate without a transfer'),
  bound('checkpoint/difference', '<=', 5, '% of the bytes travel'),
  bound('checkpoint/restart', '<=', 0, 'operations executed again'),
  aim('checkpoint/unchanged', '<=', 1, '% of the store is written'),
  aim('checkpoint/request-ids/memory', '<=', 100, 'MiB for a million clients'),
  aim('checkpoint/request-ids/pause', '<=', 50, 'ms'),
  aim('checkpoint/restore/memory', '>=', 5, 'x rate of the cluster'),
  aim('checkpoint/restore/sqlite', '>=', 5, 'x rate of the cluster'),
  aim('threads/busy', '>=', 1.7, 'x rate without threads'),
  aim('threads/slow/elections', '<=', 0, 'elections'),
  aim('threads/slow/delay', '<=', 500, 'ms for the longest call of another group'),
  aim('cluster/learner-stopped', '<=', 1.1, 'x p50 without a learner'),
  bound('cluster/memory', '<=', 1.1, 'x RSS of minute 2'),
  aim('start/version', '<=', 2, 'x time of node -e 0'),
  aim('start/import', '<=', 1.1, 'x time of the last release'),
  aim('start/node', '<=', 1.1, 'x time of the last release'),
  aim('start/restart', '<=', 0.45, 'x CPU time of the last release'),
  aim('start/status', '<=', 0.6, 'x CPU time of the last release'),
  aim('machine/release/memory', '<=', 1.05, 'x memory after 10 releases'),
  aim('machine/idle/cpu', '<=', 0.6, 'CPU s a minute more'),
  aim('machine/idle/entries', '<=', 0, 'log entries'),
  ...['objects', 'rows'].flatMap((records) =>
    ['checkpoint', 'load'].map((work) =>
      aim(`machine/pause/${records}/${work}`, '<=', 50, 'ms, longest pause'),
    ),
  ),
];

/** One line per row, with the medians of its rounds. */
export const linesOf = (samples: Samples): Line[] => samples.rows.map((row) => lineOf(row, samples.of(row)));

const lineOf = (row: string, samples: readonly Sample[]): Line => {
  const middle = (pick: (sample: Sample) => number): number => median(samples.map(pick));
  const target = targets.find((each) => each.row === row);
  const measured = middle(({ value }) => value ?? Number.NaN);
  const syncs = middle(({ floors }) => floors.fsync.rate);
  return {
    row,
    target: target === undefined ? '' : `${target.kind} ${target.op} ${target.bound}`,
    measured,
    unit: target?.unit ?? '',
    floor: Number.isNaN(syncs) ? '' : `${Math.round(syncs)}/s`,
    rate: middle((sample) => sample.rate),
    p50Ms: middle((sample) => sample.p50Ms),
    p99Ms: middle((sample) => sample.p99Ms),
    cpuMsPerOp: middle((sample) => sample.cpuMsPerOp),
    writtenPerOp: middle((sample) => sample.writtenPerOp),
    verdict:
      target === undefined ? '' : verdictOf(target, measured, target.kind === 'aim' ? 'missed' : 'BROKEN'),
    notes: samples.flatMap(({ note, round }) => (note === undefined ? [] : [`round ${round + 1}: ${note}`])),
  };
};
