/** The rows of `bench cluster`, in turns with the floor, with other builds and with phxpaxos. */

import { Floor, FLOOR } from '../floor/floor.ts';
import type { Build } from '../harness/builds.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { LoadResult } from '../harness/load.ts';
import type { Plan } from '../harness/plan.ts';
import { leftOut } from '../harness/programs.ts';
import { compareInTurns, ownSides, type Running, type Side } from '../harness/turns.ts';
import { warmRow } from './warm-up.ts';
import { batchingsOf, Phxpaxos, type Batching } from '../peers/phxpaxos.ts';
import {
  clusterBlocks,
  figuresOf,
  SETTLE_MS,
  SMALL_BYTES,
  startCluster,
  WARM_TIMES,
  warmFor,
  warmingOf,
  type ClusterRow,
} from './rows.ts';
import type { ClusterLoad } from './serve-discard.ts';

/** The processes of Gaios, or those of the floor. */
interface Loaded {
  load(load: Omit<ClusterLoad, 'pids'>): Promise<LoadResult>;
  stop(): Promise<void>;
}

const FLOOR_CHILD = new URL('floor-child.js', import.meta.url);

const runningOf = (plan: Plan, loaded: Loaded): Running<ClusterRow> => ({
  prepare: async (row) => {
    await warmRow(warmingOf(plan, row), row.clients, (measureMs) =>
      loaded.load({ ...row, warmMs: 0, measureMs }).then(figuresOf),
    );
    const turn = { ...row, warmMs: SETTLE_MS, measureMs: plan.turnMs };
    return async () => figuresOf(await loaded.load(turn), row.batch);
  },
  stop: () => loaded.stop(),
});

/** The floor and phxpaxos have three nodes and plain calls. They forward no proposals, so the node that is asked must lead. */
const suitsFloor = ({ leader, voters, hasExecuteBatch, batch, carries }: ClusterRow): boolean =>
  leader === 1 && voters === 3 && !hasExecuteBatch && batch === 1 && carries === undefined;

const suitsPhxpaxos = (row: ClusterRow): boolean => suitsFloor(row) && row.valueBytes === SMALL_BYTES;

/** The floor has so little code that each row's own warm-up is enough. */
const floorSide = (plan: Plan, groups: number): Side<ClusterRow> => ({
  name: FLOOR,
  isPeer: true,
  measures: suitsFloor,
  start: async () => {
    const floor = await Floor.start({ parentFolder: plan.folder, child: FLOOR_CHILD, groups });
    return runningOf(plan, {
      load: (load) => floor.ask('load', { ...load, pids: floor.pids }, load.warmMs + load.measureMs),
      stop: () => floor.stop(),
    });
  },
});

const phxpaxosSide = (plan: Plan, program: string, groups: number): Side<ClusterRow> => ({
  name: 'phxpaxos',
  isPeer: true,
  measures: suitsPhxpaxos,
  start: async () => {
    const phxpaxos = await Phxpaxos.start(program, groups, plan.folder);
    return {
      prepare: async (row) => {
        const turn = { ...row, warmMs: SETTLE_MS, measureMs: plan.turnMs };
        const load = async (batching: Batching) => figuresOf(await phxpaxos.load({ ...turn, ...batching }));
        const batchings = batchingsOf(groups, row.clients);
        await load(batchings[0]!);
        const tried: (Batching & { rate: number })[] = [];
        for (const batching of batchings) tried.push({ ...batching, rate: (await load(batching)).rate });
        const { batch, delayMs } = tried.reduce((best, each) => (each.rate > best.rate ? each : best));
        plan.say(
          `  phxpaxos has ${batch === 1 ? 'no batches' : `batches of ${batch}, which wait for ${delayMs} ms`}`,
        );
        return () => load({ batch, delayMs });
      },
      stop: () => phxpaxos.stop(),
    };
  },
});

/** Returns remarks. */
export const compareCluster = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<string[]> => {
  const { phxpaxos } = plan.peers;
  const blocks = clusterBlocks(plan);
  // The default run and `headline` have no time for the floor.
  const hasFloor = plan.named && !plan.isHeadline && !plan.alone;
  for (const rows of plan.isInTurns('cluster') ? blocks : []) {
    const first = rows[0]!;
    const sides = ownSides(builds, async (build) => {
      const cluster = await startCluster(plan, build, first);
      const warmUp = Array.from({ length: WARM_TIMES }, () => () => warmFor(cluster, first, plan.warmMs));
      return { warmUp, ...runningOf(plan, cluster) };
    });
    if (hasFloor) sides.push(floorSide(plan, first.groups));
    if (phxpaxos !== undefined) sides.push(phxpaxosSide(plan, phxpaxos, first.groups));
    await compareInTurns(plan, rows, sides, comparisons);
  }
  return plan.named && blocks.flat().some(suitsPhxpaxos) ? leftOut(plan, 'phxpaxos', ['phxpaxos']) : [];
};
