/** What `bench failover` and `bench elections` share: a service with a given election timeout. */

import { connect, type Client } from '@gaios/client';
import { Cluster, NODE_IDS, PORT_COUNT } from '../capacity/cluster.ts';
import { BATCH, shops } from '../capacity/shops.ts';
import { freePorts, makeFolder, removeFolder, TOKEN } from '../harness/work-dir.ts';

type Shop = Record<'fill' | 'pay', (id: number) => Promise<unknown>>;

interface ServiceOptions {
  readonly parentFolder: string;
  readonly timeoutMs: number;
  readonly records: number;
  readonly checkpointEveryMs?: number;
}

export const heartbeatMsOf = (timeoutMs: number): number => Math.round(timeoutMs / 10);

export const printRow = (...cells: readonly (string | number)[]): void =>
  void process.stdout.write(`| ${cells.map((cell) => cell.toLocaleString('en-US')).join(' | ')} |\n`);

export const printHead = (...titles: readonly string[]): void => {
  printRow(...titles);
  printRow(...titles.map(() => '---'));
};

export const connectTo = async (cluster: Cluster): Promise<{ client: Client; shop: Shop }> => {
  const client = await connect(cluster.address('client', 1), { token: TOKEN });
  return { client, shop: client.machine(1) as unknown as Shop };
};

/** The value of a metric on each node. */
export const metricOf = (cluster: Cluster, name: string): Promise<number[]> =>
  Promise.all(
    NODE_IDS.map(async (nodeId) => {
      const text = await (await fetch(`http://${cluster.address('admin', nodeId)}/metrics`)).text();
      const value = new RegExp(`^${name}(?:\\{.*\\})? (\\S+)`, 'm').exec(text)?.[1];
      if (value === undefined) throw new Error(`node ${nodeId} has no metric ${name}`);
      return Number(value);
    }),
  );

export const withService = async <T>(
  { parentFolder, timeoutMs, records, checkpointEveryMs = 0 }: ServiceOptions,
  use: (cluster: Cluster) => Promise<T>,
): Promise<T> => {
  const folder = makeFolder(parentFolder);
  const cluster = new Cluster(folder, await freePorts(PORT_COUNT), {
    GAIOS_TUNING_ELECTION_TIMEOUT_MS: `${timeoutMs}`,
    GAIOS_TUNING_HEARTBEAT_INTERVAL_MS: `${heartbeatMsOf(timeoutMs)}`,
    GAIOS_TUNING_CHECKPOINT_EVERY_MS: `${checkpointEveryMs}`,
  });
  try {
    cluster.edit(shops['memory']!.source(1));
    await cluster.start(...NODE_IDS);
    const { client, shop } = await connectTo(cluster);
    for (let from = 0; from < records; from += BATCH) await shop.fill(from);
    await client.close();
    return await use(cluster);
  } finally {
    await Promise.all(NODE_IDS.map((nodeId) => cluster.stop(nodeId, 'SIGKILL')));
    await removeFolder(folder);
  }
};
