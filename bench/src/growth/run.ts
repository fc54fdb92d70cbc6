/** `pnpm bench growth`: a service on SQLite grows from 4 groups under load. Before that, it measures what slots cost a call. */

import { execFile } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { connect, type Client } from '@gaios/client';
import { groupOfKey, slotOfKey } from 'gaios/engine';
import { startGaiosServers } from '../clients/gaios-servers.ts';
import { commandOf } from '../harness/builds.ts';
import { Histogram } from '../harness/histogram.ts';
import { positive } from '../harness/plan.ts';
import { median } from '../harness/statistics.ts';
import { usageOf } from '../harness/usage.ts';
import { freePorts, TOKEN } from '../harness/work-dir.ts';
import { encodeRows, GROUPS, MOVING, ROWS, STAYING, type Row } from './server.ts';

const BUILD = { name: 'Gaios' };
const SLOTS = 256 * GROUPS;
const TEXT = 'x'.repeat(100);
/** The longest that a write may wait, ms, and the share of their rate that the other slots should keep. */
const WAIT_MAX_MS = 1_000;
const RATE_AIM = 0.8;
const COST_TURNS = 8;

const keyOf = (at: number): string => `row-${at}`;
const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** Runs `work` in that many loops, each until it returns false. */
const inLoops = async (count: number, work: () => Promise<boolean>): Promise<void> => {
  const loop = async (): Promise<void> => {
    while (await work());
  };
  await Promise.all(Array.from({ length: count }, loop));
};

const fill = async (client: Client, rows: number): Promise<void> => {
  const bySlot = Array.from({ length: SLOTS }, (): Row[] => []);
  for (let at = 0; at < rows; at++) bySlot[slotOfKey(keyOf(at), GROUPS)]!.push([keyOf(at), 0, TEXT]);
  await inLoops(8, async () => {
    const own = bySlot.pop();
    if (own === undefined) return false;
    const handle = client.stateMachine(ROWS, { slot: bySlot.length });
    while (own.length > 0) await handle.propose(encodeRows(own.splice(0, 2_000)));
    return true;
  });
};

/** The CPU time of all processes for one call that does no work, in turns. */
const measureCost = async (
  client: Client,
  pids: readonly number[],
  callers: number,
  turnMs: number,
): Promise<void> => {
  const keys = Array.from({ length: 500 }, (_, at) => keyOf(at));
  const sides = Object.entries({
    'a handle that names its group': (key: string) =>
      client.stateMachine(STAYING, { groupIdx: groupOfKey(key, GROUPS) }),
    'a key, before any move': (key: string) => client.stateMachine(STAYING, { key }),
    'a key, after a move': (key: string) => client.stateMachine(MOVING, { key }),
  }).map(([name, handleOf]) => ({ name, handles: keys.map(handleOf), micros: [] as number[] }));
  const value = Buffer.from(TEXT);
  for (let turn = -1; turn < COST_TURNS; turn++)
    for (const { handles, micros } of sides) {
      const [before, endMs] = [usageOf(pids).cpuMs, performance.now() + turnMs];
      let calls = 0;
      await inLoops(
        callers,
        async () => (await handles[calls++ % handles.length]!.propose(value), performance.now() < endMs),
      );
      if (turn >= 0) micros.push((1000 * (usageOf(pids).cpuMs - before)) / calls);
    }
  say('| a call through | CPU time, µs | ratio |\n| - | - | - |');
  for (const { name, micros } of sides) {
    const ratio = median(micros.map((each, turn) => each / sides[0]!.micros[turn]!));
    say(`| ${name} | ${median(micros).toFixed(1)} | ${ratio.toFixed(2)} |`);
  }
};

interface Phase {
  readonly name: string;
  readonly latencies: Histogram;
  /** The writes to the slots that never move. */
  others: number;
  failures: number;
  seconds: number;
}

