import crypto from 'node:crypto';
import dns from 'node:dns';
import { afterEach, expect, jest, test } from '@jest/globals';
import { nodePorts } from './node-ports.ts';
import { rotatingLookup } from './rotating-lookup.ts';

type Callback = (error: Error | null, addresses: dns.LookupAddress[]) => void;

afterEach(() => void jest.restoreAllMocks());

const found = (...addresses: string[]): dns.LookupAddress[] =>
  addresses.map((address) => ({ address, family: 4 }));

/** Returns the callbacks of the lookups that need a name server. Those of localhost end at once, unless they queue. */
const holdLookups = (areQueued: boolean): Callback[] => {
  const asked: Callback[] = [];
  jest.spyOn(dns, 'lookup').mockImplementation((name, ...given) => {
    if (name !== 'localhost') asked.push(given.at(-1) as Callback);
    else if (!areQueued) setImmediate(given.at(-1) as Callback, null, []);
  });
  return asked;
};

test.each(['hashes', 'lookups'])(
  'behind other %s, the known addresses take turns, and no further lookup is made',
  async (work) => {
    if (work === 'hashes') jest.spyOn(crypto, 'randomBytes').mockImplementation(() => {});
    const asked = holdLookups(work === 'lookups');
    const lookup = rotatingLookup(nodePorts(undefined).clock);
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
  },
);

test('a name that has moved is not dialled at its former address while the name server is slow', async () => {
  const asked = holdLookups(false);
  const lookup = rotatingLookup(nodePorts(undefined).clock);
  const dial = (): Promise<unknown> =>
    new Promise((resolve) => lookup('gaios.test', {}, (_, address) => resolve(address)));
  const first = dial();
  asked[0](null, found('127.0.0.1'));
  setTimeout(() => asked[1](null, found('127.0.0.2')), 1_100);
  expect([await first, await dial()]).toEqual(['127.0.0.1', '127.0.0.2']);
});

test('a `dns.lookup` that a library has replaced may answer at once', async () => {
  jest
    .spyOn(dns, 'lookup')
    .mockImplementation((_, ...given) => (given.at(-1) as Callback)(null, found('127.0.0.1', '127.0.0.2')));
  const lookup = rotatingLookup(nodePorts(undefined).clock);
  const dial = (): Promise<unknown> =>
    new Promise((resolve) => lookup('gaios.test', {}, (_, address) => resolve(address)));
  expect([await dial(), await dial()]).toEqual(['127.0.0.1', '127.0.0.2']);
});
