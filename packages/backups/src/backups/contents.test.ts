import { expect, test } from '@jest/globals';
import { decodeContents, encodeContents } from './contents.ts';

test('no flipped bit changes the list of groups unnoticed', () => {
  const groups = [
    { groupIdx: 0, kind: '', id: `${'0'.repeat(14)}7-${'a'.repeat(16)}` },
    { groupIdx: 2, problem: 'it is stalled' },
  ];
  const contents = { made: '2026-03-01T06:00:00.000Z', groups };
  const bytes = encodeContents(contents);
  expect(decodeContents(bytes)).toEqual(contents);
  for (let bit = 0; bit < 8 * bytes.length; bit++) {
    const changed = bytes.slice();
    changed[bit >> 3] ^= 1 << (bit & 7);
    expect(() => decodeContents(changed)).toThrow('backup.json of the backup is damaged');
  }
});
