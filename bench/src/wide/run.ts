/** `bench wide`: each feature through each of its interfaces, at two sizes and beside a baseline, in one table. */

import { randomInt } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Child, profiled } from '../harness/child.ts';
import { isMeant, peerFlags, positive } from '../harness/plan.ts';
import { peerNames, peersOf } from '../harness/programs.ts';
import { makeFolder } from '../harness/work-dir.ts';
import { describeMachine } from '../report/machine.ts';
import { machineText } from '../report/report.ts';
import type { Order } from './row-child.ts';
import { rowFiles, rowsOf } from './row.ts';
import { tableOf } from './table.ts';
import { exitCodeOf, lineOf, worstFirst, type Measured, type WideLine } from './verdict.ts';

/** Only detects hangs. A row that hangs delays the whole table by this much for each round. */
const ROUND_MS = 60_000;
const BUSY_ROUND_MS = 240_000;
/** About what a row of one round takes. `--minutes` keeps this much for each row that is still to come. */
const ROW_RESERVE_MS = 4_000;
/** Without `--rounds`, a run has this long, and a row begins no further round after `ROW_MS`. Long samples vary least. */
const MINUTES = 19;
const ROW_MS = 7_000;

const say = (line: string): boolean => process.stderr.write(`${line}\n`);

const selected = async (only: readonly string[]): Promise<Pick<Order, 'file' | 'id'>[]> => {
  const all = [];
  for (const file of rowFiles()) for (const { id } of await rowsOf(file)) all.push({ file, id });
  const rows = all.filter(({ id }) => only.some((part) => isMeant(id, part)));
  if (rows.length > 0) return rows;
  throw new RangeError(
    `no row is selected: --only takes a part of one of these names:\n${all.map(({ id }) => id).join('\n')}`,
  );
};

const measure = async (order: Order, roundMs: number, cpuProfiles: string | undefined): Promise<Measured> => {
  const flags = ['--expose-gc', ...profiled(cpuProfiles && join(cpuProfiles, order.id.replaceAll('/', '-')))];
  const child = new Child(new URL('row-child.js', import.meta.url), order.id, flags);
  try {
    return await child.ask<Measured>('measure', order, order.rounds * roundMs);
  } finally {
    await child.stop();
  }
};

/** Resolves with the exit code. */
export const runWide = async (args: readonly string[]): Promise<number> => {
  const { values } = parseArgs({
    args: [...args],
    options: {
      only: { type: 'string', multiple: true, default: [''] },
      quick: { type: 'boolean', default: false },
      seed: { type: 'string', default: String(randomInt(1e6)) },
      rounds: { type: 'string' },
      minutes: { type: 'string' },
      cpu: { type: 'boolean', default: false },
      json: { type: 'string' },
      markdown: { type: 'boolean', default: false },
      'cpu-prof': { type: 'string' },
      dir: { type: 'string', default: tmpdir() },
      ...peerFlags,
    },
  });
  const { quick, seed } = values;
  const rounds = Math.ceil(positive('rounds', values.rounds, quick ? 1 : 3));
  const roundMs = values.cpu || quick ? BUSY_ROUND_MS : ROUND_MS;
  const [minutes, rowMs] = values.rounds === undefined ? [MINUTES, ROW_MS] : [Infinity, Infinity];
  const endMs =
    Date.now() + 60_000 * (values.minutes === undefined ? minutes : positive('minutes', values.minutes, 0));
  const peers = peersOf(peerNames, values, process.env);
  const rows = await selected(values.only);
  const machine = describeMachine(values.dir);
  const common = { rounds, quick, seed, peers, parentFolder: makeFolder(resolve(values.dir)) };
  process.stdout.write(`${machineText(machine)}, --seed ${seed}\n\n`);

  const samples: Measured[] = [];
  const failures: Record<string, string> = {};
  let lines: WideLine[] = [];
  // Also a run that is interrupted prints the rows that it has.
  process.once('exit', () => {
    process.stdout.write(`${tableOf(lines, values.markdown)}\n`);
    const cut = samples.filter(({ large }) => large.length < rounds).map(({ id }) => id);
    if (cut.length > 0) process.stdout.write(`\nThese rows had time for fewer rounds: ${cut.join(', ')}\n`);
    const failed = Object.keys(failures);
    if (failed.length > 0) process.stdout.write(`\nThese rows have failed: ${failed.join(', ')}\n`);
  });
  for (const [at, row] of rows.entries()) {
    const startMs = performance.now();
    const lastRoundMs = Math.min(Date.now() + rowMs, endMs - (rows.length - at) * ROW_RESERVE_MS);
    try {
      const measured = await measure({ ...common, ...row, lastRoundMs }, roundMs, values['cpu-prof']);
      const line = lineOf(measured, values.cpu ? 'cpu' : 'elapsed');
      samples.push(measured);
      lines = worstFirst([...lines, quick ? { ...line, faults: [] } : line]);
      say(`${at + 1}/${rows.length} ${row.id}: ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
    } catch (error) {
      failures[row.id] = (error as Error).message;
      say(`${row.id} has failed, and has no figures. ${failures[row.id]}`);
    }
    if (values.json !== undefined)
      writeFileSync(values.json, `${JSON.stringify({ machine, seed, lines, failures, samples }, null, 2)}\n`);
  }
  return exitCodeOf(lines, Object.keys(failures).length);
};
