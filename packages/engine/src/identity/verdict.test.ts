/** Explores every combination of the facts. Each test states one rule, and lists the situations that break it. */

import { expect, test } from '@jest/globals';
import { judge, type Facts, type Judgement } from './verdict.ts';

const BOTH = [false, true];

/** All possible values of each fact. The type makes the test fail to compile if a fact is added without its values. */
const VALUES: { readonly [K in keyof Facts]: readonly Facts[K][] } = {
  cluster: ['same', 'other', 'repaired', 'left out'],
  disk: ['bound', 'unknown', 'removed'],
  place: ['at its address', 'as in the options', 'moved', 'elsewhere'],
  up: ['none', 'this one', 'another'],
  isMember: BOTH,
  isNamed: BOTH,
  isCopy: BOTH,
  hasSeenMore: BOTH,
  offersRebuild: BOTH,
  hasDialled: BOTH,
  isRolledBack: BOTH,
  hasLog: BOTH,
};

type Situation = Facts & Judgement;

const situations = Object.entries(VALUES)
  .reduce<object[]>(
    (some, [name, values]) => some.flatMap((facts) => values.map((value) => ({ ...facts, [name]: value }))),
    [{}],
  )
  .map((facts): Situation => Object.assign(facts as Facts, judge(facts as Facts)));

/** Expects `holds` in every situation in which `applies` is true. It also fails if there is no such situation. */
const expectAlways = (applies: (each: Situation) => boolean, holds: (each: Situation) => boolean): void => {
  const some = situations.filter(applies);
  expect(some.length).toBeGreaterThan(0);
  expect(some.filter((each) => !holds(each)).slice(0, 3)).toEqual([]);
};

const passes = ({ objection }: Situation): boolean => objection === undefined;
const isUnchanged = ({ ownDisk, isRolledBack }: Situation): boolean =>
  ownDisk === (isRolledBack ? 'stop' : 'keep');
const isRealMember = (each: Situation): boolean =>
  each.cluster === 'same' &&
  each.disk === 'bound' &&
  each.place !== 'elsewhere' &&
  each.isNamed &&
  each.up !== 'another' &&
  !each.isCopy;

test('every verdict is reached', () => {
  expect(situations).toHaveLength(36_864);
  expect(new Set(situations.map(({ objection }) => objection)).size).toBe(9);
  expect(new Set(situations.map(({ ownDisk }) => ownDisk)).size).toBe(3);
});

test('a node of another cluster never passes, and nothing that it says affects this disk', () => {
  expectAlways(
    ({ cluster, place }) =>
      cluster === 'other' ||
      cluster === 'left out' ||
      (cluster === 'repaired' && (place === 'moved' || place === 'elsewhere')),
    (each) => isUnchanged(each) && (each.objection === 'other cluster' || each.objection === 'removed'),
  );
});

test('no connection is made if either disk may have forgotten votes', () => {
  expectAlways(
    ({ isCopy, hasSeenMore, isRolledBack }) => isCopy || hasSeenMore || isRolledBack,
    (each) => !passes(each),
  );
});

test("an unknown disk takes a member's place only at the member's address", () => {
  expectAlways(
    (each) => passes(each) && each.isMember && each.disk === 'unknown',
    ({ place }) => place === 'at its address',
  );
});

test('a disk stops only on evidence, and then for good', () => {
  expectAlways(
    ({ isRolledBack, hasSeenMore }) => !isRolledBack && !hasSeenMore,
    ({ ownDisk }) => ownDisk === 'keep',
  );
  expectAlways(
    ({ isRolledBack }) => isRolledBack,
    ({ ownDisk }) => ownDisk !== 'keep',
  );
});

test.each<[string, (each: Situation) => boolean]>([
  ['a copy', ({ isCopy }) => isCopy],
  ['a process at another address', ({ place }) => place === 'elsewhere'],
  ['a second process', ({ up }) => up === 'another'],
  ['an unknown disk', ({ disk }) => disk === 'unknown'],
  ['a removed node', ({ disk }) => disk === 'removed'],
  ["a process with another node's certificate", ({ isNamed }) => !isNamed],
])('%s can neither stop this node nor make it give up its disk', (_, applies) => {
  expectAlways(applies, isUnchanged);
});

test('a disk is given up only if the member has dialled this process, and has a quorum without it', () => {
  expectAlways(
    ({ ownDisk }) => ownDisk === 'give up',
    ({ offersRebuild, hasDialled }) => offersRebuild && !hasDialled,
  );
});

test('a real member always stops a disk that was rolled back, and lets it rebuild', () => {
  expectAlways(
    (each) => isRealMember(each) && (each.hasSeenMore || each.isRolledBack),
    ({ ownDisk, offersRebuild, hasDialled }) =>
      ownDisk === (offersRebuild && !hasDialled ? 'give up' : 'stop'),
  );
});

test('sound disks pass: a bound one from anywhere, and a new one at its address', () => {
  expectAlways(
    ({ cluster, disk, place, isCopy, hasSeenMore, isRolledBack }) =>
      !isCopy &&
      !hasSeenMore &&
      !isRolledBack &&
      ((cluster === 'same' && disk === 'bound') ||
        ((cluster === 'same' || cluster === 'repaired') && place === 'at its address')),
    passes,
  );
});

test('no advice harms a cluster that serves', () => {
  // With the objection `elsewhere`, the status advises moving the member to the peer's address.
  expectAlways(
    ({ objection }) => objection === 'elsewhere',
    ({ up, hasLog, cluster }) => up === 'none' && hasLog && (cluster === 'same' || cluster === 'repaired'),
  );
  // With the objection `doubt`, the status says that this node may have to be stopped.
  expectAlways(
    ({ objection }) => objection === 'doubt',
    ({ disk, hasSeenMore }) => disk !== 'removed' && hasSeenMore,
  );
});
