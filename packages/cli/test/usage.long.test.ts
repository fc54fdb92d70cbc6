/** The command line itself: help, usage errors, and unreachable nodes. */

import { spawn } from 'node:child_process';
import { text as textOf } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { gaios } from '@gaios/test-harness/command';

test('the help lists the commands, and the help of a command has examples', async () => {
  const all = await gaios(['--help']);
  expect(all).toMatchObject({ code: 0, err: '' });
  expect(all.out).toContain('status');
  expect(all.out).toContain('Exit codes: 0 done');
  const { code, out } = await gaios(['status', '--help']);
  expect(code).toBe(0);
  expect(out).toContain('Examples:\n  $ gaios status --admin');
});

describe('an invalid command line ends with exit code 2', () => {
  test.each([
    [['nonsense'], /unknown command 'nonsense'/],
    [['statsu'], /Did you mean status/],
    [['status', '--admin', 'nowhere'], /must be host:port/],
    [['status', '--admin', '127.0.0.1:0'], /must be host:port/],
    [['status'], /no node was given/],
    [
      ['status', '--admin', 'a:1', '--secret-file', '/nonexistent/secret'],
      /secret file: the file does not exist/,
    ],
    [['status', '--admin', 'a:1', '--tls-ca', '/nonexistent/ca'], /--tls-ca: ENOENT/],
  ])('%j', async (args, text) => {
    const { code, out, err } = await gaios(args);
    expect(err).toMatch(text);
    expect({ code, out }).toEqual({ code: 2, out: '' });
  });

  test.each([
    [['status', '--bogus', '--json'], "unknown option '--bogus'"],
    [['nonsense', '--json'], "unknown command 'nonsense'"],
    [['member', 'add', '4', '--json'], "missing required argument 'address'"],
    [['status', '--json'], 'no node was given'],
  ])('the error is JSON with --json: %j', async (args, message) => {
    const { code, out, err } = await gaios(args);
    expect({ code, err }).toEqual({ code: 2, err: '' });
    expect(JSON.parse(out)).toMatchObject({ error: { message: expect.stringContaining(message) } });
  });

  test('an invalid environment variable is reported like an invalid option', async () => {
    const { code, err } = await gaios(['status'], { env: { GAIOS_ADMIN: 'a:1, b' } });
    expect(err).toContain('GAIOS_ADMIN: "b": It must be host:port');
    expect(code).toBe(2);
  });
});

test('an unreachable node ends with exit code 3, and a JSON error with --json', async () => {
  const plain = await gaios(['status', '--admin', '127.0.0.1:1']);
  expect(plain).toMatchObject({ code: 3, out: '' });
  expect(plain.err).toMatch(/^error: cannot reach the node at 127\.0\.0\.1:1: .*ECONNREFUSED/);
  const json = await gaios(['status', '--admin', '127.0.0.1:1', '--json']);
  expect(json).toMatchObject({ code: 3, err: '' });
  expect(JSON.parse(json.out)).toMatchObject({
    error: { message: expect.stringContaining('cannot reach the node') },
  });
});

test('the reader of a pipe may close it early', async () => {
  const main = fileURLToPath(new URL('../dist/main.js', import.meta.url));
  const child = spawn(process.execPath, [main, '--help']);
  child.stdout.destroy();
  const ended = new Promise((resolve) => {
    child.once('exit', resolve);
  });
  expect(await textOf(child.stderr)).toBe('');
  expect(await ended).toBe(0);
}, 60_000);
