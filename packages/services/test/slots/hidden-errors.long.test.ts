/** Monitoring reads the problems of moves, so they never quote what `exportSlot` has thrown. */

import { afterEach, expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { Shards } from '@gaios/test-harness/shards';
import { KEYS, ShardsCluster } from './shards-cluster.ts';

let shards: ShardsCluster;
afterEach(() => shards.cluster.close());

const THROWN = "exportSlot has thrown; see the nodes' logs for the cause";

const fail = (error: Error): never => {
  throw error;
};

test.each([
  ['throws a GaiosError', () => fail(new GaiosError('NOT_DECODABLE', 'a secret')), THROWN],
  ['rejects with a GaiosError', () => Promise.reject(new GaiosError('NOT_DEPLOYED', 'a secret')), THROWN],
  [
    'returns a page that throws',
    () => ({
      get bytes() {
        return fail(new Error('a secret'));
      },
    }),
    "see the node's log for the error",
  ],
])('if exportSlot %s during a drop, the problem is reported without its text', async (_, page, text) => {
  class Broken extends Shards {
    override exportSlot(slot, after, { groupIdx } = { groupIdx: 0 }) {
      const isCopied = groupIdx === 0 && shards.keysAt(2).length === KEYS.length && after === undefined;
      return isCopied ? page() : super.exportSlot(slot, after);
    }
  }
  shards = await ShardsCluster.start(() => new Broken());
  await shards.complete(shards.move(2));
  await shards.cluster.advance(7_000);
  expect(shards.problems).toEqual([`slot 0 of machine 1 is still dropping: ${text}`]);
});
