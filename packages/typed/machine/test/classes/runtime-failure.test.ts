/** An error of the runtime around a handler stalls the replica. It is never the result of a command. */

import { describe, expect, test } from '@jest/globals';
import { replicaOf } from '@gaios/machine';
import { GaiosError } from '@gaios/sm-base';
import { breakages, unsupported } from './broken-runtime.ts';
import { byHand } from './by-hand.ts';
import { newFolder } from '@gaios/test-harness/kinds';
import { strictKinds } from '@gaios/test-harness/strict';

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

  test.each(Object.entries(breakages))(
    'with %s, an upgrade stalls, and its migration is not blamed',
    (_, breakage) =>
      withShop(({ execute, machine }) => {
        const entry = replicaOf(machine).definition.rules.prepareUpgrade({ groupIdx: 0, nowMs: 1 }, 0, []);
        breakage();
        expect(() => execute(entry)).toThrow(unsupported);
      }),
  );

  test('a handler that throws the same error only fails its call', () =>
    withShop(({ upgrade, call }) => {
      upgrade(1);
      expect(call('pretend')).toBe('failed');
    }));
});
