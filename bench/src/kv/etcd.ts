/**
 * Measures etcd beside the key-value example, if etcd is installed. Three members run on loopback with their defaults
 * (fsync on). All requests go to the leader, as gRPC calls from one Node process (etcd-child.ts).
 */

import { Child } from '../harness/child.ts';
import { sampleOf } from '../cluster/rows.ts';
import { persistently } from '../harness/disturbance.ts';
import type { EtcdLoad } from './etcd-child.ts';
import type { BaselineMeter } from '../harness/baselines.ts';
import type { LoadResult } from '../harness/load.ts';
import type { Plan } from '../harness/plan.ts';
import type { Sample, Samples } from '../harness/samples.ts';
import { etcdVersion, NO_ETCD, startEtcd } from '../peers/etcd.ts';

const VALUE_BYTES = 100;
const ASK_MS = 20_000;

/** Returns a remark: the version of etcd, or why it was not measured. */
export const measureEtcd = async (
  plan: Plan,
  round: number,
  meter: BaselineMeter,
  samples: Samples,
): Promise<string> => {
  const version = await etcdVersion();
  if (version === undefined) return NO_ETCD;
  const { floors, found } = await meter.around(plan.baselineMs, false, () =>
    persistently(plan.say, () => measureAll(plan, round)),
  );
  for (const sample of found) samples.add({ ...sample, round, floors });
  return `${version}: three members with their defaults, asked at the leader by gRPC calls from one Node process`;
};

const rowsOf = (plan: Plan): { id: string; command: EtcdLoad['command']; clients: number }[] =>
  [1, 100, 1000]
    .flatMap((clients) =>
      (['put', 'get'] as const).map((command) => ({
        id: `kv/etcd/${command}/c${clients}`,
        command,
        clients,
      })),
    )
    .filter(({ id }) => plan.wants(id));

const measureAll = async (plan: Plan, round: number): Promise<Omit<Sample, 'round' | 'floors'>[]> => {
  const { servers, leaderUrl: url } = await startEtcd(plan.folder);
  const client = new Child(new URL('etcd-child.js', import.meta.url), 'client of etcd');
  try {
    const found: Omit<Sample, 'round' | 'floors'>[] = [];
    for (const { id, command, clients } of rowsOf(plan)) {
      plan.say(`${id} (round ${round + 1} of ${plan.rounds})`);
      const { rowWarmMs: warmMs, measureMs } = plan;
      const load: EtcdLoad = { url, command, clients, groups: 1, warmMs, measureMs, pids: servers.pids };
      const result = await client.ask<LoadResult>('load', load, warmMs + measureMs + ASK_MS);
      const note = result.errors === 0 ? {} : { note: `${result.errors} errors: ${result.firstError}` };
      found.push({ ...sampleOf({ id, batch: 1, valueBytes: VALUE_BYTES }, result), ...note });
    }
    return found;
  } finally {
    await client.stop();
    await servers.stop();
  }
};
