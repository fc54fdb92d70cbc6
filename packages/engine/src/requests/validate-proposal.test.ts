import { expect, test } from '@jest/globals';
import { SMFac } from '@gaios/sm-base';
import { requestsOf } from './validate-proposal.ts';

test('a batch that is too large is refused before any of its values is copied behind a condition', () => {
  const group = { groupIdx: 0, machines: new SMFac(0, []), tuning: { valueBytesMax: 3, batchProposeMax: 2 } };
  const values = [new Uint8Array(2), new Uint8Array(2)];
  // The version is checked when the first value is copied.
  expect(() => requestsOf(group, values, [0, 0], { ifMasterVersion: -1 })).toThrow(/4 bytes, at most 3/);
});
