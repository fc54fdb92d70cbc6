import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, jest, test } from '@jest/globals';

const root = fs.mkdtempSync(join(os.tmpdir(), 'gaios-cookie-'));
const temporary = join(root, 'tmp');
jest.unstable_mockModule('node:os', () => ({
  ...os,
  homedir: () => join(root, 'missing'),
  tmpdir: () => temporary,
}));
const { Credentials } = await import('./credentials.ts');

afterAll(() => fs.rmSync(root, { recursive: true }));

test('a running node and a new one share a cookie after the temporary folder was cleaned', () => {
  fs.mkdirSync(temporary);
  const running = new Credentials({});
  const before = running.keys();
  fs.rmSync(temporary, { recursive: true });
  expect(running.keys()).toEqual(before);
  fs.mkdirSync(temporary);
  const restarted = new Credentials({}).keys();
  expect(restarted).not.toEqual(before);
  expect(running.keys()).toEqual(restarted);
});
