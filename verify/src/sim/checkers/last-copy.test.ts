import { expect, test } from '@jest/globals';
import { checkLastCopy } from './last-copy.ts';

const disk = (checkpoints, log) => ({
  checkpoints: () => checkpoints,
  peek: () => ({ records: log.map((instanceId) => ({ instanceId })) }),
});
const deleting =
  (...disks) =>
  () =>
    checkLastCopy({ nodeId: 1, groupIdx: 0, instanceId: 4 }, disks);

test('a checkpoint may go only if the other checkpoints and the logs together have all of it', () => {
  expect(deleting(disk([], []), disk([4], []))).not.toThrow();
  expect(deleting(disk([2], [4]), disk([], [3]))).not.toThrow();
  expect(deleting(disk([2], [4, 5]), disk([1], [2]))).toThrow('no disk has instance 3');
});
