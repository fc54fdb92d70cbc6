import { expect, test } from '@jest/globals';
import { VirtualClock } from '@gaios/testkit';
import { Deadlines } from '../util/deadlines.ts';
import { StartBarrier } from './start-barrier.ts';

const setUp = () => {
  const clock = new VirtualClock();
  const passed: number[] = [];
  const asked: { resolve: () => void; reject: () => void }[] = [];
  const barrier = () =>
    new Promise<void>((resolve, reject) => {
      asked.push({ resolve, reject: () => reject(new Error('no quorum')) });
    });
  const starts = new StartBarrier(
    {
      clock,
      deadlines: new Deadlines(clock),
      options: { tuning: { heartbeatIntervalMs: 100 } },
      group0: { barrier },
    },
    (groupIdx) => void passed.push(groupIdx),
  );
  return { clock, passed, asked, starts };
};

test('several groups share a read, and groups that are added during a read wait for the next one', async () => {
  const { clock, passed, asked, starts } = setUp();
  for (const groupIdx of [3, 4, 3]) starts.add(groupIdx);
  await clock.advance(1);
  starts.add(5);
  expect(asked).toHaveLength(1);
  asked[0]?.resolve();
  await clock.advance(1);
  expect(passed).toEqual([3, 4]);
  expect(asked).toHaveLength(2);
  asked[1]?.resolve();
  await clock.advance(1);
  expect(passed).toEqual([3, 4, 5]);
});

test('repeats a failed read after a while, but not after stop()', async () => {
  const { clock, passed, asked, starts } = setUp();
  starts.add(3);
  await clock.advance(1);
  asked[0]?.reject();
  await clock.advance(50);
  expect(asked).toHaveLength(1);
  await clock.advance(60);
  expect(asked).toHaveLength(2);
  starts.stop();
  asked[1]?.resolve();
  await clock.advance(500);
  expect([passed, asked.length]).toEqual([[], 2]);
});
