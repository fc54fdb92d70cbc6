import { beforeEach, expect, test } from '@jest/globals';
import { Pacer } from './pacer.ts';

let links, log, calls, bytes, wake, pacer;

/** Twenty calls of 100 kB. The first is not counted, and a batch and a window hold six more. */
beforeEach(() => {
  links = [1, 2].map(() => ({ deliveredBytes: 0, windowBytes: 50_000 }));
  [log, bytes] = [[], 0];
  pacer = new Pacer(
    { toVoters: () => links, whenDelivered: (callback) => (wake = callback) },
    { limits: { batchBytes: 500_000 }, bytes: () => bytes, enter: (call) => log.push(call) },
  );
  calls = Array.from({ length: 20 }, (_, id) => ({ id, bytes: 100_000, weight: 1 }));
  for (const call of calls) {
    bytes += call.bytes;
    pacer.add(call);
  }
});

test('a burst enters the log in order, as fast as the best link delivers it', () => {
  expect(log).toEqual(calls.slice(0, 7));
  links[1].deliveredBytes = 300_000;
  wake();
  expect(log).toEqual(calls.slice(0, 10));
});

test('a wide window lets it all through', () => {
  links[0].windowBytes = 2_000_000;
  wake();
  expect(log).toEqual(calls);
});

test('it goes on without acknowledgements once the log is empty', () => {
  bytes -= 700_000;
  pacer.advance();
  expect(log).toEqual(calls.slice(0, 14));
});

test('a node that stops leading holds nothing back, and a call that has ended never enters', () => {
  pacer.remove(calls[9]);
  links = [];
  pacer.advance();
  expect(log).toEqual(calls.toSpliced(9, 1));
  expect(pacer.weight).toBe(0);
});
