/** Steps that succeed, but lose a trigger or are only a comment. */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { TestMachines } from '../../testkit/src/machines.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { ReleasedLog, withSteps } from './support/released-log.ts';
import { StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => {
  jest.restoreAllMocks();
  bench.end();
});

const TRIGGER = 'CREATE TRIGGER Added AFTER INSERT ON notes BEGIN SELECT 1; END';
const FIRST = `CREATE TABLE Notes (text); CREATE INDEX plain ON notes (text); ${TRIGGER}`;
const REBUILD = `PRAGMA foreign_keys=OFF; CREATE TABLE __new_notes (text NOT NULL);
  INSERT INTO __new_notes SELECT * FROM notes; DROP TABLE \`notes\`; ALTER TABLE __new_notes RENAME TO notes`;
const PULLED = "-- It's generated\n/*\nCREATE TABLE `albums` (\n\t`id` integer\n);\n*/";

const reasonToWait = (...steps) => {
  const { error, needsConfirmation } = new ReleasedLog(bench, withSteps([FIRST])).trial(
    withSteps([FIRST, ...steps]),
  );
  expect(error).toBeUndefined();
  return needsConfirmation;
};
const warningsOfNew = (...steps) => new StrictLog(bench, [steps]).upgrade(4).warnings;

describe('a trigger', () => {
  test.each([
    ['a rebuild', [REBUILD]],
    [
      'a rebuild that renames first',
      ['ALTER TABLE notes RENAME TO old; CREATE TABLE notes (text); DROP TABLE old'],
    ],
    [
      'a function',
      [
        (database) =>
          REBUILD.split(';')
            .slice(1)
            .forEach((sql) => database.run(sql)),
      ],
    ],
    ['a step before another', [REBUILD, 'CREATE TABLE other (id)']],
  ])('that is lost in %s makes a release wait, and a new machine warn', (_, steps) => {
    const reason = reasonToWait(...steps);
    expect(reason).toMatch(/^step 2 .* rebuilds notes, and loses its trigger Added\. .* IF EXISTS Added$/);
    expect(warningsOfNew(FIRST, ...steps)).toEqual([reason]);
  });

  test.each([
    ['is created again', [REBUILD, TRIGGER]],
    ['is dropped first', [`DROP TRIGGER main."added"; ${REBUILD}`]],
    ['is dropped afterwards', [REBUILD, 'DROP TRIGGER IF EXISTS added']],
    ['goes with its table', ['DROP TABLE notes']],
    ['follows its table', ['ALTER TABLE notes ADD more; ALTER TABLE notes RENAME TO texts']],
  ])('that %s is no reason for either', (_, steps) => {
    expect([reasonToWait(...steps), warningsOfNew(FIRST, ...steps)]).toEqual([undefined, []]);
  });

  test('is missed after a rebuild in several steps, unless those are history', () => {
    const steps = ['DROP TABLE notes', 'CREATE TABLE notes (text)'];
    expect([reasonToWait(...steps), warningsOfNew(FIRST, ...steps)]).toEqual([
      expect.stringContaining('Added'),
      [],
    ]);
  });

  test('of a view, and a unique index, count as well', () => {
    const view = 'CREATE VIEW texts AS SELECT * FROM notes';
    const first = `CREATE UNIQUE INDEX one ON notes (text); ${view}; CREATE TRIGGER put INSTEAD OF INSERT ON texts BEGIN SELECT 1; END`;
    expect(reasonToWait(first, `DROP VIEW texts; ${REBUILD}; ${TRIGGER}; ${view}`)).toMatch(
      /texts, and loses its trigger put.*notes, and loses its unique index one/,
    );
  });

  test.each([
    ['another name', `${REBUILD}; CREATE UNIQUE INDEX two ON notes (TEXT)`, false],
    ['a constraint', REBUILD.replace('NOT NULL', 'UNIQUE'), false],
    ['a plain index', `${REBUILD}; CREATE INDEX two ON notes (text)`, true],
    ['a partial index', `${REBUILD}; CREATE UNIQUE INDEX two ON notes (text) WHERE text > 0`, true],
    ['another collation', `${REBUILD}; CREATE UNIQUE INDEX two ON notes (text COLLATE RTRIM)`, true],
    ['more columns', `${REBUILD}; ALTER TABLE notes ADD x; CREATE UNIQUE INDEX two ON notes (text, x)`, true],
    ['an expression', `${REBUILD}; CREATE UNIQUE INDEX two ON notes (length(text))`, true],
  ])('or unique index is not lost if another one does its work: %s', (_, step, isLost) => {
    const reason = reasonToWait('CREATE UNIQUE INDEX one ON notes (text)', step, TRIGGER);
    expect(reason ?? 'none').toMatch(isLost ? /unique index one/ : /^none$/);
  });

  test('that an earlier release has lost holds up no later one, and no entry of the log', () => {
    const log = new ReleasedLog(bench, withSteps([FIRST]));
    expect(log.switchTo(withSteps([FIRST, REBUILD]))).toBe(true);
    expect(log.trial(withSteps([FIRST, REBUILD, 'SELECT 1'])).needsConfirmation).toBeUndefined();
  });

  test('that is lost is printed by unit tests, once', () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    for (let run = 0; run < 2; run++) new TestMachines([withSteps([FIRST, REBUILD])]).close();
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/^Tables: step 2 .* trigger Added/)]]);
  });
});

describe('a step that is only a comment', () => {
  test.each([
    [PULLED, 'does not create the table albums'],
    ['-- Custom SQL migration file, put your code below! --', 'will not run again'],
  ])('makes a release wait, and a new machine warn: %j', (step, text) => {
    expect([reasonToWait(step), ...warningsOfNew(FIRST, step)]).toEqual(
      Array(2).fill(expect.stringContaining(text)),
    );
  });

  test('fails a unit test if tables are missing for it', () => {
    expect(() => new TestMachines([withSteps([PULLED, FIRST])])).toThrow(/step 1 .* only a comment/);
  });

  test('is history once later steps have done its work', () => {
    expect(warningsOfNew('', '-- gone', PULLED, 'CREATE TABLE Albums (id)', 'DROP TABLE albums')).toEqual([]);
  });
});
