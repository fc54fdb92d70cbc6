/** Which folders a scheduled purge takes for those of the cluster's own history. */

import { expect, test } from '@jest/globals';
import { isOfOwnHistory } from '../../src/repair/own-history.ts';

const runtimeWith = ({ zero = {}, entry = {} } = {}) => {
  const group = { view: { configuration: { gid: 47, formerDisks: ['0123abcd'.padEnd(32, '0')], ...zero } } };
  return {
    groups: { all: [group], at: () => group },
    directory: { machine: { entries: [{ gid: 11, ...entry }] } },
    checkpoints: { damagedFolders: new Set(['/data/machines/group-0-sm-1-set-aside-1']) },
  };
};

test.each([
  ['checkpoints/set-aside-gid-47', true],
  ['checkpoints/set-aside-gid-11-outvoted-1', true],
  ['checkpoints/set-aside-gid-4711', false],
  ['checkpoints/set-aside-gid-0', false],
  ['set-aside-0123abcd-1', true],
  ['set-aside-0123abce-1', false],
  ['set-aside--1', false],
  ['machines/group-0-sm-1-set-aside-1', true],
  ['machines/group-0-sm-1-set-aside-2', false],
])('%s: %s', (name, isOwn) => {
  expect(isOfOwnHistory(`/data/${name}`, runtimeWith())).toBe(isOwn);
});

test.each([{ zero: { formerEras: [{ gid: 5 }] } }, { entry: { formerGids: [5] } }])(
  'after a repair, a former disk may have lost writes: %j',
  (repaired) => {
    expect(isOfOwnHistory('/data/set-aside-0123abcd-1', runtimeWith(repaired))).toBe(false);
  },
);
