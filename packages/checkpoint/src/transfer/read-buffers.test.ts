import { expect, test } from '@jest/globals';
import { ReadBuffers } from './read-buffers.ts';

test('reuses a buffer after its last user has released it, and keeps at most freeMax of them', () => {
  const buffers = new ReadBuffers(16, 1);
  const first = buffers.take();
  first.users++;
  buffers.release(first);
  const second = buffers.take();
  expect(second.bytes).not.toBe(first.bytes);
  buffers.release(first);
  buffers.release(second);
  expect(buffers.take().bytes).toBe(first.bytes);
  expect(buffers.take().bytes).not.toBe(second.bytes);
});
