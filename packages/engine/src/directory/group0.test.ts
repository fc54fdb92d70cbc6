import { expect, test } from '@jest/globals';
import { VirtualClock } from '@gaios/testkit';
import { Group0 } from './group0.ts';

/** Starts `logBarrier` on a stalled replica, whose read index is two instances ahead of its log. */
const beginBarrier = (signal?: AbortSignal) => {
  const clock = new VirtualClock();
  const executor = { executedUpTo: 3, availableUpTo: 5 };
  const group = { executor, reads: { start: () => Promise.resolve({ instanceId: 7 }) } };
  const ends: string[] = [];
  new Group0({ at: () => group }, clock).logBarrier({ timeoutMs: 5_000, signal }).then(
    () => ends.push('passed'),
    ({ code }) => ends.push(code),
  );
  return { clock, executor, ends };
};

test('logBarrier waits until the replica has learned the log up to the read index, but for no execution', async () => {
  const { clock, executor, ends } = beginBarrier();
  executor.availableUpTo = 6;
  await clock.advance(2_000);
  expect(ends).toEqual([]);
  executor.availableUpTo = 7;
  await clock.advance(1_000);
  expect(ends).toEqual(['passed']);
});

test('logBarrier times out if the log does not arrive', async () => {
  const { clock, ends } = beginBarrier();
  await clock.advance(6_000);
  expect(ends).toEqual(['TIMEOUT']);
});

test('logBarrier ends when its signal is aborted', async () => {
  const abort = new AbortController();
  const { clock, ends } = beginBarrier(abort.signal);
  await clock.advance(1_000);
  abort.abort();
  await clock.advance(1_000);
  expect(ends).toEqual(['ABORTED']);
});
