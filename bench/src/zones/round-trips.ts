/** The rows `zones/far/…`: how long single calls take if the nodes are so far apart that round trips count most. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Build } from '../harness/builds.ts';
import type { Comparisons, Figures } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { leftOut, programVersion } from '../harness/programs.ts';
import { mean, median } from '../harness/statistics.ts';
import { compareInTurns, ownSides, type Running } from '../harness/turns.ts';
import { withRelay } from '../peers/relay.ts';
import { startEtcdStore, startGaiosStore, type Store } from './stores.ts';

const ROUND_TRIP_MS = 100;
/** The times hardly vary, so few calls are enough. */
const TURNS_MAX = 3;
const CALLS_PER_TURN = 2;

interface Row {
  readonly id: string;
  readonly work: 'write' | 'read';
  readonly place: Parameters<Store['connect']>[0];
  readonly callers: number;
  /** Each call is the first of a new client, and its time includes connecting. */
  readonly isFirst: boolean;
}

const rowOf = (work: Row['work'], place: Row['place'], callers = 1): Row => ({
  id: `zones/far/${work}/${place}/c${callers}`,
  work,
  place,
  callers,
  isFirst: false,
});

const ROWS: readonly Row[] = [
  rowOf('write', 'leader'),
  rowOf('write', 'follower'),
  rowOf('write', 'client'),
  { ...rowOf('write', 'client'), id: 'zones/far/write/first', isFirst: true },
  rowOf('read', 'leader'),
  rowOf('read', 'follower'),
  rowOf('read', 'follower', 8),
  rowOf('read', 'client'),
];

const timed = async (call: () => Promise<unknown>): Promise<number> => {
  const beganMs = performance.now();
  await call();
  return performance.now() - beganMs;
};

const turn = async (calls: readonly (() => Promise<unknown>)[]): Promise<Figures> => {
  const times: number[] = [];
  const repeat = async (call: () => Promise<unknown>): Promise<void> => {
    for (let count = 0; count < CALLS_PER_TURN; count++) {
      // Callers that begin together would share their round trips.
      if (calls.length > 1) await sleep(Math.random() * ROUND_TRIP_MS);
      times.push(await timed(call));
    }
  };
  await Promise.all(calls.map(repeat));
  return { rate: (1000 * calls.length) / mean(times), p50Ms: median(times), p99Ms: NaN, cpuMsPerOp: NaN };
};

const running = (store: Store): Running<Row> => {
  const closes: (() => unknown)[] = [];
  const callOf = async ({ work, place }: Row): Promise<() => Promise<unknown>> => {
    const caller = await store.connect(place);
    closes.push(() => caller.close());
    return () => caller[work]();
  };
  return {
    prepare: async (row) => {
      const calls = row.isFirst
        ? [async () => (await callOf(row))()]
        : await Promise.all(Array.from({ length: row.callers }, () => callOf(row)));
      // A client finds the leader during its first calls.
      for (let count = row.place === 'client' && !row.isFirst ? 3 : 1; count > 0; count--) await turn(calls);
      return () => turn(calls);
    },
    stop: async () => {
      await Promise.all(closes.map((close) => close()));
      await store.stop();
    },
  };
};

/** Returns remarks. */
export const runRoundTrips = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<string[]> => {
  const rows = ROWS.filter(({ id }) => plan.wants(id));
  if (rows.length === 0) return [];
  const { folder, peers } = plan;
  const { etcd } = peers;
  const remark = await withRelay(ROUND_TRIP_MS, (fromAfar) => {
    const sides = ownSides(builds, (build) => startGaiosStore(build, folder, fromAfar).then(running));
    if (etcd !== undefined)
      sides.push({
        name: 'etcd',
        isPeer: true,
        start: () => startEtcdStore(etcd, folder, fromAfar).then(running),
      });
    return compareInTurns({ ...plan, turns: Math.min(plan.turns, TURNS_MAX) }, rows, sides, comparisons);
  });
  if (etcd === undefined) return [remark, ...leftOut(plan, 'etcd', ['etcd'])];
  return [remark, `etcd ${programVersion(etcd)}: three members with their defaults.`];
};
