/** Planted bugs in strict machines on SQLite (verify/README.md, "Typed machines"). */

import { sqliteBase } from '@gaios/verify/planted/bug';
import { probe, type PlantedBug } from './bug.ts';

const sqlite = (name: string): string => `packages/typed/sm-sqlite/src/${name}.ts`;

export const sqliteBugs = {
  'full-autoincrement-stalls': {
    rule: 'transactions',
    does: 'a full AUTOINCREMENT counts as a full disk',
    change: [
      {
        file: sqliteBase('sql/strict-batches'),
        find: 'return this.#own.hasAutoincrement();',
        replace: 'return false;',
      },
    ],
    detectors: [probe('sharedErrors')],
  },
  'kept-database-writes': {
    rule: 'transactions',
    does: 'a database that a handler has kept can write later',
    change: [
      {
        file: sqliteBase('sql/user-database'),
        find: 'if (#own in database) database.#isInTransaction = false;',
        replace: '',
      },
    ],
    detectors: [probe('keptDatabase')],
  },
  'stale-schema': {
    rule: 'transactions',
    does: 'the connection does not notice that a handler has changed the schema',
    change: [{ file: sqliteBase('sql/cache'), find: 'this.#schema = undefined;', replace: '' }],
    detectors: [probe('connectionCache')],
  },
  'stale-header': {
    rule: 'transactions',
    does: 'reads get the header from before the last batch',
    change: [{ file: sqliteBase('sql/cache'), find: 'this.#header = undefined;', replace: '' }],
    detectors: [probe('connectionCache')],
  },
  'session-row-unwritten': {
    rule: 'sessions',
    does: 'an entry ends without writing its session',
    change: [
      { file: sqlite('sqlite-machine'), find: 'store.end();\n      return reply;', replace: 'return reply;' },
    ],
    detectors: [probe('sessionRow')],
  },
  'no-redo': {
    rule: 'transactions',
    does: 'a rollback loses the batches that waited for their commit',
    change: [
      {
        file: sqliteBase('database/transactions'),
        find: 'this.redo.replay(this.#waiting[0]!.start);',
        replace: '',
      },
    ],
    detectors: [probe('sharedCommit')],
  },
  'no-redo-without-room': {
    rule: 'transactions',
    does: 'after a lack of room, the batches that waited are committed without their statements',
    change: [
      {
        file: sqliteBase('database/transactions'),
        find: 'this.redo.replay(start, end);',
        replace: 'this.redo.replay(end, start);',
      },
    ],
    detectors: [probe('sharedCommit')],
  },
  'reader-before-commit': {
    rule: 'transactions',
    does: 'a reader misses the batches that wait for their commit',
    change: [{ file: sqliteBase('database/reader-admission'), find: 'commit();', replace: '' }],
    detectors: [probe('sharedCommit')],
  },
  'keys-stay-on': {
    rule: 'versions',
    does: 'a migration cannot turn foreign keys off',
    change: [
      { file: sqliteBase('tables/migration-steps'), find: 'own.requireKeysOff();', replace: 'return;' },
    ],
    detectors: [probe('rebuiltTable')],
  },
  'keys-stay-off': {
    rule: 'versions',
    does: 'foreign keys stay off after a migration',
    change: [{ file: sqliteBase('database/statements'), find: "['foreign_keys', ", replace: '[' }],
    detectors: [probe('rebuiltTable')],
  },
  'keys-unchecked': {
    rule: 'versions',
    does: 'a migration without foreign keys may leave them broken',
    change: [{ file: sqliteBase('tables/migration-steps'), find: ' || !own.enforcesKeys', replace: '' }],
    detectors: [probe('rebuiltTable')],
  },
  'parameters-spread': {
    rule: 'transactions',
    does: 'each layer puts all parameters of a statement on the stack',
    change: [
      {
        file: sqliteBase('base/machine-database'),
        find: 'const SPREAD_MAX = 64;',
        replace: 'const SPREAD_MAX = Infinity;',
      },
    ],
    detectors: [probe('longList')],
  },
  'binding-by-addon': {
    rule: 'transactions',
    does: 'the version of better-sqlite3 decides which bytes a value has',
    change: [
      {
        file: sqliteBase('sql/binding'),
        find: 'if (!this.bindsPortably) return value;',
        replace: 'if (this.bindsPortably) return value;',
      },
    ],
    detectors: [probe('portableBinding')],
  },
  'drawn-names-returned': {
    rule: 'transactions',
    does: 'a row has the names that SQLite has drawn',
    change: [
      {
        file: sqliteBase('sql/drawn-names'),
        find: 'if (replacements.size === 0) return rows;',
        replace: 'if (replacements.size > 0) return rows;',
      },
    ],
    detectors: [probe('countedNames')],
  },
  'drawn-names-stored': {
    rule: 'versions',
    does: 'a new table has the names that SQLite has drawn',
    change: [
      {
        file: sqliteBase('sql/drawn-names'),
        find: 'if (!before.includes(from))',
        replace: 'if (before.includes(from))',
      },
    ],
    detectors: [probe('countedNames')],
  },
  'optimize-by-layout': {
    rule: 'versions',
    does: 'the layout of the pages decides what PRAGMA optimize does',
    change: [
      {
        file: sqliteBase('sql/user-database'),
        find: 'isOptimize && this.#features.exactOptimize',
        replace: 'isOptimize && !this.#features.exactOptimize',
      },
    ],
    detectors: [probe('exactOptimize')],
  },
} as const satisfies Record<string, PlantedBug>;
