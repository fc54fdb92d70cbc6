/** The rows of `bench cluster`, in turns with other builds and with phxpaxos. */

import type { Build } from '../harness/builds.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { leftOut } from '../harness/programs.ts';
import { compareInTurns, orStop, ownSides, type Running, type Side } from '../harness/turns.ts';
import { warmRow } from './warm-up.ts';
import { batchingsOf, Phxpaxos, type Batching } from '../peers/phxpaxos.ts';
import { Cluster } from './cluster.ts';
import { clusterBlocks, figuresOf, SETTLE_MS, SMALL_BYTES, warmUp, type ClusterRow } from './rows.ts';

type Shape = Omit<ClusterRow, 'id'>;

const startGaios = async (plan: Plan, build: Build, { groups, leader }: Shape): Promise<Running<Shape>> => {
  const cluster = await Cluster.start({ ...build, parentFolder: plan.folder, pin: plan.pin, groups, leader });
  await orStop(cluster, warmUp(plan, cluster, groups));
  return {
    prepare: async (row) => {
      await warmRow(plan, row.clients, (measureMs) =>
        cluster.load({ ...row, warmMs: 0, measureMs }).then(figuresOf),
      );
      const turn = { ...row, warmMs: SETTLE_MS, measureMs: plan.turnMs };
      return async () => figuresOf(await cluster.load(turn), row.batch);
    },
    stop: () => cluster.stop(),
  };
};

/** phxpaxos forwards no proposals: the node that is asked proposes them itself. */
const suitsPhxpaxos = ({ leader, batch, valueBytes }: Shape): boolean =>
  leader === 1 && batch === 1 && valueBytes === SMALL_BYTES;

const phxpaxosSide = (plan: Plan, program: string, groups: number): Side<Shape> => ({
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
  for (const rows of plan.isInTurns('cluster') ? blocks : []) {
    const first = rows[0]!;
    const sides = ownSides(builds, (build) => startGaios(plan, build, first));
    if (phxpaxos !== undefined) sides.push(phxpaxosSide(plan, phxpaxos, first.groups));
    await compareInTurns<ClusterRow>(plan, rows, sides, comparisons);
  }
  return plan.named && blocks.flat().some(suitsPhxpaxos) ? leftOut(plan, 'phxpaxos', ['phxpaxos']) : [];
};
