/**
 * `db.prepare` guards the clock and restores it, whatever the global object is like. This file runs in Jest's own
 * environment, as the tests of users do. There the global object is that of a `node:vm` context.
 *
 * @jest-environment node
 */

import { afterEach, expect, jest, test } from '@jest/globals';
import { sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { drizzle } from '../src/drizzle.ts';

const notes = sqliteTable('notes', { text: text().$onUpdate(() => `${+new Date()} ${Math.random()}`) });
const formats = Intl.DateTimeFormat.prototype;
const properties = () =>
  [
    [globalThis, 'Date'],
    [Math, 'random'],
    [formats, 'format'],
    [formats, 'formatToParts'],
    [globalThis.Temporal ?? {}, 'Now'],
  ].map(([owner, key]) => [Object.getOwnPropertyDescriptor(owner, key), key === 'format' || owner[key]]);

const CLOCKS = [() => new Date().getFullYear(), () => Date.now() > 0, () => Date().length];
const OTHERS = [
  () => Math.random() < 1,
  () => new Intl.DateTimeFormat('en').format(),
  () => new Intl.DateTimeFormat('en').formatToParts().length,
];

const expectGuarded = (reads) => {
  const before = properties();
  const db = drizzle(() => undefined);
  const prepare = (read) => db.prepare(() => db.update(notes).set({ text: String(read()) }));
  prepare(() => new Date(0) instanceof Date);
  for (const read of reads) expect(() => prepare(read)).toThrow(/read the clock|make a random value/);
  expect(properties()).toEqual(before);
  for (const read of [...CLOCKS, ...OTHERS]) expect(read).not.toThrow();
};

afterEach(() => void jest.useRealTimers());

test('in the context of a test', () => expectGuarded([...CLOCKS, ...OTHERS]));

test('with fake timers', () => {
  jest.useFakeTimers({ now: 7 });
  expectGuarded([...CLOCKS, ...OTHERS]);
  expect(Date.now()).toBe(7);
});

// These steps cannot be undone, so they come last.
test('with globals that are not configurable, and then frozen', () => {
  Object.defineProperty(globalThis, 'Date', { value: Date, writable: true, configurable: false });
  Object.seal(Math);
  expectGuarded([...CLOCKS, ...OTHERS]);
  Object.freeze(Date);
  expectGuarded([...CLOCKS, ...OTHERS]);
  Object.defineProperty(globalThis, 'Date', { value: Date, writable: false, configurable: false });
  expectGuarded(OTHERS);
  for (const each of [Math, formats]) Object.freeze(each);
  expectGuarded([]);
});
