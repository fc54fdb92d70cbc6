import { expect, test } from '@jest/globals';
import { MemoryNetwork } from '../../ports/memory-transport.ts';
import { SeededRandom } from '../../ports/seeded-random.ts';
import { VirtualClock } from '../../ports/virtual-clock.ts';
import { Links } from './links.ts';

test('links are disturbed after a fault until what it has delayed has arrived, and no longer', async () => {
  const [clock, random] = [new VirtualClock(), new SeededRandom(1)];
  const network = new MemoryNetwork(clock, random);
  const links = new Links({ network, clock, random, undetected: () => {} });
  let arrived = 0;
  const listener = { onMessage: () => void arrived++, onPeerUp: () => {}, onPeerDown: () => {} };
  const sender = network.transport();
  await sender.start({ nodeId: 1, storageId: '1'.repeat(32), boot: 1 }, listener);
  await network.transport().start({ nodeId: 2, storageId: '2'.repeat(32), boot: 1 }, listener);
  await clock.advance(100);

  const end = links.behave(1, 2, { delayMs: [3_000, 3_000] });
  sender.send(2, 'consensus', Uint8Array.of(1));
  end();
  await clock.advance(2_999);
  expect([arrived, links.isDisturbed]).toEqual([0, true]);
  await clock.advance(2);
  expect([arrived, links.isDisturbed]).toEqual([1, false]);
});
