import { expect, test } from '@jest/globals';
import { callRate, quantile, rate, readingOf } from './samples.ts';

const calls = (atMs: number, ok: number, more = '') =>
  readingOf(`# HELP gaios_calls_total Calls\ngaios_calls_total{end="ok"} ${ok}\n${more}`, atMs);

const latencies = (...counts: number[]) =>
  readingOf(
    ['0.01', '0.1', '+Inf'].map((le, at) => `gaios_s_bucket{le="${le}"} ${counts[at]}\n`).join(''),
    0,
  );

test('a rate sums the series that count, new ones included', () => {
  const [before, now] = [
    calls(0, 10),
    calls(2000, 30, 'gaios_calls_total{end="TIMEOUT"} 4\ngaios_calls_totals 9'),
  ];
  expect(rate(before, now, 'gaios_calls_total')).toBe(12);
  expect(rate(before, now, 'gaios_calls_total', (series) => series.includes('"ok"'))).toBe(10);
});

test('a restart of the node leaves a gap, not a negative rate', () => {
  expect(rate(calls(0, 500), calls(1000, 3), 'gaios_calls_total')).toBeNull();
});

test('a quantile is that of the observations between two readings', () => {
  const before = latencies(100, 100, 100);
  expect(quantile(before, latencies(110, 110, 110), 'gaios_s', 0.5)).toBeCloseTo(0.005, 6);
  expect(quantile(before, latencies(100, 110, 110), 'gaios_s', 0.5)).toBeCloseTo(0.055, 6);
  expect(quantile(before, latencies(100, 100, 110), 'gaios_s', 0.99)).toBe(0.1);
  expect(quantile(before, before, 'gaios_s', 0.5)).toBeNull();
});

test('a call whose slot has moved is redirected, and has not failed', () => {
  const lines = [
    'gaios_proposals_total{end="ok"} 50',
    'gaios_proposals_total{end="SLOT_MOVED"} 4',
    'gaios_proposals_total{end="SLOT_REQUIRED"} 2',
    'gaios_reads_total{end="SLOT_MOVED"} 1',
    'gaios_reads_total{end="TIMEOUT"} 3',
  ];
  const [first, second] = [readingOf('', 0), readingOf(lines.join('\n'), 1_000)];
  expect([callRate(first, second, 'redirected'), callRate(first, second, 'failed')]).toEqual([7, 3]);
});
