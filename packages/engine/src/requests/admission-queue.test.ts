import { expect, test } from '@jest/globals';
import { AdmissionQueue, type Lane } from './admission-queue.ts';

const lane = (id: string, more: Partial<Lane> = {}): Lane => ({ id, order: 'kept', ...more });

const add = (queue, to: Lane, count: number, weight = 1) =>
  Array.from({ length: count }, (_, at) => {
    const call = { name: `${to.id}${at + 1}`, lane: to, startMs: 0, weight, isQueued: false };
    queue.add(call);
    return call;
  });

const serve = (queue, count = queue.size, nowMs = 0): string =>
  Array.from({ length: count }, () => {
    const call = queue.next(nowMs);
    queue.serve(call);
    return call.name;
  }).join(' ');

test('lanes take turns, each in its own order, and urgent lanes come first', () => {
  const queue = new AdmissionQueue();
  add(queue, lane('a'), 3);
  add(queue, lane('b'), 2);
  expect(serve(queue, 1)).toBe('a1');
  add(queue, lane('u', { isUrgent: true }), 2);
  expect(serve(queue)).toBe('u1 u2 b1 a2 b2 a3');
  expect([queue.size, queue.next(0)]).toEqual([0, undefined]);
});

test('a flood of urgent calls leaves the others a quarter of the time, and cheap urgent calls wait for nothing', () => {
  const queue = new AdmissionQueue((id) => (id === 'renewal' ? 0 : 1 / 4));
  add(queue, lane('a'), 9);
  add(queue, lane('u', { isUrgent: true }), 10);
  expect(serve(queue, 13)).toBe('u1 u2 u3 u4 a1 u5 u6 u7 a2 u8 u9 u10 a3');
  add(queue, lane('renewal', { isUrgent: true }), 1000);
  expect(serve(queue, 1000)).not.toMatch(/\ba\d/);
});

test('a call takes as many turns as it has commands', () => {
  const queue = new AdmissionQueue(() => 1);
  add(queue, lane('a'), 2, 3);
  add(queue, lane('b'), 6);
  expect(serve(queue)).toBe('b1 b2 a1 b3 b4 b5 a2 b6');
});

test('lanes get equal time, even if a caller makes only one slow call after the other', () => {
  const queue = new AdmissionQueue((id) => (id === 'slow' ? 1 / 4 : 1 / 16));
  add(queue, lane('a'), 20);
  add(queue, lane('slow'), 1);
  expect(serve(queue, 4)).toBe('a1 a2 a3 slow1');
  add(queue, lane('slow'), 1);
  expect(serve(queue, 5)).toBe('a4 a5 a6 a7 slow1');
});

test('calls that seem to cost nothing do not keep a slow one waiting for ever', () => {
  const queue = new AdmissionQueue((id) => (id === 'slow' ? 1 / 3 : 0));
  add(queue, lane('slow'), 1);
  add(queue, lane('a'), 5000);
  expect(serve(queue, 4000)).toContain('slow1');
});

test('calls that leave are skipped, and a lane without calls has no turn', () => {
  const queue = new AdmissionQueue();
  const calls = add(queue, lane('a'), 5);
  const [other] = add(queue, lane('b'), 1);
  for (const call of [calls[0], calls[2], other]) queue.remove(call);
  expect(queue.behind(calls[1])).toEqual([calls[3], calls[4]]);
  expect(serve(queue)).toBe('a2 a4 a5');
});

test.each([
  ['none', 'a5 a4 a2 a3'],
  ['kept', 'a2 a3 a4 a5'],
] as const)('after a caller has left a lane with the order "%s", it serves %s', (order, expected) => {
  const queue = new AdmissionQueue();
  const [first] = add(queue, lane('a', { order }), 5);
  queue.left(first, 100);
  queue.remove(first);
  expect(`${serve(queue, 2, 199)} ${serve(queue, 2, 200)}`).toBe(expected);
});

test('a call cannot be served before an earlier one of an ordered lane', () => {
  const queue = new AdmissionQueue();
  expect(() => queue.serve(add(queue, lane('a'), 2)[1])).toThrow('in order');
});
