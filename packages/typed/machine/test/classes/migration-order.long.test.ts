/** A migration runs at most once, in order, and on the data that it was written for. Otherwise the release waits. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { SeededRandom } from '@gaios/testkit';
import { share } from '../../../../../test/support/share.ts';
import { StrictMachine } from '../../../../node/src/index.ts';
import { Bench } from '../../../../sm-sqlite-base/test/support/numbers.ts';
import { ReleasedLog, withSteps } from '../../../sm-sqlite/test/support/released-log.ts';
import { StrictLog } from '../../../sm-sqlite/test/support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

// Each migration adds its name to a trail. A new machine in memory begins as if all in `initial` had run.

const inMemory = (names, initial = names) =>
  class Trail extends StrictMachine {
    static smId = 1;
    static migrations = Object.fromEntries(
      names.map((name) => [name, ({ trail }) => ({ trail: [...trail, name] })]),
    );
    state = { trail: initial };
    trail = this.view(() => this.state.trail);
  };

const TABLE = 'CREATE TABLE trail (name TEXT)';
const asSql = (name) => `INSERT INTO trail VALUES ('${name}')`;
// oxlint-disable-next-line no-implied-eval -- the text of the function is the subject
const asFunction = (name, parameter = 'db') => new Function(parameter, `${parameter}.exec("${asSql(name)}")`);
const asClosure = (name) => (database) => database.exec(asSql(name));

const onSqlite = (stepOf) => (names) =>
  class Trail extends withSteps([TABLE, ...names.map((name) => stepOf(name))]) {
    trail = this.view(() =>
      this.database.all('SELECT name FROM trail ORDER BY rowid').map(({ name }) => name),
    );
  };

const ofLevel1 = (Class) => Object.assign(Class, { level: 1 });
const pick = (random, list) => list[random.below(list.length)];
const word = (count) => `step_${count}`;
const padded = (count) => `${count}`.padStart(2, '0');

/** `listed` is in the code. `meant` also has the migrations that were deleted from it. */
const edit = (random, { listed, meant }, name, mayDelete) => {
  const kind = pick(random, ['append', 'append', 'insert', 'delete']);
  if (kind === 'append' || listed.length < 2) return { listed: [...listed, name], meant: [...meant, name] };
  const other = pick(random, kind === 'insert' ? listed : listed.slice(0, -1));
  if (kind === 'delete')
    return { listed: listed.filter((each) => each !== other || !mayDelete(each)), meant };
  const inserted = (names) => names.toSpliced(names.indexOf(other), 0, name);
  return { listed: inserted(listed), meant: inserted(meant) };
};

const isPrefix = (start, all) => start.every((name, index) => name === all[index]);

test.each([
  ['names in memory', inMemory, word, 60],
  ['numbers in memory', inMemory, padded, 60],
  ['both in memory', inMemory, (count) => (count % 3 === 0 ? `${count}` : word(count)), 60],
  ['SQL', onSqlite(asSql), word, 6],
  ['functions on SQLite', onSqlite(asFunction), word, 6],
])('in any history of edits, with %s', (_, classOf, nameOf, seeds) => {
  const seen = new Set();
  for (let seed = 1; seed <= share(seeds, 5 * seeds); seed++) {
    const random = new SeededRandom(seed);
    const deployed = [{ listed: [], meant: [] }];
    const groups = [new ReleasedLog(bench, classOf([]))];
    const trails = () => groups.map((group) => group.view('trail'));
    let count = 6;
    for (let round = 0; round < 12; round++) {
      const before = trails();
      const haveAllRun = (name) => before.every((trail) => trail.includes(name));
      let next = random.next() < 0.3 ? pick(random, deployed) : deployed.at(-1);
      while (random.next() < 0.6) next = edit(random, next, nameOf(count++), haveAllRun);
      // Nothing shows where a number was written.
      if (
        next.listed.every(Number) &&
        !isPrefix(
          next.listed.toSorted((a, b) => a - b),
          next.listed,
        )
      )
        continue;
      const Next = classOf(next.listed, next.meant);
      const trials = groups.map((group) => group.trial(Next));
      const waits = trials.findIndex(({ error, needsConfirmation }) => error ?? needsConfirmation);
      const isAppended =
        nameOf === word && isPrefix(deployed.at(-1).listed, next.listed) && isPrefix(before[0], next.meant);
      const switched = (waits < 0 ? groups : [groups[waits]]).map((group) => group.switchTo(Next));
      seen.add(waits < 0);
      expect({ seed, switched, trails: trails(), waitsInVain: isAppended && waits >= 0 }).toEqual({
        seed,
        switched: switched.map(() => waits < 0),
        trails: waits < 0 ? groups.map(() => next.meant) : before,
        waitsInVain: false,
      });
      if (waits >= 0) continue;
      deployed.push(next);
      if (random.next() < 0.25) groups.push(new ReleasedLog(bench, Next));
    }
    bench.end();
  }
  expect(seen.size).toBe(2);
});

