/** Waits on virtual time for a condition that is costly, such as one on a status. `cluster.until` tests it after each event. */

import type { TestCluster } from '@gaios/testkit/cluster';

const EVERY_MS = 100;
const LIMIT_MS = 120_000;

export const poll = async (cluster: TestCluster, what: string, condition: () => boolean): Promise<void> => {
  for (let waitedMs = 0; !condition(); waitedMs += EVERY_MS) {
    if (waitedMs >= LIMIT_MS) throw new Error(`not in time: ${what}\n${JSON.stringify(cluster.status())}`);
    await cluster.advance(EVERY_MS);
  }
};
