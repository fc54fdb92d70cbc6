import { expect, test } from '@jest/globals';
import { LimitedBatches } from './limited-batches.ts';

test('calls that together take longer than the limit each get nearly all of it', async () => {
  const LIMIT_MS = 500;
  let [nowMs, endMs, limits] = [0, 0, 0];
  const batches = new LimitedBatches({ monotonicMs: () => nowMs, defer: setImmediate });
  const limit = (body: () => void): void => {
    endMs = nowMs + LIMIT_MS;
    limits++;
    body();
  };
  const costs = [...Array.from({ length: 1000 }, () => 1), 480, 480];
  const spare = await Promise.all(costs.map((ms) => batches.add('key', () => endMs - (nowMs += ms), limit)));
  expect(Math.min(...spare)).toBe(20);
  expect(limits).toBe(102);
});
