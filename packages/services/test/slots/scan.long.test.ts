/** `scanSlots` visits every slot of a machine once. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import type { QueryContext } from '@gaios/sm-base';
import { ByteMachine } from '../../src/bytes/byte-machine.ts';
import { KEYS, ShardsCluster } from './shards-cluster.ts';

class Listing extends Shards {
  override query(query?: string, { slot }: Partial<QueryContext> = {}): unknown {
    if (query === 'large') return 'x'.repeat(slot === 7 ? 600_000 : 10_000);
    if (query === 'broken' && slot === 6) throw new Error('a bug');
    return this.keysOf(slot);
  }
}

const ALL_SLOTS = [...Array(512).keys()];

let shards: ShardsCluster;
afterEach(() => (jest.restoreAllMocks(), shards.cluster.close()));

const collect = async (
  scan: AsyncIterable<{ slot: number; result: unknown }>,
  onSlot?: (slot: number) => unknown,
) => {
  const visits: [slot: number, result: unknown][] = [];
  for await (const { slot, result } of scan) {
    visits.push([slot, result]);
    await onSlot?.(slot);
  }
  visits.sort(([a], [b]) => a - b);
  expect(visits.map(([slot]) => slot)).toEqual(ALL_SLOTS);
  return visits.map(([, result]) => result);
};

test('a scan asks each group once, and `authorize` sees reads', async () => {
  const asked: string[] = [];
  const authorize = ({ kind, name, groupIdx }) => asked.push(`${kind} ${name} ${groupIdx}`) > 0;
  shards = await ShardsCluster.start(() => new Listing(), { clients: { authorize } });
  for (const slot of [4, 5]) await shards.complete(shards.move(2, {}, slot));
  const client = await shards.cluster.connect();
  const results = await shards.complete(collect(client.scanSlots(SHARDS, 'keys')));
  expect(results).toEqual(ALL_SLOTS.map((slot) => (slot === 0 ? KEYS : [])));
  // The client learns from a refusal of group 0 that slot 4 has moved.
  expect(asked).toEqual(['view read 0', 'view read 1', 'view read 0', 'view read 2']);
});

test('a scan visits each slot once while slots move in both directions', async () => {
  shards = await ShardsCluster.start(() => new Listing());
  const [key] = keysIn(9, 1);
  await shards.complete(shards.handle(key).propose(valueOf(key, 1)));
  // Group 0 has answered by then. So slot 0 goes to a group that is still to be asked, and slot 9 to one that has been.
  const onSlot = (slot: number) => slot === 2 && Promise.all([shards.move(1), shards.move(0, {}, 9)]);
  const results = await shards.complete(collect(shards.cluster.node(2).scanSlots(SHARDS, 'keys'), onSlot));
  expect(results.flat()).toEqual([...KEYS, key]);
});

test('large results come in several answers', async () => {
  shards = await ShardsCluster.start(() => new Listing());
  const client = await shards.cluster.connect();
  const results = await shards.complete(collect(client.scanSlots(SHARDS, 'large')));
  expect(results.map(({ length }) => length)).toEqual(
    ALL_SLOTS.map((slot) => (slot === 7 ? 600_000 : 10_000)),
  );
});

test('a node that ignores the further slots, as one of the last release does, is asked for each slot', async () => {
  shards = await ShardsCluster.start(() => new Listing());
  const request = Reflect.get(ByteMachine.prototype, 'request');
  jest.spyOn(ByteMachine.prototype, 'request').mockImplementation(function (asked, options) {
    return request.call(this, { ...asked, openSlots: undefined }, options);
  });
  expect((await shards.complete(collect(shards.node.scanSlots(SHARDS, 'keys')))).flat()).toEqual(KEYS);
});

test('a scan ends with the error of a query, and refuses a class without `exportSlot`', async () => {
  shards = await ShardsCluster.start(() => new Listing());
  const { node } = shards;
  expect(await shards.failureOf(collect(node.scanSlots(SHARDS, 'broken')))).toMatchObject({
    code: 'MACHINE_QUERY_FAILED',
  });
  expect(() => node.scanSlots(SHARDS, 'keys', { consistency: 'local' })).toThrow('is not an option');
  expect(() => node.scanSlots(2, 'keys')).toThrow('static groups');
  await shards.cluster.close();
  shards = await ShardsCluster.start(() => Object.assign(new Listing(), { exportSlot: undefined }));
  expect(await shards.failureOf(collect(shards.node.scanSlots(SHARDS, 'keys')))).toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining('exportSlot'),
  });
});
