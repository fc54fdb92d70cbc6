import { expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { SkipExchange } from './exchange.ts';

test('a skip that is recorded while another is being sent is with the peer when `spread` resolves', async () => {
  const peer = { nodeId: 2, storageId: 'disk' };
  const context = {
    peers: { liveness: { nodeIds: [2], speaker: () => peer } },
    clock: { monotonicMs: () => 0 },
    deadlines: { set: () => {} },
  };
  const ledger = { durable: { skips: ['first'] } };
  const received = [];
  const exchange = new SkipExchange(context, ledger, async (_to, _topic, { skips }) => {
    await Promise.resolve();
    received.push(skips);
    return peer.storageId;
  });
  void exchange.spread();
  ledger.durable = { skips: ['first', 'second'] };
  await exchange.spread();
  expect(received).toEqual([['first'], ['first', 'second']]);
});

/** Returns an exchange with one skip, whose only peer answers with `answer`. `retries` has the times of the retries that it has planned. */
const exchangeWith = (answer: (peer: { boot: number; storageId: string }) => string) => {
  const peer = { nodeId: 2, storageId: 'disk', boot: 1 };
  const retries: number[] = [];
  const context = {
    peers: { liveness: { nodeIds: [2], speaker: () => ({ ...peer }) } },
    clock: { monotonicMs: () => 0 },
    deadlines: { set: (_due, dueMs) => retries.push(dueMs) },
  };
  const skips = [{ groupIdx: 0 }];
  const exchange = new SkipExchange(context, { durable: { skips }, newest: { skips } }, () =>
    Promise.resolve(peer).then(answer),
  );
  return { exchange, peer, retries };
};

test('a process without typed machines is not asked again, but its successor is', async () => {
  const { exchange, peer, retries } = exchangeWith(({ boot, storageId }) => {
    if (boot === 1) throw new GaiosError('NOT_DEPLOYED');
    return storageId;
  });
  await exchange.spread();
  expect([retries, exchange.hasAll(peer, 0)]).toEqual([[], false]);
  peer.boot = 2;
  exchange.peerUp(2);
  await exchange.spread();
  expect(exchange.hasAll(peer, 0)).toBe(true);
});

test.each([
  ['has not answered', 'TIMEOUT', 1],
  ['has restarted since it refused', 'NOT_DEPLOYED', 2],
] as const)('a peer that %s is asked again', async (_what, code, boot) => {
  const { exchange, retries } = exchangeWith((peer) => {
    peer.boot = boot;
    throw new GaiosError(code);
  });
  await exchange.spread();
  expect(retries).toHaveLength(1);
});
