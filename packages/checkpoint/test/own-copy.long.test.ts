/** A node asks for a checkpoint and is offered one that it already has. */

import { expect, test } from '@jest/globals';
import { contentOf, GROUP, noise, World, writeCheckpoint, type TestNode } from './world.ts';

const state = [{ smId: 1, path: 'a', bytes: noise(300_000) }];

/** Nodes 1 and 2 have the same checkpoint. Node 1 asks for one after `change` was applied to its own. */
const installed = async (change: (node: TestNode, folder: string) => void): Promise<World> => {
  const world = new World();
  const receiver = await world.add(1);
  const { folder } = await writeCheckpoint(receiver.store, 1000, state);
  const { id } = await writeCheckpoint((await world.add(2)).store, 1000, state);
  change(receiver, folder);
  receiver.exchange.fetcher.need();
  await world.clock.runUntil(() => receiver.count('installed') > 0, 600_000);
  expect(receiver.installed.map((each) => each.id)).toEqual([id]);
  for (const checkpoint of receiver.store.list(GROUP)) await contentOf(receiver.store, checkpoint);
  return world;
};

test('installs its own copy', async () => {
  const world = await installed(() => {});
  expect(world.node(1).failures()).toEqual([]);
  expect(world.node(2).count('sent')).toBe(0);
});

test('receives the checkpoint if its own copy is damaged', async () => {
  const world = await installed(({ volume }, folder) => volume.damage(`${folder}/sm-1/a`, 1234));
  expect(world.node(1).failures()).toEqual(['hash']);
  await world.clock.advance(1000);
  expect(world.node(2).count('sent')).toBe(1);
});

test('installs its own copy after a temporary read error', async () => {
  const world = await installed(({ volume }) => {
    // The first operation looks for a partly received checkpoint.
    volume.fail({ operation: volume.operations + 2, code: 'STORAGE_IO' });
  });
  expect(world.node(1).failures()).toEqual(['io']);
  expect(world.node(2).count('sent')).toBe(0);
});

test('receives the checkpoint even if the disk fails while the damaged copy is removed', async () => {
  for (let nth = 2; nth < 40; nth++) {
    const world = await installed(({ volume }, folder) => {
      volume.damage(`${folder}/sm-1/a`, 1234);
      volume.fail({ operation: volume.operations + nth, code: 'STORAGE_IO' });
    });
    expect(world.node(1).store.list(GROUP)).toHaveLength(1);
  }
});
