/** Counts the work of a call, from its handle to its result. */

import { MapMachine, Queue, ReplicatedMap } from '@gaios/recipes';
import { afterEach, expect, jest, test } from '@jest/globals';
import { Decoder } from '../../../codec/src/decoding/decode.ts';
import { Encoder } from '../../../codec/src/encoder.ts';
import { Drafts } from '../../machine/src/transaction/drafts.ts';
import { start } from './stage.ts';

const VALUE = { marked: ['value'] };

afterEach(() => void jest.restoreAllMocks());

const holdsValue = (item: unknown): boolean =>
  typeof item === 'object' && item !== null && ('marked' in item || Object.values(item).some(holdsValue));

/** The encodings and decodings that have walked through `VALUE`, and the commits of drafts. */
const workOf = async (act: () => Promise<unknown>) => {
  const encode = jest.spyOn(Encoder.prototype, 'encode');
  const decode = jest.spyOn(Decoder.prototype, 'item');
  const commit = jest.spyOn(Drafts.prototype, 'commit');
  const result = await act();
  const work = {
    encoded: encode.mock.calls.filter(([root]) => holdsValue(root)).length,
    decoded: decode.mock.results.filter(({ value }) => holdsValue(value)).length,
    drafts: commit.mock.calls.length,
  };
  jest.restoreAllMocks();
  return { result, ...work };
};

test('a map passes a value on as bytes once it has stored it, and needs no drafts', async () => {
  const { cluster, run } = await start();
  const map = new ReplicatedMap(cluster.node(1));
  await run(map.set('first', 0));
  // Only the caller encodes the value. The node and the replica pass its bytes on.
  expect(await workOf(() => run(map.set('key', VALUE)))).toEqual({
    result: 2,
    encoded: 1,
    decoded: 0,
    drafts: 0,
  });
  // Only the caller.
  expect(await workOf(() => run(map.get('key')))).toEqual({
    result: { key: 'key', value: VALUE, version: 2 },
    encoded: 0,
    decoded: 1,
    drafts: 0,
  });
  await cluster.close();
});

test('a queue passes a body on as bytes once it has stored it, and needs no drafts', async () => {
  const { cluster, run } = await start();
  const queue = new Queue(cluster.node(1), 'jobs');
  const pass = async (body: unknown) => {
    await queue.add(body);
    const job = await queue.take();
    await job.finish();
    return job.body;
  };
  await run(pass(0));
  expect(await workOf(() => run(pass(VALUE)))).toEqual({ result: VALUE, encoded: 1, decoded: 1, drafts: 0 });
  await cluster.close();
});

test('a subclass sees decoded values, and its failure undoes the command', async () => {
  const seen: unknown[] = [];
  class Picky extends MapMachine {
    override emit(event) {
      seen.push(event.value);
      throw new Error('no');
    }
  }
  const { cluster, run, failureOf } = await start({ stateMachines: () => [new Picky()] });
  const map = new ReplicatedMap(cluster.node(1));
  expect(await failureOf(map.set('key', VALUE))).toMatchObject({ code: 'COMMAND_FAILED' });
  expect(seen).toEqual([VALUE]);
  expect(await run(map.usage())).toMatchObject({ keys: 0, bytes: 0 });
  await cluster.close();
});
