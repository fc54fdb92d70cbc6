/** Empty nodes whose `discover` function is slow, fails or hangs, and how often such a function is called. */

import { expect, test } from '@jest/globals';
import { addressOf, MemoryDiscovery } from '../../../testkit/src/platform/discovery.ts';
import { SeededRandom } from '../../../testkit/src/ports/seeded-random.ts';
import { VirtualClock } from '../../../testkit/src/ports/virtual-clock.ts';
import { Discovery } from '../../src/discovery/discovery.ts';
import { EmptyNode } from '../../src/discovery/empty-node.ts';
import { Lookup } from '../../src/discovery/lookup.ts';
import { sleep } from '../../../engine/src/util/sleep.ts';

const HOSTS = [1, 2, 3];
const ALL = HOSTS.map(addressOf);
const never = () => new Promise(() => {});
const refuse = () => Promise.reject(new Error('rate exceeded'));

/** Runs three empty nodes until one bootstraps. Gives whether one did, and what they waited for last. */
const run = async (limitMs, discover, advertised = addressOf) => {
  const [clock, random] = [new VirtualClock(), new SeededRandom(1)];
  const memory = new MemoryDiscovery(clock, random);
  const result = { bootstraps: false, reasons: [] };
  for (const host of HOSTS) {
    const plain = memory.networkOf({ host, clock, reaches: () => true }, () => []);
    const ask = (address, ...rest) =>
      plain.ask(address.startsWith('127.') ? addressOf(host) : address, ...rest);
    let calls = 0;
    const ports = { network: { ...plain, ask }, clock, random };
    const discovery = new Discovery(() => discover({ host, clock, call: calls++ }), ports, 5_000);
    await discovery.listen(addressOf(host));
    const node = new EmptyNode({
      options: { replicas: 3, tuning: { silentAfterMs: 5_000 } },
      clock,
      discovery,
      ownAddress: { advertised: advertised(host), spellings: [advertised(host)], update: () => {} },
      folder: { hasMet: () => false },
      hasBackups: () => Promise.resolve(false),
      onWait: (why) => (result.reasons[host - 1] = why),
    } as never);
    void node.run().then(() => (result.bootstraps = true));
  }
  await clock.runUntil(() => result.bootstraps, limitMs);
  return result;
};

test.each([
  ['are quick', 8_000, () => ALL],
  ['take three seconds', 20_000, ({ clock }) => sleep(clock, 3_000).then(() => ALL)],
  ['take 25 seconds', 120_000, ({ clock }) => sleep(clock, 25_000).then(() => ALL)],
  ['mostly fail', 40_000, ({ call }) => (call % 3 === 2 ? ALL : refuse())],
  ['hang once', 25_000, ({ host, call }) => (host === 3 && call === 0 ? never() : ALL)],
])('a cluster is bootstrapped if lookups %s', async (_, limitMs, discover) => {
  expect((await run(limitMs, discover)).bootstraps).toBe(true);
});

test.each(HOSTS)('no cluster is bootstrapped while node %i has only an old answer', async (stale) => {
  const { bootstraps, reasons } = await run(30_000, ({ host, call }) =>
    host === stale && call > 2 ? refuse() : ALL,
  );
  expect(bootstraps).toBe(false);
  expect(reasons[stale - 1]).toContain('rate exceeded');
});

test.each(HOSTS)('nor if a slow answer to node %i names a silent address', async (slow) => {
  const { bootstraps, reasons } = await run(30_000, ({ host, clock, call }) =>
    host === slow && call > 2 ? sleep(clock, 8_000).then(() => [...ALL, addressOf(4)]) : ALL,
  );
  expect(bootstraps).toBe(false);
  expect(reasons[slow - 1]).toContain('10.0.0.4:7100 does not answer');
});

test('nor at an address where each node reaches only itself', async () => {
  const { bootstraps, reasons } = await run(
    15_000,
    () => ALL,
    () => '127.0.0.1:7100',
  );
  expect(bootstraps).toBe(false);
  expect(reasons.join()).toContain('no other node has reached this one at 127.0.0.1:7100');
});

test.each([
  ['calm', 'answers', () => ALL, [5, 5]],
  ['urgent', 'answers', () => ALL, [290, 300]],
  ['urgent', 'fails', refuse, [20, 45]],
  ['urgent', 'hangs', never, [12, 20]],
])(
  'the calls in five minutes, if the need is %s and the function %s',
  async (need, _, answer, [min, max]) => {
    const clock = new VirtualClock();
    let calls = 0;
    const lookup = new Lookup(() => (calls++, answer()), { clock, random: new SeededRandom(1) }, 5_000);
    for (let ms = 0; ms < 300_000; ms += 250) {
      void lookup.refresh(need);
      await clock.advance(250);
    }
    expect(calls).toBeGreaterThanOrEqual(min);
    expect(calls).toBeLessThanOrEqual(max);
  },
);

test.each([
  ['rate exceeded', () => Promise.reject({ code: 429, message: 'rate exceeded' })],
  ['must return an array', () => ALL.join()],
  ['item 2 of its list has a space or a line break', () => [ALL[0], `${ALL[1]}\r`]],
  ['item 4 of its list is not a string of the form host:port', () => [...ALL, undefined]],
])('a node says what is wrong with its function: %s', async (reason, discover) => {
  expect((await run(1_000, discover)).reasons[0]).toContain(reason);
});
