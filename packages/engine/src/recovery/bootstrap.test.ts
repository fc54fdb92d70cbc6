import { expect, test } from '@jest/globals';
import { encodeConcluded, type FormerEra } from '@gaios/core';
import type { GroupEntry } from '@gaios/config-sm';
import { isSameIncarnation, storedIncarnation } from './bootstrap.ts';

const disk = (life: number, gid: number, ...ended: number[]) => {
  const formerEras = ended.map((each): FormerEra => ({ gid: each, certainUpTo: 5, upTo: 6, plan: 'p' }));
  const configuration = { gid, life, version: gid === 0 ? 0 : 1, members: [], formerEras };
  const meta = {
    promised: 0,
    promisedTo: '',
    chosenUpTo: 9,
    checksum: 0,
    minChosen: 1,
    configuration: encodeConcluded({ configuration, ballot: 1 }),
  };
  return storedIncarnation({ stored: { groupIdx: 7, meta }, tail: [] });
};

const entry = (life: number, gid: number, formerGids?: readonly number[]): GroupEntry => ({
  groupIdx: 7,
  gid,
  life,
  state: 'live',
  version: 1,
  members: [],
  kind: '',
  ...(formerGids === undefined ? {} : { formerGids }),
});

test.each([
  ['bootstrapped, with the gid in the directory', disk(1, 500), entry(1, 500), true],
  ['not bootstrapped yet', disk(1, 0), entry(1, 500), true],
  ['of a group whose gid the directory does not know yet', disk(0, 500), entry(0, 0), true],
  ['of an earlier incarnation', disk(1, 500), entry(2, 501), false],
  ['not bootstrapped, of an earlier incarnation', disk(1, 0), entry(2, 501), false],
  // A repair of group 0 has lost the creation of the first group, and another one was created.
  ['of another group with the same incarnation', disk(1, 500), entry(1, 501), false],
  ['repaired, and the directory does not know it yet', disk(1, 501, 500), entry(1, 500), true],
  ['still learning an earlier generation of a repaired group', disk(1, 500), entry(1, 501, [500]), true],
  ['repaired, of an earlier incarnation', disk(1, 501, 500), entry(2, 502), false],
])('whether the disk holds the incarnation in the entry: %s', (_name, stored, named, same) => {
  expect(isSameIncarnation(stored, named)).toBe(same);
});
