import { expect, test } from '@jest/globals';
import { Memberships } from './memberships.ts';

test('a node may be told a version that its disk lacks only if that is its chosen removal', () => {
  const members = [{ nodeId: 1, address: 'a', role: 'voter' }];
  const log = {
    length: 5,
    holds: () => false,
    madeAt: (version) => (version === 5 ? { members } : undefined),
  };
  const tell = (nodeId, version) => () =>
    new Memberships([log]).told(
      { nodeId, incarnation: 'one', disk: { storageId: 'disk' } },
      0,
      version,
      members,
    );
  expect(tell(2, 5)).not.toThrow();
  expect(tell(1, 5)).toThrow('which its disk does not have');
  expect(tell(2, 6)).toThrow('which its disk does not have');
});
