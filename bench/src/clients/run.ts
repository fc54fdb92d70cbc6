/** `bench clients`: the map and the lock for callers outside the cluster, in turns with etcd. Both are asked at the leader. */

import { Cluster } from '../cluster/cluster.ts';
import { figuresOf, WARM_TIMES } from '../cluster/rows.ts';
import { Child, profiled } from '../harness/child.ts';
import type { Comparisons } from '../harness/comparisons.ts';
import type { LoadResult } from '../harness/load.ts';
import type { Plan } from '../harness/plan.ts';
import { compareInTurns, type Side } from '../harness/turns.ts';
import { etcdVersion, NO_ETCD, startEtcd } from '../peers/etcd.ts';
import type { Work } from './caller-child.ts';
import type { System } from './connections.ts';

interface Row {
  readonly id: string;
  readonly work: Work;
  readonly clients: number;
}

interface Served {
  readonly address: string;
  readonly pids: readonly number[];
  readonly stop: () => Promise<void>;
}

const KEYS = 10_000;
const KEYS_QUICK = 200;
/** This limit only detects hangs. */
const ASK_MS = 120_000;

const rowOf = (work: Work, clients: number): Row => ({ id: `clients/${work}/c${clients}`, work, clients });
const all = [
  rowOf('set', 100),
  rowOf('get', 100),
  rowOf('lock', 100),
  rowOf('watch', 100),
  rowOf('watch', 1),
];

const starters: Record<System, (plan: Plan) => Promise<Served>> = {
  Gaios: async ({ folder: parentFolder, pin, cpuProfiles }) => {
    const nodeChild = new URL('node-child.js', import.meta.url);
    const cluster = await Cluster.start({ parentFolder, pin, cpuProfiles, groups: 1, leader: 1, nodeChild });
    return { address: `127.0.0.1:${cluster.port}`, pids: cluster.pids, stop: () => cluster.stop() };
  },
  etcd: async ({ folder }) => {
    const { servers, leaderUrl } = await startEtcd(folder);
    return { address: leaderUrl, pids: servers.pids, stop: () => servers.stop() };
  },
};

const sideOf = (plan: Plan, system: System): Side<Row> => ({
  name: system,
  start: async () => {
    const { address, pids, stop } = await starters[system](plan);
    const flags = profiled(system === 'Gaios' ? plan.cpuProfiles : undefined);
    const callers = new Child(new URL('caller-child.js', import.meta.url), `callers of ${system}`, flags);
    await callers.ask('start', { system, address, keyCount: plan.quick ? KEYS_QUICK : KEYS }, ASK_MS);
    // A turn counts only after all callers have got in line for the lock.
    const options = { groups: 1, warmMs: plan.warmMs / 2, pids: [...pids, callers.pid] };
    const load = (row: Row, measureMs: number): Promise<LoadResult> =>
      callers.ask('load', { ...row, ...options, measureMs }, measureMs + ASK_MS);
    await load(rowOf('set', 100), WARM_TIMES * plan.warmMs);
    return {
      prepare: async (row) => {
        await load(row, plan.rowWarmMs);
        return async () => figuresOf(await load(row, plan.turnMs));
      },
      stop: async () => {
        await callers.stop();
        await stop();
      },
    };
  },
});

/** Returns remarks. Throws if etcd is not installed. */
export const runClients = async (plan: Plan, comparisons: Comparisons): Promise<string[]> => {
  const rows = all.filter(({ id }) => plan.wants(id));
  if (rows.length === 0) return [];
  const version = await etcdVersion();
  if (version === undefined) throw new Error(NO_ETCD);
  await compareInTurns(plan, rows, [sideOf(plan, 'Gaios'), sideOf(plan, 'etcd')], comparisons);
  return [`${version}: three members with their defaults (fsync), asked at the leader by gRPC`];
};
