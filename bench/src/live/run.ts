/** The rows `machine/live/…`: how soon watchers see a change, and what they cost the commands. */

import { startGaiosServers } from '../clients/gaios-servers.ts';
import { figuresOf } from '../cluster/rows.ts';
import { launch } from '../harness/builds.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { noFigures, type Samples } from '../harness/samples.ts';
import { compareInTurns, orStop, type Load, type Side } from '../harness/turns.ts';
import { warmRow } from '../cluster/warm-up.ts';
import type { Delays, Store } from './live-child.ts';

const CLIENTS = 100;
const [FEW, MANY] = [1_000, 10_000];
const QUICK_SHARE = 20;
/** This limit only detects hangs. */
const ASK_MS = 120_000;

interface Started {
  readonly watch: (views: number) => Promise<void>;
  readonly delays: (ms: number) => Promise<Delays>;
  readonly load: (ms: number) => ReturnType<Load>;
  readonly stop: () => Promise<void>;
}

const start = async (plan: Plan, store: Store, cpuProfiles: string | undefined): Promise<Started> => {
  const build = { name: 'Gaios', cpuProfiles };
  const { servers, address } = await startGaiosServers(
    build,
    plan.folder,
    new URL('live-server.js', import.meta.url),
  );
  const child = launch(build, new URL('live-child.js', import.meta.url), 'callers');
  const options = { clients: CLIENTS, groups: 1, warmMs: plan.settleMs, pids: [...servers.pids, child.pid] };
  const started: Started = {
    watch: (views) => child.ask('watch', plan.quick ? views / QUICK_SHARE : views, ASK_MS),
    delays: (ms) => child.ask('delays', ms, ms + ASK_MS),
    load: async (measureMs) =>
      figuresOf(await child.ask('load', { ...options, measureMs }, measureMs + ASK_MS)),
    stop: () => child.stop().then(() => servers.stop()),
  };
  await orStop(started, child.ask('start', { address, store }, ASK_MS));
  return started;
};

const side = (plan: Plan, store: Store, name: string, views: number): Side<unknown> => ({
  name,
  start: async () => {
    const { watch, load, stop } = await start(plan, store, views > 0 ? plan.cpuProfiles : undefined);
    const prepare = async (): Promise<Load> => {
      await watch(views);
      await warmRow(plan, CLIENTS, load);
      return () => load(plan.turnMs);
    };
    return { prepare, stop };
  },
});

const measureDelays = async (plan: Plan, store: Store, round: number, samples: Samples): Promise<void> => {
  const rowOf = (views: number): string => `machine/live/${store}/delay/${views}`;
  const wanted = [FEW, MANY].filter((views) => plan.wants(rowOf(views)));
  if (wanted.length === 0) return;
  const { watch, delays, stop } = await start(plan, store, plan.cpuProfiles);
  try {
    for (const views of wanted) {
      plan.say(`${rowOf(views)} (round ${round + 1} of ${plan.rounds})`);
      await watch(views);
      await delays(plan.rowWarmMs);
      const found = await delays(plan.turns * plan.turnMs);
      samples.add({ ...noFigures, ...found, row: rowOf(views), round, value: found.p99Ms });
    }
  } finally {
    await stop();
  }
};

export const runLive = async (plan: Plan, samples: Samples, comparisons: Comparisons): Promise<void> => {
  for (const store of ['memory', 'sqlite'] as const) {
    const id = `machine/live/${store}/c100`;
    const sides = [side(plan, store, 'own', MANY), side(plan, store, 'no live views', 0)];
    if (plan.wants(id)) await compareInTurns(plan, [{ id }], sides, comparisons);
    for (let round = 0; round < plan.rounds; round++) await measureDelays(plan, store, round, samples);
  }
};
