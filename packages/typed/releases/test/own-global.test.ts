import { afterEach, expect, test } from '@jest/globals';
import { NO_ENTRY, withContext, type Release } from '@gaios/machine/internal';
import { packRelease } from '../src/internal.ts';
import { build, load, machine, probe } from './project.ts';

const release = (head: string, value: string, level?: number): Release =>
  load(
    packRelease({
      code: `"use strict"; ${head}; exports.A = class extends require('gaios').StrictMachine { static smId = 1; static probe = () => ${value}; };`,
      level,
    }),
  );

afterEach(() => void Reflect.deleteProperty(globalThis, 'setting'));

test("zod's settings in one release do not reach another", async () => {
  const withZod = async (line: string): Promise<Release> => {
    const source = machine(
      `import { z } from 'zod'; ${line}`,
      `z.email().safeParse('a').error.issues[0].message`,
    );
    return load(await build({ 'machines.ts': source }, ['zod']));
  };
  const [old, next] = [await withZod(''), await withZod(`z.config({ customError: () => 'Check this' });`)];
  expect([probe(old), probe(next)]).toEqual(['Invalid email address', 'Check this']);
});

test('a release sees nothing that the process has added, unless it has level 1', () => {
  Reflect.set(globalThis, 'setting', 1);
  const read = `[typeof setting, globalThis.setting, 'setting' in global]`;
  expect(probe(release('', read))).toEqual(['undefined', undefined, false]);
  expect(probe(release('', read, 1))).toEqual(['number', 1, true]);
});

test('a release reads its own globals by their bare names, and nobody else does', () => {
  const head = `global.setting = 1; setting++; globalThis.Promise = 3; globalThis.fetch = 4;
    Object.defineProperty(globalThis, 'WeakRef', { value: 5 }); const Set = 6`;
  expect(probe(release(head, '[setting, globalThis.setting, Promise, fetch, WeakRef, Set]'))).toEqual([
    2, 2, 3, 4, 5, 6,
  ]);
  expect(probe(release('', '[typeof setting, Promise, WeakRef]'))).toEqual(['undefined', Promise, WeakRef]);
  expect('setting' in globalThis).toBe(false);
  expect(() => probe(release('', 'typo'))).toThrow('typo is not defined');
  expect(() => probe(release('', '(typo = 1)'))).toThrow('typo is not defined');
});

test('a release shares the built-ins, and its handlers see the agreed time', () => {
  const loaded = release(
    '',
    `[Map, Buffer, atob('YQ=='), +new Date(), +new globalThis.Date(), structuredClone(1)]`,
  );
  const inHandler = withContext({ value: NO_ENTRY, header: { nowMs: 7 } }, 0, () => probe(loaded));
  expect(inHandler).toEqual([Map, Buffer, 'a', 7, 7, 1]);
});

test('handlers still see the agreed time and random numbers after a query was prepared', async () => {
  const head = `import { drizzle } from 'gaios/drizzle'; import { integer, sqliteTable } from 'drizzle-orm/sqlite-core';
    const prepare = () => { const db = drizzle(() => undefined); db.prepare(() => db.delete(sqliteTable('a', { id: integer() }))); };`;
  const source = machine(head, '{ prepare, drawn: [+new Date(), Math.random()] }');
  const loaded = load(await build({ 'machines.ts': source }, ['drizzle-orm']));
  const drawn = () => withContext({ value: NO_ENTRY, header: { nowMs: 7 } }, 0, () => probe(loaded).drawn);
  const [, random] = drawn();
  probe(loaded).prepare();
  expect(drawn()).toEqual([7, random]);
});

test('a module may begin with a hashbang', async () => {
  expect(probe(load(await build({ 'machines.ts': machine('#!/usr/bin/env node', '1') })))).toBe(1);
});
