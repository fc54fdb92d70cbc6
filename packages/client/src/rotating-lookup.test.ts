import crypto from 'node:crypto';
import dns from 'node:dns';
import { afterEach, expect, jest, test } from '@jest/globals';
import { rotatingLookup } from './rotating-lookup.ts';

type Callback = (error: Error | null, addresses: dns.LookupAddress[]) => void;

afterEach(() => void jest.restoreAllMocks());

const found = (...addresses: string[]): dns.LookupAddress[] =>
  addresses.map((address) => ({ address, family: 4 }));

test('while the pool is full, the known addresses take turns, and no further lookup is made', async () => {
  jest.spyOn(crypto, 'randomBytes').mockImplementation(() => {});
  const asked: Callback[] = [];
  jest.spyOn(dns, 'lookup').mockImplementation((...given) => void asked.push(given.at(-1) as Callback));
  const lookup = rotatingLookup();
  const dial = (): Promise<unknown> =>
    new Promise((resolve) => lookup('gaios.test', {}, (error, address) => resolve(error ?? address)));
  const first = dial();
  asked[0](null, found('127.0.0.1', '127.0.0.2'));
  expect([await first, await dial(), await dial()]).toEqual(['127.0.0.1', '127.0.0.2', '127.0.0.1']);
  expect(asked).toHaveLength(2);

  asked[1](null, found('127.0.0.3'));
  expect([await dial(), asked.length]).toEqual(['127.0.0.3', 3]);

  asked[2](null, found('127.0.0.3'));
  const failed = dial();
  asked[3](new Error('ENOTFOUND'), []);
  expect(await failed).toEqual(new Error('ENOTFOUND'));
});

test('a name that has moved is not dialled at its former address while the name server is slow', async () => {
  const asked: Callback[] = [];
  jest.spyOn(dns, 'lookup').mockImplementation((...given) => void asked.push(given.at(-1) as Callback));
  const lookup = rotatingLookup();
  const dial = (): Promise<unknown> =>
    new Promise((resolve) => lookup('gaios.test', {}, (_, address) => resolve(address)));
  const first = dial();
  asked[0](null, found('127.0.0.1'));
  setTimeout(() => asked[1](null, found('127.0.0.2')), 1_100);
  expect([await first, await dial()]).toEqual(['127.0.0.1', '127.0.0.2']);
});
