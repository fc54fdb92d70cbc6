/** An error of the runtime around a handler stalls the replica. It is never the result of a command. */

import v8 from 'node:v8';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { byHand } from './by-hand.ts';
import { newFolder } from './kinds.ts';
import { strictKinds } from './strict.ts';

const setRandomWritable = (writable) => Object.defineProperty(Math, 'random', { writable });
const breakages = {
  'missing hooks': () =>
    jest.spyOn(v8.promiseHooks, 'onInit').mockImplementation(() => {
      throw new Error('not implemented');
    }),
  'a frozen global': () => setRandomWritable(false),
};
afterEach(() => {
  jest.restoreAllMocks();
  setRandomWritable(true);
});

const unsupported = expect.objectContaining({ code: 'UNSUPPORTED_RUNTIME' });

describe.each(strictKinds)('%s', (_kind, Numbers) => {
  class Shop extends Numbers {
    order = this.command(() => this.put('orders', 1));
    pretend = this.command(() => {
      throw new GaiosError('UNSUPPORTED_RUNTIME');
    });
  }
  const withShop = (check) => {
    const log = byHand(new Shop({ directory: newFolder() }));
    try {
      check(log);
    } finally {
      log.machine.close?.();
    }
  };

  test.each(Object.entries(breakages))('with %s, a command has no result', (_, breakage) =>
    withShop(({ upgrade, call }) => {
      upgrade(1);
      breakage();
      expect(() => call('order')).toThrow(unsupported);
    }),
  );

  test('a handler that throws the same error only fails its call', () =>
    withShop(({ upgrade, call }) => {
      upgrade(1);
      expect(call('pretend')).toBe('failed');
    }));
});
