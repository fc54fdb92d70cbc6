/** A migration keeps its temporary data in files beside the database, and leaves none of it behind. */

import { readdirSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { needs } from '../../../../test/support/needs.ts';
import { MIGRATIONS } from '@gaios/sm-base/internal';
import { Bench, Numbers } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { ReleasedLog, withSteps } from './support/released-log.ts';
import { StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

/** About 4 MB. */
const TABLE = `CREATE TABLE teams (id INTEGER PRIMARY KEY); INSERT INTO teams VALUES (0), (1);
  CREATE TABLE users (id INTEGER PRIMARY KEY, team REFERENCES teams, profile NOT NULL);
  WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 4000)
  INSERT INTO users SELECT i, NULL, printf('%.900c', 'x') FROM n`;
const UPDATE = 'PRAGMA temp_store = MEMORY; UPDATE users SET team = 1';

/** The size of the files under this folder that are open, and have no name. */
const unlinkedBytes = (directory) =>
  readdirSync('/proc/self/fd').reduce((sum, descriptor) => {
    const link = `/proc/self/fd/${descriptor}`;
    const { nlink, size } = statSync(link, { throwIfNoEntry: false }) ?? {};
    return nlink === 0 && readlinkSync(link).startsWith(realpathSync(directory)) ? sum + size : sum;
  }, 0);

/** Each returns its folder, and a function that runs the step. */
const ways = {
  'a switch': (step) => {
    const log = new ReleasedLog(bench, withSteps([TABLE]));
    return [log.directory, () => log.switchTo(withSteps([TABLE, step]))];
  },
  'a void switch': (step) => {
    const log = new ReleasedLog(bench, withSteps([TABLE]));
    return [log.directory, () => log.switchTo(withSteps([TABLE, step, 'SELECT missing']))];
  },
  'a trial': (step) => {
    const log = new ReleasedLog(bench, withSteps([TABLE]));
    return [log.directory, () => log.trial(withSteps([TABLE, step]))];
  },
  'an upgrade': (step) => {
    const log = new StrictLog(bench, [[TABLE], [step]]).upgrade();
    return [log.directory, () => log.upgrade()];
  },
  'a machine on bytes': (step) => {
    const directory = `${bench.folder()}/it's here`;
    class Second extends Numbers {
      static version = 2;
    }
    const machine = bench.keep(new Second({ directory }, [TABLE, { version: 2, step }] as never));
    const declared = { instanceId: 1, version: 2, versionSteps: 2, steps: 0 };
    return [directory, () => machine[MIGRATIONS]().run(0, declared)];
  },
};

for (const [name, way] of Object.entries(ways))
  needs('/proc')(`${name} has its statement journal in a file, which is gone afterwards`, () => {
    let during = 0;
    const [directory, migrate] = way((database) => {
      database.exec(UPDATE);
      during = unlinkedBytes(directory);
    });
    migrate();
    expect(during).toBeGreaterThan(3e6);
    expect(unlinkedBytes(directory)).toBe(0);
  });

test('the folder for temporary files stays when a step ends, since a step on another thread may need it', () => {
  const [directory, migrate] = ways['a machine on bytes'](UPDATE);
  migrate();
  const other = new Database(':memory:');
  expect(other.pragma('temp_store_directory', { simple: true })).toBe(directory);
  other.close();
});

needs('/proc')('a step that goes row by row runs once, and collects no journal', () => {
  const seen = [];
  const [directory, migrate] = ways['a switch']((database) => {
    for (let id = 1; id <= 4000; id++) database.run('UPDATE users SET team = ? WHERE id = ?', id % 2, id);
    seen.push([Number(database.value('SELECT * FROM pragma_temp_store')), unlinkedBytes(directory)]);
  });
  expect(migrate()).toBe(true);
  expect(seen).toEqual([[1, 0]]);
});

test('a sort has the same order, whether it fits into memory or not', () => {
  const steps = [TABLE, 'CREATE TABLE sorted AS SELECT * FROM users ORDER BY id % 3'];
  const [small, large] = [2 ** 16, 2 ** 26].map((cacheBytes) =>
    new ReleasedLog(bench, withSteps(steps, { cacheBytes })).view(
      'value',
      'SELECT group_concat(id) FROM sorted',
    ),
  );
  expect(small).toBe(large);
});
