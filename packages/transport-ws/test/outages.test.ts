/** Connections that fall silent. The long timeouts are out of reach here, so that none of them can do the healing. */

import { afterEach, expect, test } from '@jest/globals';
import { Relay } from './relay.ts';
import {
  addressOf,
  closeAll,
  eventually,
  identity,
  isUp,
  pause,
  secret,
  startNode,
  type TestNode,
} from './support.ts';

const hour = 3_600_000;
const nowhere = '127.0.0.1:1';
const patient = { silenceMaxMs: hour, refusedRetryMs: hour, handshakeTimeoutMs: 120_000, flushMs: 0 };
const relays: Relay[] = [];

afterEach(async () => {
  for (const relay of relays.splice(0)) relay.close();
  await closeAll();
});

/** Only `from` can dial, through the relay. */
async function relayed(fromId: number, toId: number, more: object) {
  const tuning = { ...patient, ...more };
  const to = await startNode({
    identity: identity(toId),
    secret,
    tuning,
    peers: [{ nodeId: fromId, address: nowhere }],
  });
  const relay = await Relay.to(addressOf(to).address);
  relays.push(relay);
  const setup = { secret, tuning, peers: [{ nodeId: toId, address: relay.address }] };
  const from = await startNode({ identity: identity(fromId), ...setup });
  await exchange(from, to, 'first');
  return { from, to, relay, setup };
}

/** Repeats `text` until it has arrived on both channels, in both directions. */
async function exchange(one: TestNode, two: TestNode, text: string): Promise<void> {
  const ways = (['consensus', 'bulk'] as const).flatMap((channel) => [
    { from: one, to: two, channel },
    { from: two, to: one, channel },
  ]);
  await eventually(() => {
    const missing = ways.filter(({ to, channel }) => !to.log.texts().includes(`${text} ${channel}`));
    for (const { from, to, channel } of missing)
      from.transport.send(to.identity.nodeId, channel, Buffer.from(`${text} ${channel}`));
    return missing.length === 0;
  }, text);
}

test.each([
  [1, 2],
  [2, 1],
])('node %d replaces its silent connections to node %d', async (fromId, toId) => {
  // On a busy machine, a replacement may be under way when the relay holds everything.
  const { from, to, relay } = await relayed(fromId, toId, { redialAfterMs: 100, handshakeTimeoutMs: 3_000 });
  relay.hold();
  await exchange(from, to, 'again');
  expect(relay.accepted).toBeGreaterThanOrEqual(4);
});

test('a bulk connection that falls silent later is replaced, although the peer is heard again', async () => {
  const { from, to, relay } = await relayed(1, 2, { redialAfterMs: 400 });
  const before = relay.accepted;
  relay.isCut = true;
  relay.hold('consensus');
  await eventually(() => {
    to.transport.send(1, 'bulk', Buffer.from('alive'));
    return relay.accepted > before;
  });
  relay.hold();
  await pause(120);
  relay.isCut = false;
  relay.release(relay.accepted, before);
  await exchange(from, to, 'again');
  expect(relay.accepted).toBeGreaterThanOrEqual(before + 2);
});

test('connections that come back to life before their replacements are kept, and lose nothing', async () => {
  const { from, to, relay } = await relayed(1, 2, { redialAfterMs: 400 });
  const before = relay.accepted;
  relay.hold();
  relay.isCut = true;
  to.transport.send(1, 'consensus', Buffer.from('held'));
  to.transport.send(1, 'bulk', Buffer.from('held'));
  await eventually(() => relay.accepted === before + 2);
  relay.release(before);
  await eventually(() => from.log.texts().filter((text) => text === 'held').length === 2);
  relay.release(before + 2);
  await pause(100);
  await exchange(from, to, 'again');
  expect(from.metrics.get('closed_total') + to.metrics.get('closed_total')).toBe(0);
});

test('a bulk connection whose pings wait behind a transfer is kept while the peer is heard', async () => {
  const { from, to, relay } = await relayed(1, 2, { redialAfterMs: 400 });
  const before = relay.accepted;
  relay.hold('bulk');
  from.transport.send(2, 'bulk', Buffer.alloc(1 << 20));
  await pause(1_000);
  expect(relay.accepted).toBe(before);
  relay.release(before);
  await eventually(() => to.log.messages.some(({ payload }) => payload.length === 1 << 20));
});

test.each([
  ['at once', { redialAfterMs: hour, probeMs: 100 }],
  ['after its connections have fallen silent', { redialAfterMs: 100, probeMs: 60_000 }],
])('a node that restarts unnoticed, %s, is no second process', async (_when, tuning) => {
  const { from, to, relay, setup } = await relayed(2, 1, tuning);
  relay.hold();
  await from.transport.close();
  const again = await startNode({ identity: identity(2, 2), ...setup });
  await exchange(again, to, 'again');
  expect(to.log.ups.map(({ boot }) => boot)).toEqual([1, 2]);
  expect(again.metrics.get('refused_total') + to.metrics.get('refused_total')).toBe(0);
});

test('a second process is refused, and does not end the slow bulk connection of the first', async () => {
  const { from, to, relay } = await relayed(2, 1, { probeMs: 300 });
  relay.hold('bulk');
  const second = await startNode({ identity: identity(2, 2), secret, peers: [addressOf(to)] });
  await eventually(() => second.transport.peers()[0]?.state === 'refused');
  expect(second.transport.peers()[0]?.reason).toContain('two processes use this id');
  expect([isUp(from, 1), to.log.ups.length, to.metrics.get('closed_total')]).toEqual([true, 1, 0]);
});

test('bulk payloads use the consensus connection for as long as they can get no other', async () => {
  const { from, to, relay } = await relayed(1, 2, { redialAfterMs: hour });
  relay.refuseBulk(true);
  await exchange(from, to, 'shared');
  expect(to.log.texts()).toContain('shared bulk');
  relay.refuseBulk(false);
  relay.hold('consensus');
  await eventually(() => {
    from.transport.send(2, 'bulk', Buffer.from('apart'));
    return to.log.texts().includes('apart');
  }, 'a new bulk connection');
});
