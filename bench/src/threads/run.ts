/** `bench threads`: a state machine on worker threads, against the same machine on the main thread. */

import { join } from 'node:path';
import { Child, profiled } from '../harness/child.ts';
import type { Plan } from '../harness/plan.ts';
import { noFigures, type Samples } from '../harness/samples.ts';
import { freePorts, makeFolder, removeFolder } from '../harness/work-dir.ts';
import type { Load, Measured, StartOptions } from './child.ts';
import { stepsPerMs } from './machines.ts';

interface Found {
  readonly values: Readonly<Record<string, number>>;
  readonly note: string;
}

const THREADS = 2;
const GROUPS = [0, 1, 2, 3];
const SLOW_MS = 5_000;
/** This limit only detects hangs. */
const ASK_MS = 120_000;

const withNodes = async <T>(
  plan: Plan,
  { count, threads }: { readonly count: number; readonly threads: number },
  work: (first: Child) => Promise<T>,
): Promise<T> => {
  const folder = makeFolder(plan.folder);
  const nodes = (await freePorts(count)).map((port, at) => ({
    nodeId: at + 1,
    address: `127.0.0.1:${port}`,
  }));
  const entry = new URL('child.js', import.meta.url);
  const children = nodes.map(({ nodeId }) => new Child(entry, `node ${nodeId}`, profiled(plan.cpuProfiles)));
  const start = (child: Child, at: number): Promise<unknown> => {
    const dataDir = join(folder, `${at + 1}`);
    const options: StartOptions = { nodeId: at + 1, nodes, dataDir, groupCount: GROUPS.length, threads };
    return child.ask('start', options, ASK_MS);
  };
  try {
    await Promise.all(children.map(start));
    return await work(children[0] as Child);
  } finally {
    await Promise.all(children.map((child) => child.stop()));
    await removeFolder(folder);
  }
};

const drive = (child: Child, load: Load): Promise<Measured> => child.ask<Measured>('drive', load, ASK_MS);

/** Each operation takes a millisecond. The run with threads is between two without, so that a drift of the machine affects both sides. */
const rates = async (plan: Plan): Promise<Found> => {
  const durationMs = plan.quick ? 300 : 5_000;
  const load = {
    groups: GROUPS,
    callers: 25,
    steps: stepsPerMs(),
    durationMs,
  };
  const rate = (threads: number): Promise<number> =>
    withNodes(plan, { count: 1, threads }, async (node) => {
      await drive(node, { ...load, durationMs: durationMs / 5 });
      return (await drive(node, load)).perSecond;
    });
  const [before, threaded, after] = [await rate(0), await rate(THREADS), await rate(0)];
  const plain = (before + after) / 2;
  const note = `${Math.round(threaded)} calls a second on ${THREADS} threads, and ${Math.round(plain)} without`;
  return { values: { 'threads/busy': threaded / plain }, note };
};

/** Group 0 has one slow operation. Group 1, which is on the other thread, is called all the while. */
const slow = async (plan: Plan): Promise<Found> => {
  const steps = SLOW_MS * stepsPerMs();
  const measure = (threads: number): Promise<{ readonly elections: number; readonly longestMs: number }> =>
    withNodes(plan, { count: 3, threads }, async (node) => {
      const before = await node.ask<number[]>('ballots', null, ASK_MS);
      const [{ longestMs }] = await Promise.all([
        drive(node, { groups: [1], callers: 1, steps: 0, durationMs: 2 * SLOW_MS }),
        drive(node, { groups: [0], callers: 1, steps, durationMs: 0 }),
      ]);
      const after = await node.ask<number[]>('ballots', null, ASK_MS);
      return { elections: after.filter((ballot, at) => ballot !== before[at]).length, longestMs };
    });
  const [threaded, plain] = [await measure(THREADS), await measure(0)];
  return {
    values: { 'threads/slow/elections': threaded.elections, 'threads/slow/delay': threaded.longestMs },
    note: `without threads: ${plain.elections} elections, and ${Math.round(plain.longestMs)} ms`,
  };
};

const blocks: readonly (readonly [rows: readonly string[], run: (plan: Plan) => Promise<Found>])[] = [
  [['threads/busy'], rates],
  [['threads/slow/elections', 'threads/slow/delay'], slow],
];

export const runThreads = async (plan: Plan, samples: Samples): Promise<void> => {
  for (let round = 0; round < plan.rounds; round++) {
    for (const [rows, run] of blocks) {
      const wanted = rows.filter((row) => plan.wants(row));
      if (wanted.length === 0) continue;
      plan.say(`${wanted.join(', ')} (round ${round + 1} of ${plan.rounds})`);
      const { values, note } = await run(plan);
      for (const row of wanted)
        samples.add({ row, round, ...noFigures, value: values[row] ?? Number.NaN, note });
    }
  }
};
