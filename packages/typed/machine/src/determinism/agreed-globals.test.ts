import { decodeValue, encodeValue } from '@gaios/codec';
import { afterEach, expect, jest, test } from '@jest/globals';
import { withAgreedGlobals } from './agreed-globals.ts';
import { SeededRandom } from './seeded-random.ts';

const NOW_MS = 1_000_000_000_000;
const generator = (stream = 'globals') => new SeededRandom(Uint8Array.of(1, 2, 3), stream);
const always = (random) => ({ globals: random, ofProcess: random });
const clone = ((...given: unknown[]) => ['cloned', ...given]) as typeof structuredClone;
const agreed = <T>(body: () => T): T =>
  withAgreedGlobals({ nowMs: NOW_MS, streams: always(generator()) }, clone, body);

const globals = (): unknown[] => [
  Date,
  Date.now,
  Date.prototype.constructor,
  Math.random,
  Reflect.get(crypto, 'randomUUID'),
  structuredClone,
  Object.keys(crypto).join(),
];

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

test('the clock, chance and structuredClone are the given ones', () => {
  const twin = generator();
  const seen = agreed(() => [
    Date.now(),
    new Date(),
    Date(),
    Math.random(),
    crypto.randomUUID(),
    Math.random(),
  ]);
  const date = new Date(NOW_MS);
  expect(seen).toEqual([NOW_MS, date, date.toString(), twin.next(), twin.uuid(), twin.next()]);
  expect(agreed(() => structuredClone(1, { transfer: [] }))).toEqual(['cloned', 1, { transfer: [] }]);
});

test('the globals are restored after a return and after a throw', () => {
  const before = globals();
  agreed(() => {});
  expect(globals()).toEqual(before);
  expect(() => agreed(() => JSON.parse('{'))).toThrow('JSON');
  expect(globals()).toEqual(before);
});

test('dates with arguments, and the static members, are as usual', () => {
  const make = () =>
    [new Date(0), new Date('2020-01-02'), new Date(2020, 1, 2), new Date(undefined as never)]
      .map(Number)
      .concat(Date.parse('2020-01-02'), Date.UTC(2020, 1), Date.length);
  expect(agreed(make)).toEqual(make());
});

test('a date is a Date on both sides, wherever it was made', () => {
  const isDate = (date: Date) =>
    date instanceof Date && date.constructor === Date && Object.getPrototypeOf(date) === Date.prototype;
  const dates = [new Date(), agreed(() => new Date())];
  expect(dates.map(isDate)).toEqual([true, true]);
  expect(agreed(() => dates.map(isDate))).toEqual([true, true]);
  expect(agreed(() => [Date.name, {} instanceof Date])).toEqual(['Date', false]);
});

test('the codec knows a date, also if it meets its first one inside', () => {
  expect(decodeValue(agreed(() => encodeValue(new Date(), { exact: true })))).toEqual(new Date(NOW_MS));
});

test('subclasses work, wherever they were declared', () => {
  class Outside extends Date {}
  const Inside = agreed(() => class extends Date {});
  const [outside, inside] = agreed(() => [new Outside(5), new Inside()]);
  expect([outside instanceof Outside, outside instanceof Date, Number(outside)]).toEqual([true, true, 5]);
  expect([inside instanceof Inside, inside instanceof Date, Number(inside)]).toEqual([true, true, NOW_MS]);
  expect(agreed(() => Outside.now())).toBe(NOW_MS);
  expect(new Inside().getTime()).toBeGreaterThan(NOW_MS);
});

test('an inner call has its own values, and the outer one goes on afterwards', () => {
  const before = globals();
  const draw = () => [Date.now(), Math.random(), structuredClone(0)];
  const inner = () =>
    withAgreedGlobals({ nowMs: 7, streams: always(generator('inner')) }, (value) => value, draw);
  const twin = generator();
  expect(agreed(() => [draw(), inner(), draw()])).toEqual([
    [NOW_MS, twin.next(), ['cloned', 0]],
    [7, generator('inner').next(), 0],
    [NOW_MS, twin.next(), ['cloned', 0]],
  ]);
  expect(globals()).toEqual(before);
});

test('a kept reference gives real values afterwards, and agreed ones in the next call', () => {
  const random = generator();
  const kept = withAgreedGlobals({ nowMs: 7, streams: always(random) }, clone, () => ({
    Date,
    now: Date.now,
    random: Math.random,
    uuid: crypto.randomUUID.bind(crypto),
    clone: structuredClone,
  }));
  for (const ms of [kept.now(), new kept.Date().getTime(), Date.parse(kept.Date())])
    expect(ms).toBeGreaterThan(NOW_MS);
  expect(kept.random()).toBeLessThan(1);
  expect(kept.uuid()).toHaveLength(36);
  expect(kept.clone(1)).toBe(1);
  expect(random.next()).toBe(generator().next());
  expect(agreed(() => [kept.now(), kept.random()])).toEqual([NOW_MS, generator().next()]);
});

test('fake timers and spies are overruled inside, and stay in place outside', () => {
  const real = globals();
  const read = () => [Date.now(), new Date().getTime(), Math.random(), crypto.randomUUID()];
  const expected = agreed(read);
  jest.useFakeTimers({ now: 5 });
  jest.spyOn(Math, 'random').mockReturnValue(0.5);
  jest.spyOn(crypto, 'randomUUID').mockReturnValue('a-b-c-d-e');
  expect(agreed(read)).toEqual(expected);
  expect(agreed(() => new Date() instanceof Date)).toBe(true);
  expect(read()).toEqual([5, 5, 0.5, 'a-b-c-d-e']);
  jest.useRealTimers();
  jest.restoreAllMocks();
  expect(agreed(read)).toEqual(expected);
  expect(globals()).toEqual(real);
});

test('a formatter without a date tells the agreed time, and afterwards the real one', () => {
  const years = new Intl.DateTimeFormat('en', { timeZone: 'UTC', year: 'numeric' });
  const bound = () => Reflect.get(years, 'format');
  const read = () => [years.format(), years.formatToParts()[0]?.value, [undefined, 0].map(bound())];
  expect(agreed(read)).toEqual(['2001', '2001', ['2001', '1970']]);
  expect(Number(years.format())).toBeGreaterThan(2_020);
  expect(bound()).toBe(bound());
});
