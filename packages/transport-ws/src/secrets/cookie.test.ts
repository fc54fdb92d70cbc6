import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { openCookie } from './cookie.ts';

let [folder, home, temporary] = ['', '', ''];
beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'gaios-cookie-'));
  [home, temporary] = [join(folder, 'home'), join(folder, 'temporary')];
});
afterEach(() => {
  jest.restoreAllMocks();
  fs.rmSync(folder, { recursive: true });
});

const open = (...paths: string[]) => openCookie(paths.map((path) => () => path));
const KNOWN = 'a text that another user knows';

test('the first node makes a private cookie, and later ones read it', () => {
  const first = open(home, temporary);
  expect(open(home, temporary)).toEqual(first);
  expect([first.path, fs.statSync(home).mode & 0o777, fs.readdirSync(folder)]).toEqual([
    home,
    0o600,
    ['home'],
  ]);
  expect(open(temporary).secret).not.toEqual(first.secret);
});

test('of two processes that start at once, the later one takes the cookie of the first', () => {
  const first = open(home);
  jest.spyOn(fs, 'existsSync').mockReturnValue(false);
  expect(open(home)).toEqual(first);
});

test.each([
  ['is missing', () => join(home, 'cookie')],
  ['is not set', () => '.gaios-cookie'],
  ['has a file that others can read', () => (fs.writeFileSync(home, KNOWN), fs.chmodSync(home, 0o644), home)],
  ['has an empty file', () => (fs.writeFileSync(home, '', { mode: 0o600 }), home)],
  ['has a link', () => (fs.symlinkSync(open(join(folder, 'other')).path, home), home)],
])('if the home folder %s, the cookie is in the temporary folder', (_, prepare) => {
  expect(open(prepare(), temporary).path).toBe(temporary);
});

test("another user's file is no cookie, and the error says what to do", () => {
  fs.writeFileSync(home, KNOWN, { mode: 0o600 });
  jest.spyOn(process, 'geteuid').mockReturnValue(fs.statSync(home).uid + 1);
  expect(() => open(home, join(temporary, 'cookie'))).toThrow(
    /belongs to another user; ENOENT.*Give all nodes the same `secret`/,
  );
});
