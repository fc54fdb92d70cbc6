/** Where the command keeps its compiled code. The processes need a build. */

import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import module from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { GAIOS } from '@gaios/test-harness/server-process';
import { cacheFolderOf, INSTALLATIONS_MAX } from '../src/compile-cache.ts';

let home;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'gaios-home-'));
  mkdirSync(join(home, 'work'));
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(home, { recursive: true });
});

test('the cache is private, and in XDG_CACHE_HOME or else in the home folder', () => {
  const folder = cacheFolderOf('a', { HOME: home, XDG_CACHE_HOME: 'relative' });
  expect(dirname(folder)).toBe(join(home, '.cache/gaios/code'));
  expect(statSync(folder).mode & 0o777).toBe(0o700);
  expect(cacheFolderOf('a', { HOME: home })).toBe(folder);
  expect(dirname(cacheFolderOf('a', { XDG_CACHE_HOME: home }))).toBe(join(home, 'gaios/code'));
});

test("there is none if the home folder is missing, open to all, or another user's", () => {
  expect(cacheFolderOf('a', {})).toBeUndefined();
  expect(cacheFolderOf('a', { HOME: join(home, 'missing') })).toBeUndefined();
  chmodSync(home, 0o1777);
  expect(cacheFolderOf('a', { HOME: home })).toBeUndefined();
  chmodSync(home, 0o700);
  jest.spyOn(process, 'getuid').mockReturnValue(statSync(home).uid + 1);
  expect(cacheFolderOf('a', { HOME: home })).toBeUndefined();
  expect(readdirSync(home)).toEqual(['work']);
});

test('an empty home folder stays empty, so that a backup can go there', () => {
  expect(cacheFolderOf('a', { HOME: join(home, 'work') })).toBeUndefined();
  expect(readdirSync(join(home, 'work'))).toEqual([]);
});

test('only the newest installations keep their caches', () => {
  const folders = Array.from({ length: INSTALLATIONS_MAX + 2 }, (_, at) => {
    const folder = cacheFolderOf(`${at}`, { HOME: home });
    utimesSync(folder, at, at);
    return folder;
  });
  expect(folders.filter((folder) => existsSync(folder))).toEqual(folders.slice(2));
});

const cachedBy = (env) => {
  const { status, stderr } = spawnSync(GAIOS[0], [GAIOS[1], 'status', '--help'], { env, encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '']);
  return readdirSync(home, { recursive: true, withFileTypes: true }).filter((each) => each.isFile()).length;
};

test('the command fills the cache, unless that is turned off', () => {
  expect(cachedBy({ HOME: home, NODE_DISABLE_COMPILE_CACHE: '1' })).toBe(0);
  expect(cachedBy({ HOME: home }) > 0).toBe('enableCompileCache' in module);
});

test('the command works, and says nothing, if the cache cannot be written', () => {
  writeFileSync(join(home, '.cache'), '');
  expect(cachedBy({ HOME: home })).toBe(1);
});
