/** Empty nodes behind forwarded ports, which they cannot reach themselves. */

import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../../testkit/src/ports/seeded-random.ts';
import { VirtualClock } from '../../../testkit/src/ports/virtual-clock.ts';
import { Discovery } from '../../src/discovery/discovery.ts';
import { EmptyNode } from '../../src/discovery/empty-node.ts';
import { OwnAddress } from '../../src/discovery/own-address.ts';
import { sleep } from '../../../engine/src/util/sleep.ts';

const HOST = '10.5.0.1';
const SHARED = '10.5.0.9:7100';
const outer = (at: number) => `${HOST}:${31_000 + at}`;
const member = {
  nodeId: 1,
  storageId: 'a',
  isBound: true,
  clusterId: 7,
  formerIds: [],
  hasLog: true,
  boundAt: 1,
};

/** `route` gives the node at which a question arrives, 'data' for a slow node with data, or undefined for silence. */
const forwarded = (from: number, address: string, _nowMs?: number): number | 'data' | undefined => {
  const to = Number(address.split(':')[1]) - 31_000;
  return to === from ? undefined : to;
};

/** Runs the nodes until one bootstraps, or for a minute. Gives when it did, and what the nodes waited for last. */
const run = async ({
  count = 3,
  replicas = count,
  discover = [0, 1, 2].slice(0, count).map(outer),
  addressOf = outer as (at: number) => string | undefined,
  route = forwarded,
}) => {
  const [clock, random] = [new VirtualClock(), new SeededRandom(1)];
  const answers: ((question: string) => string)[] = [];
  const result = { bootstrapsMs: undefined as number | undefined, reasons: [] as string[] };
  const startMs = clock.monotonicMs();
  for (let at = 0; at < count; at++) {
    const network = {
      resolve: () => Promise.resolve([HOST]),
      isOwn: (ip) => ip === `172.26.${at}.2`,
      sourceFor: () => Promise.resolve(`172.26.${at}.2`),
      listen: (_address, answer) => Promise.resolve(void (answers[at] = answer)),
      ask: async (address, question, timeoutMs) => {
        const to = route(at, address, clock.monotonicMs() - startMs);
        await sleep(clock, to === 'data' ? 1_000 : answers[to] ? 2 : timeoutMs);
        if (to === 'data') return JSON.stringify({ token: 'data', address: '10.6.0.1:7100', member });
        if (answers[to] === undefined) throw new Error('no answer in time');
        return answers[to](question);
      },
    };
    const discovery = new Discovery(discover, { network, clock, random } as never, 5_000);
    const options = { discover, network, address: addressOf(at), listenAddress: '0.0.0.0:7100' };
    const ownAddress = new OwnAddress(discovery, options as never, undefined);
    await ownAddress.listen();
    const node = new EmptyNode({
      options: { replicas, tuning: { silentAfterMs: 5_000 } },
      clock,
      discovery,
      ownAddress,
      folder: { hasMet: () => false, noteMet: () => {} },
      hasBackups: () => Promise.resolve(false),
      onWait: (why) => (result.reasons[at] = why),
    } as never);
    void node.run().then(() => (result.bootstrapsMs = clock.monotonicMs() - startMs));
  }
  await clock.runUntil(() => result.bootstrapsMs !== undefined, 60_000);
  return result;
};

test.each([
  ['their outer addresses', {}],
  ['a name of their host', { discover: [0, 1, 2].map((at) => `host.internal:${31_000 + at}`) }],
  ['only two of them', { count: 2 }],
])('nodes bootstrap a cluster if `discover` has %s', async (_, given) => {
  expect((await run(given)).bootstrapsMs).toBeLessThan(15_000);
});

test.each([
  ['it is alone', { count: 1 }],
  [
    'its witness has gone',
    {
      count: 2,
      replicas: 1,
      discover: [outer(0)],
      route: (from, address, nowMs) => (nowMs < 1_000 ? forwarded(from, address) : undefined),
    },
  ],
  [
    'another node advertises the same address',
    {
      count: 2,
      discover: [SHARED, outer(0), outer(1)],
      addressOf: () => SHARED,
      route: (from, address, nowMs) =>
        address !== SHARED ? Number(address.at(-1)) : nowMs < 100 ? 1 - from : undefined,
    },
  ],
])('a node does not trust its own silent address if %s', async (_, given) => {
  const { bootstrapsMs, reasons } = await run(given);
  expect(bootstrapsMs).toBeUndefined();
  expect(reasons[0]).toContain('does not reach itself at its own address');
  expect(reasons[0]).not.toContain('out of `discover`');
});

test('a node without `address` is told to set it, and to take nothing out of `discover`', async () => {
  const { bootstrapsMs, reasons } = await run({ addressOf: () => undefined });
  expect(bootstrapsMs).toBeUndefined();
  expect(reasons).toEqual(
    Array.from({ length: 3 }, () => expect.stringMatching(/set the option `address` to/)),
  );
  expect(reasons.join()).not.toContain('out of `discover`');
});

test('no cluster is bootstrapped beside a virtual IP that has led to each node, and then to silence', async () => {
  const { bootstrapsMs, reasons } = await run({
    discover: [SHARED, ...[0, 1, 2].map(outer)],
    route: (from, address, nowMs) =>
      address !== SHARED ? forwarded(from, address) : nowMs < 3_000 ? (from + 1) % 3 : undefined,
  });
  expect(bootstrapsMs).toBeUndefined();
  expect(reasons[0]).toContain(`${SHARED} does not answer`);
});

test.each([0, 1, 2])('nor if the port of node %i has moved to a silent process', async (moved) => {
  const { bootstrapsMs } = await run({
    replicas: 2,
    route: (from, address, nowMs) =>
      address === outer(moved) && nowMs > 3_000 ? undefined : forwarded(from, address),
  });
  expect(bootstrapsMs).toBeUndefined();
});

test.each([0, 1, 2])('nor if a node with data answers node %i late, at its own address', async (asker) => {
  const { bootstrapsMs } = await run({
    route: (from, address, nowMs) =>
      from === asker && address === outer(asker) && nowMs > 2_000 ? 'data' : forwarded(from, address),
  });
  expect(bootstrapsMs).toBeUndefined();
});
