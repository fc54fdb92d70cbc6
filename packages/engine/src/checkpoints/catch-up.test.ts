import { expect, test } from '@jest/globals';
import { CatchingUp } from './catch-up.ts';

test('a replica that is removed before it has caught up stops catching up', () => {
  const shared = {
    time: { nowMs: () => 0 },
    self: { nodeId: 4 },
    isUp: () => true,
    cleaner: { holdCount: 2 },
    logBytes: { reserve: 1_000 },
    valueBytesMax: 10,
  };
  const group = { view: { historyId: 7, chosenUpTo: 138, leader: 2 }, leads: false, isRemoved: false };
  const catchingUp = new CatchingUp(shared, group, 2, 0);
  catchingUp.peerReported(2, { gid: 7, chosenUpTo: 150 });
  expect(catchingUp.isDone).toBe(false);
  group.isRemoved = true;
  expect(catchingUp.isDone).toBe(true);
});