/** Resolves with the exit code. */
export const runGrowth = async (args: string[]): Promise<number> => {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const { values } = parseArgs({
    args,
    options: {
      rows: text('1000000'),
      groups: text('16'),
      callers: text('50'),
      concurrency: text('4'),
      seconds: text('10'),
      dir: text(tmpdir()),
    },
  });
  const [rows, groups, callers, seconds] = (['rows', 'groups', 'callers', 'seconds'] as const).map((name) =>
    positive(name, values[name], 0),
  ) as [number, number, number, number];
  const admins = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const { servers, addresses } = await startGaiosServers(
    BUILD,
    values.dir,
    new URL('server.js', import.meta.url),
    { 'group-count': GROUPS },
    { variablesOf: (at) => ({ GAIOS_ADMIN_ADDRESS: admins[at] }) },
  );
  const access = ['--admin', admins.join(), '--secret-file', join(servers.folder, 'secret')];
  const gaios = (line: string): Promise<unknown> => {
    const ran = promisify(execFile)(process.execPath, [commandOf(BUILD), ...line.split(' '), ...access]);
    ran.child.stderr?.pipe(process.stderr);
    return ran;
  };
  const client = await connect(addresses, { token: TOKEN });
  try {
    await gaios('ready --wait 60');
    await gaios(`slots move 0 --to 1 --machine ${MOVING}`);
    await gaios(`slots move 2 --to 3 --machine ${MOVING}`);
    await measureCost(client, [...servers.pids, process.pid], callers, 100 * seconds);
    await fill(client, rows);

    const phases: Phase[] = [];
    const during = async (name: string, work: () => Promise<unknown>): Promise<Phase> => {
      const phase: Phase = { name, latencies: new Histogram(), others: 0, failures: 0, seconds: 0 };
      const beganMs = performance.now();
      let isOver = false;
      const write = async (): Promise<boolean> => {
        const [key, atMs] = [keyOf(randomInt(rows)), performance.now()];
        await client
          .stateMachine(ROWS, { key })
          .propose(encodeRows([[key, 1, TEXT]]))
          .then(
            () => phase.latencies.record(performance.now() - atMs),
            (error: Error) => phase.failures++ === 0 && say(`a call has failed: ${error.message}`),
          );
        if (slotOfKey(key, GROUPS) % groups < GROUPS) phase.others++;
        return !isOver;
      };
      await Promise.all([inLoops(callers, write), work().finally(() => (isOver = true))]);
      phase.seconds = (performance.now() - beganMs) / 1000;
      phases.push(phase);
      return phase;
    };
    await during('warming up', () => sleep(500 * seconds));
    const before = await during(`${GROUPS} groups`, () => sleep(1000 * seconds));
    const growing = await during('growing', () =>
      gaios(`slots spread --groups ${groups} --concurrency ${values.concurrency} --machine ${ROWS}`),
    );
    await during(`${groups} groups`, () => sleep(1000 * seconds));

    const rateOf = (phase: Phase): number => phase.others / phase.seconds / (before.others / before.seconds);
    say(
      '\n| phase | seconds | writes a second | rate of the other slots | p99, ms | longest, ms | failed |\n| - | - | - | - | - | - | - |',
    );
    for (const phase of phases.slice(1)) {
      const { name, latencies, failures } = phase;
      const counts = [phase.seconds, latencies.count / phase.seconds].map(Math.round);
      const times = [latencies.percentileMs(0.99), latencies.maxMs].map(Math.round);
      say(`| ${[name, ...counts, rateOf(phase).toFixed(2), ...times, failures].join(' | ')} |`);
    }
    const found = { rows: 0, writes: 0 };
    const slots = [...Array(SLOTS).keys()];
    await inLoops(32, async () => {
      const slot = slots.pop();
      if (slot === undefined) return false;
      const own = (await client.stateMachine(ROWS, { slot }).read(slot)) as typeof found;
      found.rows += own.rows;
      found.writes += own.writes;
      return true;
    });
    const written = phases.reduce((sum, { latencies }) => sum + latencies.count, 0);
    const broken = [
      ...(found.rows === rows && found.writes === written
        ? []
        : [`${found.rows} of ${rows} rows have ${found.writes} of ${written} writes`]),
      ...(phases.some(({ failures }) => failures > 0) ? ['calls have failed'] : []),
      ...(growing.latencies.maxMs > WAIT_MAX_MS ? [`a write has waited for over ${WAIT_MAX_MS} ms`] : []),
    ];
    say(
      broken.length > 0
        ? `\nBROKEN: ${broken.join(', and ')}`
        : `\nAll ${rows} rows have each of the ${written} writes once.`,
    );
    if (rateOf(growing) < RATE_AIM) say(`missed: the other slots should keep ${RATE_AIM} of their rate`);
    return broken.length > 0 ? 1 : 0;
  } finally {
    await client.close();
    await servers.stop();
  }
};
