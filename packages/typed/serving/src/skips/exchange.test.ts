import { expect, test } from '@jest/globals';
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
