import { expect, test } from '@jest/globals';
import { setImmediate as turn } from 'node:timers/promises';

import { Batcher, TURNS_MAX } from './batcher.ts';

const scene = () => {
  const closed: (readonly string[])[] = [];
  return { closed, batcher: new Batcher<string>((batches) => closed.push(batches)) };
};

test('batches close together, in order, after a turn that brought nothing', async () => {
  const { closed, batcher } = scene();
  batcher.open('a');
  await turn();
  batcher.open('b');
  await turn();
  expect(closed).toEqual([]);
  await turn();
  expect(closed).toEqual([['a', 'b']]);
});

test('commands that never stop arriving hold each batch for TURNS_MAX turns', async () => {
  const { closed, batcher } = scene();
  for (const batch of ['a', 'b']) {
    batcher.open(batch);
    for (let turns = 0; turns < TURNS_MAX; turns++) {
      expect(closed.flat()).not.toContain(batch);
      batcher.grew();
      await turn();
    }
    expect(closed.at(-1)).toEqual([batch]);
  }
});

test('a batch that is opened while others close is not lost', async () => {
  const closed: string[] = [];
  const batcher = new Batcher<string>((batches) => {
    if (closed.push(...batches) === 1) batcher.open('b');
  });
  batcher.open('a');
  for (let turns = 0; turns < 4; turns++) await turn();
  expect(closed).toEqual(['a', 'b']);
});
