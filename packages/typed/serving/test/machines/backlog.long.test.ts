import { describe, expect, test } from '@jest/globals';
import { z } from 'zod';
import { range, start } from '@gaios/test-harness/kinds';
import { strictKinds } from '@gaios/test-harness/strict';

const LIMIT = 20;

describe.each(strictKinds)('the full outbox of a %s', (_, Numbers) => {
  class Orders extends Numbers {
    limit = this.command(z.int(), (effectsMax) => this.setLimits({ effectsMax }));
    place = this.command(z.int(), (steps) => void this.step.add(steps));
    book = this.command(z.int(), (steps) => {
      this.put('booked', this.numberOf('booked') + 1);
      if (steps > 1) this.step.add(steps - 1);
    });
    step = this.effect();
  }

  const filled = async (steps) => {
    const run = await start(Orders);
    await run.done(run.list.limit(LIMIT));
    await run.done(Promise.all(range(LIMIT).map(() => run.list.place(steps))));
    expect(await run.failure(run.list.place(steps))).toMatchObject({ code: 'BACKLOG_FULL' });
    return run;
  };

  test.each([
    ['adds no effect', 1],
    ['adds the next effect', 3],
  ])('drains if the performer books its result with a command that %s', async (_what, steps) => {
    const { cluster, done, status } = await filled(steps);
    for (const nodeId of [1, 2, 3]) await cluster.restart(nodeId);
    let attempts = 0;
    for (const node of cluster.nodes)
      node.perform(Orders, 'step', async (left) => {
        attempts++;
        await node.machine(Orders).book(left);
      });
    await cluster.advance(20_000);
    expect(status(cluster.node(1)).effects).toBe(0);
    expect(await done(cluster.node(1).machine(Orders).all())).toEqual({ booked: LIMIT * steps });
    expect(attempts).toBe(LIMIT * steps);
  });

  test('lets a command raise the limit, and goes on refusing those that add to it', async () => {
    const { list: orders, done, failure, status } = await filled(1);
    await done(orders.limit(LIMIT + 1));
    await done(orders.place(1));
    expect(await failure(orders.place(1))).toMatchObject({ code: 'BACKLOG_FULL' });
    expect(status().isBacklogFull).toBe(true);
  });
});
