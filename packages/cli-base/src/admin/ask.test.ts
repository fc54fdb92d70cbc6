import { expect, test } from '@jest/globals';
import { CliError, TooOldError } from '../failure.ts';
import { askFirst } from './ask.ts';
import type { AdminClient } from './client.ts';

const ask = (...addresses: string[]): Promise<string> =>
  askFirst(
    addresses.map((address) => ({ address }) as AdminClient),
    ({ address }) => {
      if (address === 'old') throw new TooOldError(address, '/group/destroy');
      if (address === 'down') throw new CliError('cannot reach the node', { exit: 'unreachable' });
      return Promise.resolve(address);
    },
  );

test('a request that an old node does not know goes to the next node', async () => {
  expect(await ask('old', 'down', 'new')).toBe('new');
  await expect(ask('old', 'down')).rejects.toThrow('upgrade that node');
});
