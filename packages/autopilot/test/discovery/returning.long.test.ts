/** A node that returns with its data, after its cluster has replaced it. */

import { expect, test } from '@jest/globals';
import { addressOf } from '../../../testkit/src/platform/discovery.ts';
import { sleep } from '../../../engine/src/util/sleep.ts';
import { cluster, start } from '../autopilot/cluster.ts';

test.each([
  ['is slow', () => sleep(cluster.clock, 3_500)],
  ['fails', () => Promise.reject(new Error('rate exceeded'))],
])('it joins anew although its first lookup %s', async (_, first) => {
  await start({ groupCount: 1, node: { tuning: { replaceAfterMs: 10_000 } } });
  await cluster.scale(4);
  cluster.crash(4);
  await cluster.until('it is forgotten', () => cluster.node(1).showMembership(0).members.length === 3);
  await cluster.advance(1_000);
  let calls = 0;
  const discover = async () => {
    if (calls++ === 0) await first();
    return [1, 2, 3, 4].map(addressOf);
  };
  expect((await cluster.complete(cluster.boot(4, { discover, listenAddress: addressOf(4) }))).nodeId).toBe(5);
});
