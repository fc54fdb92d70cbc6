/** `bench clients`: callers outside the cluster. The map and the lock, in turns with etcd. */

import { figuresOf, SETTLE_MS } from '../cluster/rows.ts';
import type { Build } from '../harness/builds.ts';
import type { Comparisons, Figures } from '../harness/comparisons.ts';
import type { Plan } from '../harness/plan.ts';
import { leftOut, programVersion } from '../harness/programs.ts';
import { compareInTurns, ownSides, type Side } from '../harness/turns.ts';
import { startEtcd } from '../peers/etcd.ts';
import { runH2load } from '../peers/h2load.ts';
import type { Work } from './caller-child.ts';
import { serverWithCallers, withCallers, type Callers } from './callers.ts';

interface Row {
  readonly id: string;
  readonly work: Work;
  readonly clients: number;
}

const KEYS = 10_000;
const KEYS_QUICK = 200;

const rowOf = (work: Work, clients: number): Row => ({ id: `clients/${work}/c${clients}`, work, clients });
const all = [
  rowOf('set', 100),
  rowOf('get', 100),
  rowOf('lock', 100),
  rowOf('watch', 100),
  rowOf('watch', 1),
];

/** The other rows need several requests in a row, which h2load cannot make. */
const suitsH2load = ({ work }: Row): boolean => work === 'set' || work === 'get';

const etcdSide = (plan: Plan, etcd: string, callers: Callers): Side<Row> => ({
  name: 'etcd under Node.js',
  isPeer: true,
  start: async () => {
    const { servers, leaderUrl: address } = await startEtcd(etcd, plan.folder);
    return withCallers(plan, servers, { ...callers, start: { ...callers.start, system: 'etcd', address } });
  },
});

const h2loadSide = (plan: Plan, etcd: string, program: string): Side<Row> => ({
  name: 'etcd under h2load',
  isPeer: true,
  measures: suitsH2load,
  start: async () => {
    const { servers, leaderUrl: url } = await startEtcd(etcd, plan.folder);
    const options = { program, url, folder: servers.folder, pids: servers.pids, warmMs: SETTLE_MS };
    const load = async ({ work, clients }: Row, measureMs: number): Promise<Figures> =>
      figuresOf(await runH2load({ ...options, isWrite: work === 'set', clients, measureMs }));
    return {
      prepare: async (row) => {
        await load(row, plan.rowWarmMs);
        return () => load(row, plan.turnMs);
      },
      stop: () => servers.stop(),
    };
  },
});

/** Returns remarks. */
export const runClients = async (
  plan: Plan,
  builds: readonly Build[],
  comparisons: Comparisons,
): Promise<string[]> => {
  const rows = all.filter(({ id }) => plan.wants(id));
  if (rows.length === 0) return [];
  const callers = {
    program: new URL('caller-child.js', import.meta.url),
    start: { keyCount: plan.quick ? KEYS_QUICK : KEYS },
  };
  const sides = ownSides<Row>(builds, (build) => serverWithCallers(plan, build, callers));
  const remarks = leftOut(plan, 'etcd', ['etcd']);
  const { etcd, h2load } = plan.peers;
  if (etcd !== undefined) {
    sides.push(etcdSide(plan, etcd, callers));
    if (h2load !== undefined) sides.push(h2loadSide(plan, etcd, h2load));
    remarks.push(`etcd ${programVersion(etcd)}: three members with their defaults, asked at the leader.`);
    if (rows.some(suitsH2load)) remarks.push(...leftOut(plan, 'etcd under a native client', ['h2load']));
  }
  await compareInTurns(plan, rows, sides, comparisons);
  return remarks;
};
