import { expect, test } from '@jest/globals';
import { disk, member, three } from '../../test/step.ts';
import {
  applyChange,
  decodeChange,
  decodeConcluded,
  encodeChange,
  encodeConcluded,
  hasReached,
} from './configuration.ts';

test('a former disk is bound again only by a change that names it', () => {
  const alone = applyChange(three, { gid: 77, fromVersion: 1, members: [member(1)] }, 9);
  const back = { gid: 77, fromVersion: 9, members: [member(1), member(3, 'learner')] };
  expect(applyChange(alone, back, 10)).toBe(alone);
  expect(applyChange(alone, { ...back, readmits: disk(2) }, 10)).toBe(alone);
  const change = decodeChange(encodeChange({ ...back, readmits: disk(3) }))!;
  expect(applyChange(alone, change, 10)).toEqual({
    gid: 77,
    version: 10,
    members: back.members,
    formerDisks: [disk(2)],
  });
});

test('the version at which a replica joins is stored, and is reached by that version or by a repair', () => {
  const joinsAt = { gid: 77, version: 9 };
  const stored = { configuration: three, ballot: 65_537, joinsAt };
  expect(decodeConcluded(encodeConcluded(stored))).toEqual(stored);
  expect([8, 9, 10].map((version) => hasReached({ ...three, version }, joinsAt))).toEqual([
    false,
    true,
    true,
  ]);
  expect(hasReached({ ...three, gid: 76, version: 20 }, joinsAt)).toBe(false);
  const formerEras = [{ gid: 77, certainUpTo: 3, upTo: 4, plan: '' }];
  expect(hasReached({ ...three, gid: 78, version: 4, formerEras }, joinsAt)).toBe(true);
});
