import { expect, test } from '@jest/globals';
import { holdLines } from './holds.ts';

const reserve = { holder: 'reserve', logFrom: 50, until: 'never' };
const peer = (logFrom) => ({ holder: 'peer', nodeId: 3, logFrom, until: 'it has caught up' });
const group = (groupIdx, ...holds) => ({ groupIdx, checkpoints: { stored: [{ instanceId: 100 }], holds } });

test('the status names only the holds that keep more log than a healthy node has', () => {
  const groups = [
    group(0, reserve, peer(49)),
    group(1, peer(100)),
    group(2, reserve, peer(50), { holder: 'backup', checkpoint: 'a', until: 'it has ended' }),
    group(3, { holder: 'operator', logFrom: 101, until: 'it goes on' }),
    { groupIdx: 4 },
  ];
  expect(holdLines({ nodeId: 1, groups })).toEqual([
    'node 1: old log of group 0-1 is held (peer 3) until it has caught up',
  ]);
});
