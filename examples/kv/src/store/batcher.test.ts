import { expect, test } from '@jest/globals';
import { setImmediate as turn } from 'node:timers/promises';

import { Batcher, OPEN_MS_MAX, TURNS_MAX } from './batcher.ts';

const scene = (now = () => 0) => {
  const closed: (readonly string[])[] = [];
  return { closed, batcher: new Batcher<string>((batches) => closed.push(batches), now) };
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

test('after a slow turn, batches wait for no other', async () => {
  let nowMs = 1000;
  const { closed, batcher } = scene(() => nowMs);
  batcher.open('a');
  await turn();
  expect(closed).toEqual([]);
  nowMs += OPEN_MS_MAX;
  batcher.open('b');
  await turn();
  expect(closed).toEqual([['a', 'b']]);
});

test('a batch that is opened while others close is not lost', async () => {
  const closed: string[] = [];
  const batcher = new Batcher<string>(
    (batches) => {
      if (closed.push(...batches) === 1) batcher.open('b');
    },
    () => 0,
  );
  batcher.open('a');
  for (let turns = 0; turns < 4; turns++) await turn();
  expect(closed).toEqual(['a', 'b']);
});
