/**
 * Restores a backup with `gaios checkpoint import`, and starts a node on it that has only the newest code. The release must
 * take effect, and the messages that were under way must arrive.
 */

import { TestCluster } from '@gaios/testkit/cluster';
import { expectEqual } from '@gaios/verify/harness/probe';
import { restoreInto } from '@gaios/verify/harness/restored-disks';
import { LEDGER, type Counting } from './editions.ts';
import type { Backup } from './workload.ts';

/** @throws SimViolation */
export const checkRestore = async ({ archive, groupCount, bookings, release }: Backup): Promise<void> => {
  const cluster = new TestCluster({ voters: 1, groupCount, machines: release });
  try {
    await restoreInto(cluster, archive);
    await cluster.startAll();
    const node = cluster.node(1);
    const needsWord = (): boolean => node.status().releases?.waiting?.reason === 'confirmation';
    await cluster.advance(2_000);
    if (needsWord())
      await cluster.complete(node.machineAdmin(LEDGER, { groupIdx: 0 }).upgrade({ confirm: true }));
    await cluster.waitForRelease();
    await cluster.advance(2_000);
    const sums = { bookings: 0, cents: 0 };
    for (const { groupIdx, machines = [] } of node.status().groups)
      for (const { smId } of machines) {
        const counters = await cluster.complete(
          (node.machine(smId, { groupIdx }) as unknown as Counting).counters(),
        );
        sums.bookings += counters['bookings'] ?? 0;
        sums.cents += counters['cents'] ?? 0;
      }
    expectEqual('the restored machines', sums, { bookings, cents: 0 });
  } finally {
    await cluster.close();
  }
};