describe('in memory', () => {
  test('going back to a deleted migration needs a confirmation, and never runs it', () => {
    const log = new ReleasedLog(bench, inMemory(['note']));
    const Older = inMemory(['cents', 'note']);
    expect(log.trial(Older).needsConfirmation).toContain('"cents" will never run');
    expect(log.trial(inMemory(['cents'])).error).toContain('List "note" again');
    expect([log.switchTo(inMemory(['cents']), true), log.switchTo(Older), log.switchTo(Older, true)]).toEqual(
      [false, false, true],
    );
    expect(log.switchTo(inMemory(['note', 'fee']))).toBe(true);
    expect(log.view('trail')).toEqual(['note', 'fee']);
  });

  test('a release of Gaios 0.4.0 switches as it did, and a later one goes on from there', () => {
    const log = new ReleasedLog(bench, ofLevel1(inMemory(['08'])));
    log.switchTo(ofLevel1(inMemory(['07', '08', '09', '10'])));
    log.switchTo(inMemory(['07', '08', '09', '10', '11']));
    expect(log.view('trail')).toEqual(['08', '10', '07', '09', '11']);
  });
});

describe('on SQLite', () => {
  const functions = onSqlite(asFunction);

  test.each([asSql, asFunction])('no confirmation runs a step twice: %p', (stepOf) => {
    const log = new ReleasedLog(bench, onSqlite(stepOf)(['y2026']));
    const Merged = onSqlite(stepOf)(['y2025', 'y2026']);
    expect(log.trial(Merged).error).toContain('would run again as step 3');
    expect(log.switchTo(Merged, true)).toBe(false);
  });

  test('steps that change places are no correction', () => {
    const { needsConfirmation, changedStep } = new ReleasedLog(bench, functions(['a', 'b'])).trial(
      functions(['b', 'c']),
    );
    expect([needsConfirmation, changedStep]).toEqual([expect.stringContaining('step 2'), undefined]);
  });

  test('a function with the text of the last step needs a confirmation, and the same SQL does not', () => {
    const closures = onSqlite(asClosure);
    const log = new ReleasedLog(bench, closures(['a']));
    expect([log.switchTo(closures(['b', 'a'])), log.switchTo(closures(['a', 'b']), true)]).toEqual([
      false,
      true,
    ]);
    expect(log.view('trail')).toEqual(['a', 'b']);
    expect(new ReleasedLog(bench, withSteps(['ANALYZE'])).switchTo(withSteps(['ANALYZE', 'ANALYZE']))).toBe(
      true,
    );
  });

  test('a name that the bundler has numbered is no edit', () => {
    const log = new ReleasedLog(bench, functions(['a']));
    expect(log.switchTo(onSqlite((name) => asFunction(name, 'db2'))(['a']))).toBe(true);
  });

  test('a release of Gaios 0.4.0 switches as it did, and its record still counts', () => {
    const log = new ReleasedLog(bench, ofLevel1(functions(['y2'])));
    const releases = [functions(['y1', 'y2']), functions(['y2']), ofLevel1(functions(['y1', 'y2']))];
    expect(releases.map((each) => log.switchTo(each))).toEqual([false, true, true]);
    expect(log.view('trail')).toEqual(['y2', 'y2']);
  });

  test('without releases, the trial finds an inserted function', () => {
    const log = new StrictLog(bench, [[TABLE, asFunction('y2')], [asFunction('y2')]]).upgrade();
    log.machine.migrations[1] = asFunction('y1');
    expect(() => log.rehearse()).toThrow('would run again as step 3');
  });
});
