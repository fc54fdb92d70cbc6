import { randomUUID } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { StrictMachine } from '../../../../node/src/index.ts';
import { start } from '@gaios/test-harness/kinds';

const shopWith = (initial) =>
  class Shop extends StrictMachine {
    static smId = 1;
    state = { value: initial(), sold: 0 };
    sell = this.command(() => ++this.state.sold);
  };

test.each([
  ['Date.now()', () => Date.now()],
  ['the year', () => new Date().getUTCFullYear()],
  ['Intl', () => new Intl.DateTimeFormat('en', { timeZone: 'UTC', weekday: 'long' }).format()],
  ['the uptime in days', () => Math.floor(process.uptime() / 86_400)],
  ['Math.random()', () => Math.random()],
  ['an imported source of chance', () => randomUUID()],
])('in development, %s in the initial state is caught at the first call', async (_, initial) => {
  const { list: shop, failure } = await start(shopWith(initial), { voters: 1 });
  expect(await failure(shop.sell())).toMatchObject({
    code: 'NOT_DETERMINISTIC',
    message: expect.stringMatching(/Shop.sell .*initial `state` depends on the clock or on chance/),
  });
});

test('a fixed date is no mistake, nor is a constructor that needs arguments', async () => {
  const Fixed = shopWith(() => new Date(5));
  class WithArguments extends Fixed {
    constructor({ directory }) {
      super();
      this.state.value = typeof directory;
    }
  }
  for (const Shop of [Fixed, WithArguments]) {
    const { list: shop, done } = await start(Shop, { voters: 1 });
    expect(await done(shop.sell())).toBe(1);
  }
});

test('in production, the replicas are found to differ, and the message names the initial state', async () => {
  const run = await start(shopWith(randomUUID), { node: { development: false } });
  await run.done(run.list.sell());
  await run.cluster.advance(10_000);
  expect(run.leader.status().groups[0].forks[0].text).toMatch(
    /no state has a majority.*chance in the initial state/,
  );
});
