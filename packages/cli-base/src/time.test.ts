import { afterEach, expect, jest, test } from '@jest/globals';
import { time } from './time.ts';

afterEach(() => jest.restoreAllMocks());

test.each([
  '2026-03-01T14:05:00Z',
  '2026-03-01t14:05z',
  ' 2026-03-01 14:05 UTC\n',
  '2026-03-01 14:05:00.000000001 GMT',
  '2026-03-01T15:05:00,0+01:00',
  '2026-03-01 15:05:00 +0100',
  '2026-03-01 15:05:00+01',
  '2026-03-01 15:05 UTC+1',
  '2026-03-01 19:35+05:30',
  '2026-03-01 10:35-03:30',
  '2026-03-01 9:05 EST',
  '2026-03-01 15:05 cet',
  '2026-03-01 15:05 Europe/Berlin',
  '2026-03-01 14:05 Europe/London',
  '2026-03-02 01:05 Australia/Sydney',
])('%j', (text) => expect(time(text)).toBe(Date.UTC(2026, 2, 1, 14, 5)));

test('a named zone has its summer time', () =>
  expect(time('2026-03-29 03:30 Europe/Berlin')).toBe(Date.UTC(2026, 2, 29, 1, 30)));

test.each([
  ['now', 0],
  ['10m', 600],
  ['10m ago', 600],
  ['-10m', 600],
  ['10 minutes ago', 600],
  ['1h30m', 5_400],
  ['1 day', 86_400],
])('%j is in the past', (text, seconds) => {
  jest.spyOn(Date, 'now').mockReturnValue(1e12);
  expect(time(text)).toBe(1e12 - seconds * 1000);
});

test.each([
  ['2026-03-01 14:05', /needs a time zone/],
  ['2026-03-01T14:05:00.123', /needs a time zone/],
  ['2026-03-01', /a time of day and a time zone/],
  ['14:05', /needs a date.*time zone/],
  ['2026-03-01 14:05 IST', /unknown or ambiguous/],
  ['2026-03-01 14:05 Europe/Nowhere', /unknown or ambiguous/],
  ['2026-03-01 14:05+25:00', /unknown or ambiguous/],
  ['2026-03-29 02:30 Europe/Berlin', /clocks of that zone were changed/],
  ['2026-10-25 02:30 Europe/Berlin', /clocks of that zone were changed/],
  ...['2026-02-30T14:05Z', '2026-13-01T14:05Z', '2026-03-01T25:05Z', '10', '1M', '', 'yesterday'].map(
    (text) => [text, /must be a time/] as [string, RegExp],
  ),
])('%j is refused', (text, reason) => expect(() => time(text)).toThrow(reason));
