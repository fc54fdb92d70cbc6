/** The recipes on a copy of production. */

import { Queue } from '@gaios/recipes';
import { expect, test } from '@jest/globals';
import { start } from './stage.ts';

test('with effects off, no worker gets a job, and waiting workers go on once effects are on', async () => {
  const { cluster, run, failureOf } = await start({ node: {} });
  await run(new Queue(cluster.node(1), 'mails').add('to a customer'));
  const restart = async (performEffects) => {
    await run(cluster.stop(1));
    await run(cluster.boot(1, { performEffects }));
    await cluster.advance(3_000);
  };
  await restart(false);

  const [done, client] = [[], await cluster.connect()];
  const queues = [cluster.node(1), client].map((caller) => new Queue(caller, 'mails'));
  const working = queues.map((queue) => queue.work((job) => done.push([job.body, job.attempt])));
  expect(await failureOf(queues[1].take({ timeoutMs: 5_000 }))).toMatchObject({ code: 'TIMEOUT' });
  const byHand = {
    queue: 'mails',
    visibilityMs: 1_000,
    ticket: 'lease/1',
    seen: 0,
  };
  expect(await failureOf(client.machine(99_000_002).take(byHand))).toMatchObject({ code: 'EFFECTS_OFF' });
  expect([done, await run(queues[0].counts())]).toMatchObject([[], { ready: 1, taken: 0 }]);

  await restart(true);
  await cluster.until('the job is done', () => done.length > 0);
  expect(done).toEqual([['to a customer', 1]]);
  await run(Promise.all([client.close(), ...working]));
  await cluster.close();
});
