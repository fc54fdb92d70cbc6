import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { Queue } from './queue.ts';

test('a queue returns its items in order, however pushes and shifts alternate', () => {
  const [queue, twin] = [new Queue<number>(), [] as number[]];
  for (let step = 0; step < 2000; step++) {
    const pushes = (step * step) % 7 < (step < 1000 ? 3 : 1);
    if (pushes) for (const each of [queue, twin]) each.push(step);
    expect(pushes || queue.shift()).toBe(pushes || twin.shift());
    expect([queue.length, queue.first]).toEqual([twin.length, twin[0]]);
  }
  expect(queue.takeAll()).toEqual(twin);
});

test('a queue that is never empty lets go of what was taken', async () => {
  setFlagsFromString('--expose-gc');
  const queue = new Queue<object>();
  for (let i = 0; i < 100; i++) queue.push({});
  const taken = new WeakRef(queue.shift()!);
  await setImmediate();
  runInNewContext('gc')();
  expect([taken.deref(), queue.length]).toEqual([undefined, 99]);
});
