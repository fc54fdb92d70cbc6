/** How long a receiver waits for offers, which senders it chooses, and when it stops asking. */

import { expect, test } from '@jest/globals';
import { noise, World, writeCheckpoint, type TestFile, type TestNode } from './world.ts';

const files: readonly TestFile[] = [{ smId: 1, path: 'a', bytes: noise(100_000) }];

test('a peer that connects while the receiver is asking is asked, too, and preferred to the leader', async () => {
  const world = new World(1, { offersMs: 5000 });
  const receiver = await world.add(1);
  const leader = await world.add(2);
  const other = await world.add(3);
  for (const { store } of [leader, other]) await writeCheckpoint(store, 1000, files);
  leader.isLeader = true;
  other.crash();
  receiver.exchange.fetcher.need();
  await world.clock.advance(1000);
  expect(receiver.exchange.fetcher.state).toBe('asking');
  await other.restart();
  await world.clock.advance(1000);
  expect(receiver.events.find(({ kind }) => kind === 'receiving')).toMatchObject({ from: 3 });
});

test('the receiver does not wait forever for a peer that never connects', async () => {
  const world = new World(1, { offersMs: 5000 });
  const receiver = await world.add(1);
  const leader = await world.add(2);
  const other = await world.add(3);
  await writeCheckpoint(leader.store, 1000, files);
  leader.isLeader = true;
  other.kill();
  receiver.exchange.fetcher.need();
  await world.clock.advance(6000);
  expect(receiver.events.find(({ kind }) => kind === 'receiving')).toMatchObject({ from: 2 });
});

test('a peer that has gone down after its offer is not chosen', async () => {
  const world = new World(1, { offersMs: 1000 });
  const receiver = await world.add(1);
  for (const id of [2, 3, 4, 5]) await world.add(id);
  for (const id of [2, 3]) await writeCheckpoint(world.node(id).store, 1000, files);
  // The other nodes do not answer, so the receiver chooses only after `offersMs`.
  for (const id of [4, 5]) world.node(id).kill();
  world.watch = (_from, to, message) => {
    if (message.kind === 'CheckpointOffer' && to === 1) setOff(world.node(2));
    return true;
  };
  const setOff = (node: TestNode): void => void (node.up && world.clock.setTimer(10, () => node.kill()));
  receiver.exchange.fetcher.need();
  await world.clock.advance(2000);
  expect(receiver.events.find(({ kind }) => kind === 'receiving')).toMatchObject({ from: 3 });
});

test('a sender refuses if it has deleted the log after its offer, since the receiver would need a second checkpoint', async () => {
  const world = new World();
  const receiver = await world.add(1);
  const sender = await world.add(2);
  await writeCheckpoint(sender.store, 1000, files);
  sender.minChosen = 1001;
  world.watch = (_from, _to, message) => {
    if (message.kind === 'TakeCheckpoint') sender.minChosen = 1002;
    return true;
  };
  receiver.exchange.fetcher.need();
  await world.clock.advance(60_000);
  expect([receiver.failures(), receiver.installed, sender.exchange.provider.holds()]).toEqual([
    ['gone'],
    [],
    [],
  ]);
  await writeCheckpoint(sender.store, 1001, files);
  await world.clock.runUntil(() => receiver.installed.length > 0, 600_000);
  expect(receiver.installed.map(({ manifest }) => manifest.instanceId)).toEqual([1001]);
});

test('a node that no longer needs a checkpoint stops asking, until it needs one again', async () => {
  const world = new World();
  const receiver = await world.add(1);
  const sender = await world.add(2);
  const { fetcher } = receiver.exchange;
  fetcher.need();
  await world.clock.runUntil(() => fetcher.state === 'waiting', 10_000);
  receiver.isNeeded = false;
  const asked = receiver.count('asking');
  await world.clock.advance(600_000);
  expect([fetcher.state, receiver.count('asking')]).toEqual(['idle', asked]);
  await writeCheckpoint(sender.store, 1000, files);
  receiver.isNeeded = true;
  fetcher.need();
  await world.clock.runUntil(() => receiver.installed.length > 0, 10_000);
  expect(receiver.installed).toHaveLength(1);
});

test('a node whose state differs from the others sends no checkpoints, and ends transfers in progress', async () => {
  const world = new World(1, { rateBytesPerSecond: 100_000 });
  const receiver = await world.add(1);
  const sender = await world.add(2);
  await writeCheckpoint(sender.store, 1000, files);
  world.watch = (_from, _to, message) => {
    if (message.kind === 'TakeCheckpoint') sender.isSound = false;
    return true;
  };
  receiver.exchange.fetcher.need();
  await world.clock.advance(60_000);
  expect([receiver.failures(), receiver.installed]).toEqual([['gone'], []]);
  sender.isSound = true;
  world.watch = () => true;
  await world.clock.runUntil(() => receiver.count('receiving') > 1, 600_000);
  sender.isSound = false;
  sender.exchange.provider.withdraw();
  await world.clock.advance(60_000);
  expect([receiver.failures(), receiver.installed]).toEqual([['gone', 'gone'], []]);
});

test.each(['down', 'silent'])(
  'after a stale offer, the receiver asks again at once, and does not wait for a peer that is %s',
  async (how) => {
    const world = new World(1, { offersMs: 1000 });
    const receiver = await world.add(1);
    const sender = await world.add(2);
    const other = await world.add(3);
    if (how === 'down') other.kill();
    await writeCheckpoint(sender.store, 1000, files);
    let offeredMs = 0;
    // As if the sender made a new checkpoint every half second.
    world.watch = (_from, to, { kind }) => {
      const nowMs = world.clock.monotonicMs();
      if (to === 3) return false;
      if (kind === 'AskForCheckpoint') [offeredMs, sender.minChosen] = [nowMs, 1001];
      if (kind === 'TakeCheckpoint' && nowMs > offeredMs + 500) sender.minChosen = 1002;
      return true;
    };
    receiver.exchange.fetcher.need();
    await world.clock.advance(1_200);
    expect([receiver.failures(), receiver.installed.length]).toEqual([['gone'], 1]);
  },
);

test('a node that needs a second checkpoint does not wait again for peers that are down', async () => {
  const world = new World(1, { offersMs: 1000 });
  const receiver = await world.add(1);
  const sender = await world.add(2);
  (await world.add(3)).kill();
  await writeCheckpoint(sender.store, 1000, files);
  receiver.exchange.fetcher.need();
  await world.clock.advance(10_000);
  await writeCheckpoint(sender.store, 2000, files);
  receiver.exchange.fetcher.need();
  await world.clock.advance(500);
  expect(receiver.installed.map(({ manifest }) => manifest.instanceId)).toEqual([1000, 2000]);
});
