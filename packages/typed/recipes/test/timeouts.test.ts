/** What the timeout of a wait says about its cause. */

import { Locks, Queue } from '@gaios/recipes';
import { expect, test } from '@jest/globals';
import { start } from './stage.ts';

test('a timeout tells a missing quorum from a lock that is held', async () => {
  const { cluster, run, failureOf } = await start({ voters: 3 });
  const [node, options] = [cluster.node(1), { timeoutMs: 4_000 }];
  const locks = new Locks(node);
  await run(new Locks(cluster.node(2)).acquire('held'));
  const held = await failureOf(locks.acquire('held', options));
  expect([held.code, held.message]).toEqual(['TIMEOUT', expect.not.stringContaining('cluster')]);
  for (const nodeId of [2, 3]) cluster.crash(nodeId);
  await cluster.advance(20_000);
  for (const call of [
    () => locks.acquire('free', options),
    () => locks.tryAcquire('free', options),
    () => new Queue(node, 'mails').take(options),
  ])
    expect(await failureOf(call())).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringMatching(/quorum.*not up: 2, 3/),
      cause: { code: 'NO_QUORUM' },
    });
  await cluster.close();
});
