import { expect, test } from '@jest/globals';
import { connect } from '../../typed/client/src/index.ts';
import { advertisedUrl, urlsOf } from './options.ts';

test.each([
  ['a:7301', ['ws://a:7301/']],
  ['a', ['ws://a:7300/']],
  ['a:80/gaios', ['ws://a/gaios']],
  [' A:1, [::1]:2\n', ['ws://a:1/', 'ws://[::1]:2/']],
  [
    ['HTTP://a:1', new URL('https://b/gaios'), 'ws://a:1/'],
    ['ws://a:1/', 'wss://b/gaios'],
  ],
])('reads %j', (addresses, urls) => expect(urlsOf(addresses, false)).toEqual(urls));

test('takes the scheme from tls or the page, and the host of a path from the page', () => {
  expect(urlsOf('a:1', true)).toEqual(['wss://a:1/']);
  expect(urlsOf('/gaios', false, 'https://b/page')).toEqual(['wss://b/gaios']);
  expect(() => urlsOf('ws://a:1', true)).toThrow('write wss://');
});

test.each([
  [''],
  [[]],
  [undefined],
  [7300],
  ['/gaios'],
  ['ftp://a'],
  ['constructor://a'],
  ['a:0'],
  ['a:99999'],
  ['ws://me:secret@a'],
  ['a?token=secret'],
])('refuses %j, and shows no secret', async (addresses) => {
  const error = await connect(addresses as string).catch((thrown) => thrown);
  expect(error.code).toBe('INVALID_ADDRESS');
  expect(error.message).not.toContain('secret');
});

test.each([{ tokn: 'x' }, { token: 1 }, { timeoutMs: 0 }, { tls: { ca: 'ca.pem' } }, null])(
  'refuses the options %j',
  async (options) => {
    await expect(connect('127.0.0.1:1', options as never)).rejects.toMatchObject({ code: 'INVALID_OPTIONS' });
  },
);

test('follows no advertised address out of TLS, or onto its own machine', () => {
  expect(advertisedUrl('ws://b:1', 'wss://a:1/')).toBeUndefined();
  expect(advertisedUrl('ws://127.0.0.1:1', 'ws://a:1/')).toBeUndefined();
  expect(advertisedUrl('ws://127.0.0.1:1', 'ws://localhost:2/')).toBe('ws://127.0.0.1:1/');
});
