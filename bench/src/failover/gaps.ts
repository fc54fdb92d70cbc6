/** `pnpm bench failover`: how long a client waits when the leader stops, is killed or freezes, in turns with etcd. */

import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { NODE_IDS, type Cluster } from '../capacity/cluster.ts';
import { positive } from '../harness/plan.ts';
import { peersOf } from '../harness/programs.ts';
import { median } from '../harness/statistics.ts';
import { EtcdClient } from '../peers/etcd-client.ts';
import { leads, startEtcd } from '../peers/etcd.ts';
import { connectTo, heartbeatMsOf, metricOf, printHead, printRow, withService } from './service.ts';

const FAULTS = { stops: 'SIGTERM', 'is killed': 'SIGKILL', freezes: 'SIGSTOP' } as const;
type Signal = (typeof FAULTS)[keyof typeof FAULTS];

const PAUSE_MS = 10;
/** The time before the fault varies, so that the fault keeps no step with heartbeats or pings. */
const WARM_MS = [500, 750] as const;
/** More than one, since an answer may have been on its way at the fault. */
const WRITES_AFTER = 10;
const ETCD_REPEAT_MS = 20;
/** This limit only detects hangs. */
const ETCD_REPEATS_MAX = 3_000;

/** The longest time between two acknowledged writes of one caller, from the start of the fault until after its end. */
const gapOf = async (write: () => Promise<unknown>, fault: () => Promise<unknown>): Promise<number> => {
  await write();
  const seen = { gapMs: 0, writesLeft: Infinity };
  const writing = async (): Promise<void> => {
    for (let lastMs = performance.now(); seen.writesLeft > 0; lastMs = performance.now()) {
      await sleep(PAUSE_MS);
      await write();
      seen.writesLeft--;
      seen.gapMs = Math.max(seen.gapMs, performance.now() - lastMs);
    }
  };
  const failing = async (): Promise<void> => {
    await sleep(randomInt(...WARM_MS));
    seen.gapMs = 0;
    await fault();
    seen.writesLeft = WRITES_AFTER;
  };
  await Promise.all([writing(), failing()]);
  return seen.gapMs;
};

const gaiosGap = async (cluster: Cluster, signal: Signal): Promise<number> => {
  await cluster.settle();
  const { client, shop } = await connectTo(cluster);
  let leader = 0;
  const fault = async (): Promise<void> => {
    await cluster.until('a node leads', async () => {
      leader = NODE_IDS[(await metricOf(cluster, 'gaios_groups_led')).indexOf(1)] ?? 0;
      return leader !== 0;
    });
    return signal === 'SIGSTOP' ? cluster.freeze(leader) : cluster.stop(leader, signal);
  };
  const gapMs = await gapOf(() => shop.pay(0), fault);
  await client.close();
  await cluster.stop(leader, 'SIGKILL');
  await cluster.start(leader);
  return gapMs;
};

/** Sends a write to one member after the other, and takes the first answer. So no timeout of a client adds to etcd's gap. */
const putAnywhere = async (clients: EtcdClient[]): Promise<void> => {
  const puts: Promise<unknown>[] = [];
  while (puts.length < ETCD_REPEATS_MAX) {
    puts.push(clients[0]!.put('key', Buffer.from('value')).then(() => true));
    if (await Promise.any([...puts, sleep(ETCD_REPEAT_MS, false)])) return;
    clients.push(clients.shift()!);
  }
  throw new Error('no member of etcd accepts a write');
};

const etcdGap = async (
  program: string,
  folder: string,
  timeoutMs: number,
  signal: Signal,
): Promise<number> => {
  const tuning = { 'election-timeout': timeoutMs, 'heartbeat-interval': heartbeatMsOf(timeoutMs) };
  const { servers, members } = await startEtcd(program, folder, tuning);
  const clients = [...members.keys()].map((url) => new EtcdClient(url));
  const fault = async (): Promise<unknown> => {
    for (const [url, member] of members) {
      if (!(await leads(url))) continue;
      member.kill(signal);
      return signal === 'SIGSTOP' ? undefined : once(member, 'exit');
    }
    throw new Error('etcd has lost its leader before the fault');
  };
  try {
    return await gapOf(() => putAnywhere(clients), fault);
  } finally {
    for (const client of clients) client.close();
    await servers.stop();
  }
};

const seconds = (ms: number): string => (ms / 1000).toFixed(2);
const cellOf = (gaps: readonly number[]): string =>
  `${seconds(median(gaps))} (${seconds(Math.min(...gaps))} to ${seconds(Math.max(...gaps))})`;

export const runFailover = async (args: string[]): Promise<void> => {
  const { values } = parseArgs({
    args,
    options: {
      timeouts: { type: 'string', default: '1000,250' },
      rounds: { type: 'string' },
      etcd: { type: 'string' },
      dir: { type: 'string', default: tmpdir() },
    },
  });
  const timeouts = values.timeouts.split(',').map((text) => positive('timeouts', text, 0));
  const rounds = positive('rounds', values.rounds, 5);
  const { etcd } = peersOf(['etcd'], values, process.env);
  printHead('election timeout', 'the leader', 'Gaios, s', ...(etcd === undefined ? [] : ['etcd, s']));
  for (const timeoutMs of timeouts)
    await withService({ parentFolder: values.dir, timeoutMs, records: 1 }, async (cluster) => {
      for (const [name, signal] of Object.entries(FAULTS)) {
        const own: number[] = [];
        const other: number[] = [];
        for (let round = 0; round < rounds; round++) {
          own.push(await gaiosGap(cluster, signal));
          if (etcd !== undefined) other.push(await etcdGap(etcd, values.dir, timeoutMs, signal));
        }
        printRow(`${timeoutMs / 1000} s`, name, cellOf(own), ...(etcd === undefined ? [] : [cellOf(other)]));
      }
    });
};
