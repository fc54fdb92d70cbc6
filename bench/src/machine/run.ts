/** `bench machine`: what takes longer than a row of `bench wide` may: the log archive, a long report, idle timers, and a million records. */

import { setTimeout as sleep } from 'node:timers/promises';
import { optionRows } from 'gaios';
import { Cluster } from '../cluster/cluster.ts';
import { figuresOf, SETTLE_MS, WARM_TIMES } from '../cluster/rows.ts';
import { Child, profiled } from '../harness/child.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { LoadResult } from '../harness/load.ts';
import type { Plan } from '../harness/plan.ts';
import { noFigures, type Samples } from '../harness/samples.ts';
import { compareInTurns, type Running, type Side } from '../harness/turns.ts';
import { warmRow } from '../cluster/warm-up.ts';
import type { Pauses, Records } from './pause-child.ts';
import { RELEASE_MEMORY, releaseMemory } from './releases.ts';

const CLIENTS = 100;
const TIMERS = 1_000_000;
/** A turn lasts as long as the report, since the write-ahead log grows all that time. */
const REPORT_MS = 10_000;
const REPORT = 'machine/report/c100';
const RECORDS = 1_000_000;
/** Smoke runs only show that everything works, so they are smaller by this factor. */
const QUICK_SHARE = 20;
/** Idle nodes are measured for this many times the usual time, because the differences are small. */
const IDLE_TIMES = 10;
/** This limit only detects hangs. */
const ASK_MS = 300_000;
const IDLE_CPU = 'machine/idle/cpu';
const IDLE_ENTRIES = 'machine/idle/entries';

const sized = (plan: Plan, count: number): number => (plan.quick ? count / QUICK_SHARE : count);

/** `armed` is the number of timers. */
const startCluster = async (
  plan: Plan,
  armed: number,
  isProfiled: boolean,
  child = 'node-child.js',
): Promise<Cluster> => {
  const cluster = await Cluster.start({
    parentFolder: plan.folder,
    pin: plan.pin,
    cpuProfiles: isProfiled ? plan.cpuProfiles : undefined,
    groups: 1,
    leader: 1,
    nodeChild: new URL(child, import.meta.url),
  });
  await cluster.ask('arm', Math.ceil(sized(plan, armed)), ASK_MS);
  return cluster;
};

const loaded = (plan: Plan, cluster: Cluster, call: string): Running<unknown> => {
  const options = { clients: CLIENTS, groups: 1, warmMs: SETTLE_MS, pids: cluster.pids };
  const load = (measureMs: number): Promise<LoadResult> =>
    cluster.ask(call, { ...options, measureMs }, measureMs);
  return {
    prepare: async () => {
      await warmRow(plan, CLIENTS, (ms) => load(ms).then(figuresOf), WARM_TIMES * plan.warmMs);
      return async () => figuresOf(await load(plan.turnMs));
    },
    stop: () => cluster.stop(),
  };
};

const clusterSide = (
  plan: Plan,
  name: string,
  call: 'command' | 'besideReport',
  child?: string,
): Side<unknown> => ({
  name,
  start: async () => {
    const cluster = await startCluster(plan, 0, name === 'own', child);
    return loaded(plan, cluster, call);
  },
});

const reportSide = (plan: Plan, name: string, call: 'besideReport' | 'command'): Side<unknown> =>
  clusterSide({ ...plan, turnMs: sized(plan, REPORT_MS) }, name, call, 'report-child.js');

const comparedRows = (plan: Plan): Record<string, Side<unknown>[]> => ({
  'machine/archive/c100': [
    clusterSide(plan, 'own', 'command', 'archiving-child.js'),
    clusterSide(plan, 'no archive', 'command'),
  ],
  'machine/encrypted/c100': [
    clusterSide(plan, 'own', 'command', 'encrypting-child.js'),
    clusterSide(plan, 'plain archive', 'command', 'archiving-child.js'),
  ],
  [REPORT]: [reportSide(plan, 'own', 'besideReport'), reportSide(plan, 'no report', 'command')],
});

/** A cluster with timers and one without are idle at the same time. The CPU time is that of three processes. */
const idle = async (plan: Plan): Promise<Record<string, number>> => {
  const clusters = [await startCluster(plan, TIMERS, true), await startCluster(plan, 0, false)] as const;
  const [armed, empty] = clusters;
  try {
    // First the garbage of setting the timers is collected, and the replicas compare them.
    await sleep(Math.max(WARM_TIMES * plan.warmMs, optionRows.compareIntervalMs.default + 1_000));
    const moreCpuMs = (): number => armed.usage().cpuMs - empty.usage().cpuMs;
    const [entries, cpuMs, startMs] = [
      await armed.ask<number>('entries', null),
      moreCpuMs(),
      performance.now(),
    ];
    await sleep(IDLE_TIMES * plan.measureMs);
    return {
      [IDLE_CPU]: ((moreCpuMs() - cpuMs) * 60) / (performance.now() - startMs),
      [IDLE_ENTRIES]: (await armed.ask<number>('entries', null)) - entries,
    };
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  }
};

interface Block {
  readonly rows: readonly string[];
  readonly run: (plan: Plan) => Promise<Record<string, number>>;
}

const pauses = (records: Records): Block => {
  const works = ['checkpoint', 'load'] as const;
  const rowOf = (work: string): string => `machine/pause/${records}/${work}`;
  const run = async (plan: Plan): Promise<Record<string, number>> => {
    const child = new Child(new URL('pause-child.js', import.meta.url), 'node', profiled(plan.cpuProfiles));
    try {
      const asked = { records, count: sized(plan, RECORDS), parentFolder: plan.folder };
      const found = await child.ask<Pauses>('pauses', asked, ASK_MS);
      return Object.fromEntries(works.map((work) => [rowOf(work), found[work]]));
    } finally {
      await child.stop();
    }
  };
  return { rows: works.map(rowOf), run };
};

const blocks: readonly Block[] = [
  { rows: [IDLE_CPU, IDLE_ENTRIES], run: idle },
  pauses('objects'),
  pauses('rows'),
  { rows: [RELEASE_MEMORY], run: releaseMemory },
];

export const runMachine = async (plan: Plan, samples: Samples, comparisons: Comparisons): Promise<void> => {
  for (const [id, sides] of Object.entries(comparedRows(plan))) {
    const turns = id === REPORT ? Math.ceil((plan.turns * plan.turnMs) / REPORT_MS) : plan.turns;
    if (plan.wants(id)) await compareInTurns({ ...plan, turns }, [{ id }], sides, comparisons);
  }
  for (const { rows, run } of blocks) {
    const wanted = rows.filter((row) => plan.wants(row));
    for (let round = 0; round < plan.rounds && wanted.length > 0; round++) {
      plan.say(`${wanted.join(', ')} (round ${round + 1} of ${plan.rounds})`);
      const values = await run(plan);
      for (const row of wanted) samples.add({ ...noFigures, row, round, value: values[row] ?? Number.NaN });
    }
  }
};
