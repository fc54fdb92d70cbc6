import { expect, test } from '@jest/globals';
import { ALL, OutcomeFile } from './outcome-file.ts';

const disk = () => {
  const bytes = Buffer.alloc(4 * 2 ** 20);
  let size = 0;
  const port = {
    read: () => bytes.subarray(0, size),
    write: (record, position) => {
      bytes.set(record, position);
      size = Math.max(size, position + record.length);
    },
  };
  const open = (writer = 'disk') => {
    const file = new OutcomeFile(port, writer);
    return { file, left: [...file.take(0, 1).values()].map(({ instanceId }) => instanceId).toReversed() };
  };
  return { bytes, open };
};

const add = (file, ...instanceIds) => {
  for (const instanceId of instanceIds) file.add(0, 1, { instanceId, nonce: -instanceId, hash: -5 });
};

test('a drop concerns only the earlier records of its machine, also those of an earlier process', () => {
  const { open } = disk();
  const { file } = open();
  add(file, 1, 2, 3);
  file.drop(0, 1, 2);
  file.drop(1, 1, ALL);
  const second = open();
  expect(second.left).toEqual([3]);
  second.file.drop(0, 1, ALL);
  add(second.file, 1);
  expect(open().left).toEqual([1]);
});

test('a damaged record, and those of another disk or version, do not count', () => {
  const { open, bytes } = disk();
  add(open().file, 1, 2);
  bytes[16] ^= 1;
  expect([open().left, open('other').left]).toEqual([[2], []]);
});

test('the file stays within 4 MiB, and keeps the newest records', () => {
  const { open } = disk();
  const { file } = open();
  for (let instanceId = 1; instanceId <= 2 ** 17 + 5; instanceId++) add(file, instanceId);
  file.drop(0, 1, 2 ** 17 + 3);
  expect(open().left).toEqual([2 ** 17 + 4, 2 ** 17 + 5]);
});
