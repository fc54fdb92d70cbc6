import { expect, test } from '@jest/globals';
import { Line, type Lane } from './line.ts';

const lane = (id: string, more: Partial<Lane> = {}): Lane => ({ id, order: 'kept', ...more });

const add = (line, to: Lane, count: number, weight = 1) =>
  Array.from({ length: count }, (_, at) => {
    const call = { name: `${to.id}${at + 1}`, lane: to, startMs: 0, weight, isInLine: false };
    line.add(call);
    return call;
  });

const serve = (line, count = line.size, nowMs = 0): string =>
  Array.from({ length: count }, () => {
    const call = line.next(nowMs);
    line.serve(call);
    return call.name;
  }).join(' ');

test('lanes take turns, each in its own order, and urgent lanes come first', () => {
  const line = new Line();
  add(line, lane('a'), 3);
  add(line, lane('b'), 2);
  expect(serve(line, 1)).toBe('a1');
  add(line, lane('u', { isUrgent: true }), 2);
  expect(serve(line)).toBe('u1 u2 b1 a2 b2 a3');
  expect([line.size, line.next(0)]).toEqual([0, undefined]);
});

test('a flood of urgent calls leaves the others a quarter of the time, and cheap urgent calls wait for nothing', () => {
  const line = new Line((id) => (id === 'renewal' ? 0 : 1 / 4));
  add(line, lane('a'), 9);
  add(line, lane('u', { isUrgent: true }), 10);
  expect(serve(line, 13)).toBe('u1 u2 u3 u4 a1 u5 u6 u7 a2 u8 u9 u10 a3');
  add(line, lane('renewal', { isUrgent: true }), 1000);
  expect(serve(line, 1000)).not.toMatch(/\ba\d/);
});

test('a call takes as many turns as it has commands', () => {
  const line = new Line(() => 1);
  add(line, lane('a'), 2, 3);
  add(line, lane('b'), 6);
  expect(serve(line)).toBe('b1 b2 a1 b3 b4 b5 a2 b6');
});

test('lanes get equal time, even if a caller makes only one slow call after the other', () => {
  const line = new Line((id) => (id === 'slow' ? 1 / 4 : 1 / 16));
  add(line, lane('a'), 20);
  add(line, lane('slow'), 1);
  expect(serve(line, 4)).toBe('a1 a2 a3 slow1');
  add(line, lane('slow'), 1);
  expect(serve(line, 5)).toBe('a4 a5 a6 a7 slow1');
});

test('calls that seem to cost nothing do not keep a slow one waiting for ever', () => {
  const line = new Line((id) => (id === 'slow' ? 1 / 3 : 0));
  add(line, lane('slow'), 1);
  add(line, lane('a'), 5000);
  expect(serve(line, 4000)).toContain('slow1');
});

test('calls that leave are skipped, and a lane without calls has no turn', () => {
  const line = new Line();
  const calls = add(line, lane('a'), 5);
  const [other] = add(line, lane('b'), 1);
  for (const call of [calls[0], calls[2], other]) line.remove(call);
  expect(line.behind(calls[1])).toEqual([calls[3], calls[4]]);
  expect(serve(line)).toBe('a2 a4 a5');
});

test.each([
  ['none', 'a5 a4 a2 a3'],
  ['kept', 'a2 a3 a4 a5'],
] as const)('after a caller has left a lane with the order "%s", it serves %s', (order, expected) => {
  const line = new Line();
  const [first] = add(line, lane('a', { order }), 5);
  line.left(first, 100);
  line.remove(first);
  expect(`${serve(line, 2, 199)} ${serve(line, 2, 200)}`).toBe(expected);
});

test('a call cannot be served before an earlier one of an ordered lane', () => {
  const line = new Line();
  expect(() => line.serve(add(line, lane('a'), 2)[1])).toThrow('in order');
});
