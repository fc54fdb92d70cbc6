/** Every test file has a turn in CI, no turn exceeds its time, and the turns advance. */

import { expect, test } from '@jest/globals';
import {
  committedNumber,
  cycleArguments,
  longFilesOf,
  positionOf,
  quickFilesOf,
  readTable,
  SECONDS_MAX,
  secondsOf,
  testFiles,
  turnsOf,
} from '../scripts/turns.mjs';
import { COMMITS } from './compatibility/release.ts';
import { needs } from './support/needs.ts';

const rows = readTable();
/** The positions of as many landings in a row as a cycle has turns. */
const cycleFrom = (number) => turnsOf(rows).map((_, at) => positionOf(number + at));

needs('git', 'history')(
  'a cycle runs each long file once; if not, run node scripts/place-tests.mjs FILE',
  () => {
    const inTurns = cycleFrom(committedNumber()).flatMap(({ turn }) => longFilesOf([turn]));
    expect(longFilesOf(['every']).concat(inTurns).toSorted()).toEqual(testFiles().long.toSorted());
  },
);

needs('git', 'history')(
  'a cycle runs each quick file once on Node.js 20, and a new file moves no other',
  () => {
    const { quick } = testFiles();
    const cycle = cycleFrom(committedNumber());
    expect(cycle.flatMap((position) => quickFilesOf(position)).toSorted()).toEqual(quick.toSorted());
    for (const position of cycle)
      expect(quickFilesOf(position, ['a.test.ts', ...quick])).toEqual(
        expect.arrayContaining(quickFilesOf(position)),
      );
  },
);

test('the files of every landing fit their time; if not, make them cheaper or give some a turn', () => {
  expect(secondsOf(rows, 'every')).toBeLessThanOrEqual(SECONDS_MAX.every);
});

test.each(turnsOf(rows))(
  'turn %d fits its time; if not, make tests cheaper, move some, or add a turn',
  (turn) => {
    expect(secondsOf(rows, turn)).toBeGreaterThan(0);
    expect(secondsOf(rows, turn)).toBeLessThanOrEqual(SECONDS_MAX.turn);
  },
);

test('every landing tests consensus, storage, stored data, the last release, kills and an installation', () => {
  const basics = /^packages\/(core|config-sm|storage-sqlite)\//;
  expect(longFilesOf(['every'])).toEqual(
    expect.arrayContaining([
      ...rows.map(({ file }) => file).filter((file) => basics.test(file)),
      'test/compatibility/stored-data.long.test.ts',
      `test/compatibility/from-${Object.keys(COMMITS).at(-1)}.long.test.ts`,
      'verify/test/worlds.long.test.ts',
      'examples/kv/test/abuse-kill.long.test.ts',
      'test/install/archive.long.test.ts',
    ]),
  );
});

test('the workflow runs a landing, and then the other turns of a cycle', () => {
  expect(cycleArguments(8, [{ turn: 'every' }, { turn: 3 }])).toEqual(['', '9', '10']);
});

test('numbers go round the turns, and then begin the next cycle', () => {
  const three = [{ turn: 'every' }, { turn: 3 }, { turn: 1 }];
  const positions = [1, 2, 3, 4, 8].map((number) => positionOf(number, three));
  expect(positions.map(({ turn }) => turn)).toEqual([1, 2, 3, 1, 2]);
  expect(positions.map(({ cycle }) => cycle)).toEqual([0, 0, 0, 1, 2]);
});
