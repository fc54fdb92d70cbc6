import { expect, jest, test } from '@jest/globals';
import { LATER_S, redirectCalendars, withLaterStopwatches } from './other-clocks.ts';

const READINGS = ['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'];

/** Node.js 20 has no Temporal. Each of these values says how it was made. */
const instant = (ms) => ({
  text: `${ms}`,
  toZonedDateTimeISO: (zone) => ({
    text: `${ms} ${zone}`,
    toPlainDateTime: () => ({ text: `${ms} ${zone} both` }),
    toPlainDate: () => ({ text: `${ms} ${zone} date` }),
    toPlainTime: () => ({ text: `${ms} ${zone} time` }),
  }),
});

test('Intl is redirected even if the first handler runs under fake timers', () => {
  const years = new Intl.DateTimeFormat('en', { timeZone: 'UTC', year: 'numeric' });
  jest.useFakeTimers();
  try {
    redirectCalendars(() => 0);
  } finally {
    jest.useRealTimers();
  }
  expect([years.format(), years.formatToParts()[0]?.value]).toEqual(['1970', '1970']);
});

test('Temporal.Now tells the agreed time while there is one', () => {
  const Now = Object.fromEntries(READINGS.map((name) => [name, (zone) => ({ text: `real ${zone}` })]));
  Object.assign(Now, { timeZoneId: () => 'local' });
  Object.assign(globalThis, { Temporal: { Now, Instant: { fromEpochMilliseconds: instant } } });
  let agreedMs: number | undefined = 7;
  redirectCalendars(() => agreedMs);
  const read = (zone?) => READINGS.map((name) => Now[name](zone).text);
  expect(read('UTC')).toEqual(['7', '7 UTC', '7 UTC both', '7 UTC date', '7 UTC time']);
  expect(read()[1]).toBe('7 local');
  agreedMs = undefined;
  expect(read('UTC')).toEqual(READINGS.map(() => 'real UTC'));
});

const seconds = () => [
  performance.now() / 1_000,
  process.uptime(),
  process.hrtime()[0],
  Number(process.hrtime.bigint()) / 1e9,
];

test('the stopwatches are later only during the body, even if that throws', () => {
  const before = seconds();
  const shifts = () => seconds().map((each, at) => Math.round((each - before[at]) / LATER_S));
  expect(withLaterStopwatches(shifts)).toEqual([1, 1, 1, 1]);
  expect(withLaterStopwatches(() => Math.round(process.hrtime(process.hrtime())[0] / LATER_S))).toBe(0);
  expect(() => withLaterStopwatches(() => JSON.parse('{'))).toThrow('JSON');
  expect(shifts()).toEqual([0, 0, 0, 0]);
});
