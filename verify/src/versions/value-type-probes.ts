/** The type of a value on a thread, across an upgrade. The simulator has no threads, so the nodes share a simulated one. */

import { StateMachine } from '@gaios/sm-base';
import { ThreadPool } from '@gaios/threads/internal';
import { TestCluster } from '../link/typed-link.ts';
import { keepClusterVersion, speakAsLastRelease } from '../harness/last-release.ts';
import { expectEqual } from '../harness/probe.ts';
import { SimulatedWorker } from '../harness/simulated-worker.ts';

class Types extends StateMachine<void> {
  readonly smId = 1;
  readonly #types: string[] = [];

  execute(value: Uint8Array): void {
    this.#types.push(Buffer.isBuffer(value) ? 'Buffer' : 'Uint8Array');
  }

  override query(): string {
    return this.#types.join(', ');
  }
}

const valueTypes = async (): Promise<void> => {
  let [isOld, incarnations] = [true, 0];
  const cluster = new TestCluster({
    stateMachines: (groupIdx) => pool.machinesFor(groupIdx, '', incarnations++),
  });
  const pool: ThreadPool = new ThreadPool({
    threads: { module: 'types.mjs', count: 1 },
    dataDir: undefined,
    telemetry: { log: () => {} } as never,
    limitMs: () => 0,
    startWorker: (data) => new SimulatedWorker(cluster.clock, data, () => [new Types()]) as never,
  });
  const propose = (): Promise<unknown> => cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1));
  speakAsLastRelease(cluster.network, (nodeId) => isOld && nodeId === 3);
  const raisedTo = (version: number): Promise<unknown> =>
    cluster.until('the upgrade', () => cluster.node(1).status().groups[0]?.clusterVersion === version);
  const upgrade = keepClusterVersion(1);
  try {
    await cluster.complete(pool.start());
    await cluster.startAll();
    await propose();
    upgrade();
    await raisedTo(2);
    await propose();
    isOld = false;
    await raisedTo(3);
    await propose();
    // This node executes all three values again.
    await cluster.restart(2);
    for (const node of cluster.nodes) {
      const { result } = await cluster.complete(node.read(0, 1, undefined));
      expectEqual(`the types on node ${node.nodeId}`, result, 'Buffer, Uint8Array, Buffer');
    }
  } finally {
    upgrade();
    await cluster.close();
    await cluster.complete(pool.close());
  }
};

export const valueTypeProbes = { valueTypes } as const;
