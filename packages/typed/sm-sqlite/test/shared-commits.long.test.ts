/** The batches of a strict machine share a commit. Whatever happens until then, none is lost and none takes effect twice. */

import { cpSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { allowReaders, delayCommits, sharedFileOf } from '@gaios/sm-base/internal';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import Database from 'better-sqlite3';
import {
  COMMIT_DELAY_MS,
  COMMIT_DELAY_MS_MAX,
  REDO_BYTES,
} from '../../../sm-sqlite-base/src/base/settings.ts';
import { openSnapshot } from '../../../sm-sqlite-base/src/database/connection.ts';
import { DatabaseFile } from '../../../sm-sqlite-base/src/database/database-file.ts';
import { PURGE } from '../../../sm-sqlite-base/src/sqlite-state-machine.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { errorOf, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'performance'] }));
afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
  bench.end();
});

const NOTES = 'CREATE TABLE notes (id INTEGER PRIMARY KEY, text)';
const COUNT = 'SELECT count(*) FROM notes';
const note = (database) => database.run("INSERT INTO notes (text) VALUES ('x')").lastInsertRowid;
const tooLarge = (database) => [
  note(database),
  database.run('INSERT INTO notes (text) VALUES (zeroblob(1e6))'),
];

const begun = (steps = [], { revision = 2, ...options } = {}) => {
  const log = new StrictLog(bench, [[NOTES, ...steps]], { databaseBytesMax: 900_000, ...options });
  allowReaders(log.machine);
  return log.upgrade(revision);
};

/** Three batches wait. */
const withNotes = (...parameters) => {
  const log = begun(...parameters);
  expect([1, 2, 3].map(() => log.call(note))).toEqual([1, 2, 3]);
  return log;
};

/** The wait ends after a delay in which no batch has come. */
const endWait = () => jest.advanceTimersByTime(2 * COMMIT_DELAY_MS);

const failBatch = (log) => expect(errorOf(() => log.call(tooLarge)).code).toBe('STORAGE_FULL');

const countIn = (database) => {
  try {
    return database.prepare(COUNT).pluck().get();
  } finally {
    database.close();
  }
};

/** The files as a killed process would leave them. */
const leftBy = (log) => {
  const directory = bench.folder();
  cpSync(log.directory, directory, { recursive: true });
  return directory;
};

const committedIn = (log) => countIn(new Database(join(leftBy(log), 'group-0-sm-1', 'state-1.db')));

const walBytesOf = (log) => statSync(join(log.directory, 'group-0-sm-1', 'state-1.db-wal')).size;

/** Until the mocks are restored, `instead` runs for each statement with this beginning. It gets the real call. */
const intercept = (beginning, instead) => {
  const memory = new Database(':memory:');
  const prototype = Object.getPrototypeOf(memory.prepare('SELECT 1'));
  memory.close();
  const { run } = prototype;
  jest.spyOn(prototype, 'run').mockImplementation(function (...parameters) {
    const real = () => run.apply(this, parameters);
    return this.source.startsWith(beginning) ? instead(real, this.database, this.source) : real();
  });
};

const diskIsFull = () => {
  throw new Database.SqliteError('database or disk is full', 'SQLITE_FULL');
};

const checkpointOf = async ({ machine }, instanceId) => {
  machine.pinCheckpointState(0, instanceId);
  const checkpoint = await machine.getCheckpointState(0);
  return { ...checkpoint, path: join(checkpoint.directory, 'state.db') };
};

test('views see the batches that wait, and one commit follows them after a delay without batches', () => {
  const log = withNotes();
  jest.advanceTimersByTime(COMMIT_DELAY_MS - 1);
  log.call(note);
  jest.advanceTimersByTime(COMMIT_DELAY_MS);
  expect([log.value(COUNT), committedIn(log)]).toEqual([4, 0]);
  jest.advanceTimersByTime(1);
  expect([committedIn(log), jest.getTimerCount()]).toEqual([4, 0]);
});

describe('under a steady load', () => {
  /** Runs a batch every 50 ms. Returns the commits of two seconds, after the first second. */
  const commitsOf = (log, body) => {
    const load = (ms) => {
      for (let left = ms; left > 0; left -= 50) {
        log.call(body);
        jest.advanceTimersByTime(50);
      }
    };
    let commits = 0;
    load(1_000);
    intercept('COMMIT', (real) => (commits++, real()));
    load(2_000);
    return commits;
  };

  test('batches that change few pages share a commit for a second, which follows soon when they stop', () => {
    const log = begun([], { walBytesMax: 2 ** 22 });
    expect(commitsOf(log, note)).toBe(2_000 / COMMIT_DELAY_MS_MAX);
    endWait();
    expect([committedIn(log), jest.getTimerCount()]).toEqual([60, 0]);
  });

  test('also while a checkpoint keeps a large write-ahead log', () => {
    const log = begun([], { walBytesMax: 2 ** 17, cacheBytes: 2 ** 18 });
    log.machine.pinCheckpointState(0, 1);
    log.call((database) => database.run('INSERT INTO notes (text) VALUES (zeroblob(500000))'));
    expect(commitsOf(log, note)).toBe(2_000 / COMMIT_DELAY_MS_MAX);
  });

  test('no commit is put off if the page cache can hide many changed pages', () => {
    const log = begun([], { walBytesMax: 2 ** 22, cacheBytes: 2 ** 24 });
    expect(commitsOf(log, note)).toBe(2_000 / COMMIT_DELAY_MS);
  });

  test('after small batches, large ones add at most the page cache and walBytesMax to their own size', () => {
    const [walBytesMax, cacheBytes, batchBytes] = [2 ** 17, 2 ** 18, 150_000];
    const log = begun([], { walBytesMax, cacheBytes, databaseBytesMax: 2 ** 30 });
    commitsOf(log, note);
    const sizes = Array.from({ length: 30 }, () => {
      log.call((database) => database.run('INSERT INTO notes (text) VALUES (zeroblob(?))', batchBytes));
      return walBytesOf(log);
    });
    log.machine.getCheckpointInstanceId(0);
    expect(Math.max(...sizes, walBytesOf(log))).toBeLessThan(walBytesMax + cacheBytes + batchBytes);
  });
});

test('a database that is open already takes the clock that it is given', () => {
  const log = begun();
  const setTimer = jest.fn(() => ({ cancel: () => {} }));
  delayCommits(log.machine, { setTimer });
  log.call(note);
  expect([committedIn(log), setTimer.mock.calls.length]).toEqual([0, 1]);
});

test('after a kill, exactly the batches that waited are executed again', () => {
  const log = begun();
  const batches = [1, 2, 3].map(() => {
    const entries = [log.entry(note)];
    const encoded = log.encoded(entries);
    if (log.batch(entries)[0] === 1) endWait();
    return encoded;
  });
  log.restart({ directory: leftBy(log) });
  expect([log.value(COUNT), log.machine.getCheckpointInstanceId(0)]).toEqual([1, 1]);
  const results = batches.flatMap((batch) => log.machine.executeBatch(...batch));
  expect(results.map((result) => typeof result)).toEqual(['symbol', 'object', 'object']);
  expect(log.value(COUNT)).toBe(3);
});

describe.each([
  ['', () => {}],
  ['after a failed batch, ', failBatch],
])('%sthe batches that wait are committed for', (_, before) => {
  const prepared = () => {
    const log = withNotes();
    before(log);
    expect(committedIn(log)).toBe(0);
    return log;
  };

  test.each([
    ['the end of the delay', endWait],
    ['close', ({ machine }) => machine.close()],
    ['getCheckpointInstanceId', ({ machine }) => machine.getCheckpointInstanceId(0)],
    ['a checkpoint of an earlier instance', ({ machine }) => machine.lockCheckpointState(0, 1)],
    ['a hash', ({ machine }) => machine.stateHash(0)],
    ['a purge', ({ machine }) => machine[PURGE](0).overwrite({ pause: () => undefined })],
  ])('%s', async (_title, act) => {
    const log = prepared();
    await act(log);
    expect(committedIn(log)).toBe(3);
  });

  test('a reader', () => {
    const file = sharedFileOf(prepared().machine, 0);
    const leave = file.enter(() => {});
    expect(countIn(openSnapshot(file.source.path, file.source.settings))).toBe(3);
    leave();
  });

  test('a pin, which later batches leave as it is', async () => {
    const log = prepared();
    log.machine.pinCheckpointState(0, 4);
    log.call(note);
    const { directory, instanceId } = await log.machine.getCheckpointState(0);
    expect([instanceId, countIn(new Database(join(directory, 'state.db')))]).toEqual([4, 3]);
  });

  test('a copy without a pin', async () => {
    const log = prepared();
    const copying = log.machine.getCheckpointState(0);
    log.call(note);
    expect(countIn(new Database(join((await copying).directory, 'state.db')))).toBe(3);
  });
});

test('a trial and an upgrade that turn foreign keys off follow batches that wait', () => {
  const rebuild = `PRAGMA foreign_keys = OFF; CREATE TABLE copy (id INTEGER PRIMARY KEY, text);
    INSERT INTO copy SELECT * FROM notes; DROP TABLE notes; ALTER TABLE copy RENAME TO notes`;
  const log = new StrictLog(bench, [
    [NOTES, 'CREATE TABLE lines (note REFERENCES notes ON DELETE CASCADE)'],
    [rebuild],
  ]);
  const line = (database) => database.run('INSERT INTO lines VALUES (?)', note(database)).changes;
  log.upgrade().call(line);
  log.rehearse();
  log.call(line);
  log.upgrade();
  expect([committedIn(log), log.value('SELECT count(*) FROM lines')]).toEqual([2, 2]);
  expect(log.call('INSERT INTO lines VALUES (9)')).toBe('failed');
});

test('a loaded checkpoint replaces the batches that wait', async () => {
  const [log, donor] = [withNotes(), withNotes()];
  donor.call(note);
  const { directory, files } = await checkpointOf(donor, 5);
  await log.machine.loadCheckpointState(0, directory, files, 5);
  endWait();
  expect(log.value(COUNT)).toBe(4);
});

test('a full AUTOINCREMENT fails only its call', () => {
  const log = withNotes([
    'CREATE TABLE ids (id INTEGER PRIMARY KEY AUTOINCREMENT)',
    'INSERT INTO ids VALUES (9223372036854775807)',
  ]);
  expect(log.batch([log.entry(note, 'INSERT INTO ids VALUES (NULL)', note)])).toEqual([4, 'failed', 5]);
});

describe('no batch waits', () => {
  const INSERT = 'INSERT INTO notes (text) VALUES (:text)';

  test.each([
    ['exec', (database) => database.exec('SELECT 1')],
    ['a change of the schema', (database) => database.run('CREATE TABLE more (id)').changes],
    ['a failed statement', (database) => errorOf(() => database.run('INSERT INTO notes (id) VALUES (1)'))],
    [
      'a large parameter',
      (database) => database.run('DELETE FROM notes WHERE text = ?', 'y'.repeat(REDO_BYTES.max)),
    ],
    [
      'many statements',
      (database) => void Array.from({ length: 120_000 }, () => database.run('DELETE FROM notes WHERE 0')),
    ],
  ])('after %s', (_, body) => {
    const log = withNotes();
    log.call(body);
    expect(committedIn(log)).toBe(3);
  });

  test('after a parameter with a getter, which is called once', () => {
    const log = withNotes([], { revision: 1 });
    const get = jest.fn(() => 'x');
    log.call((database) => database.run(INSERT, Object.defineProperty({}, 'text', { get })));
    expect([committedIn(log), get.mock.calls.length]).toEqual([4, 1]);
  });

  test.each([
    'CREATE VIRTUAL TABLE search USING fts5(text)',
    'CREATE TABLE lines (note REFERENCES notes DEFERRABLE INITIALLY DEFERRED)',
  ])('beside %s', (sql) => expect(committedIn(withNotes([sql]))).toBe(3));
});

describe.each([1, 2, 5])('under revision %d, a redo', (revision) => {
  const bodies = [
    (database) => database.run("INSERT INTO notes (text) VALUES (last_insert_rowid() || ' ' || changes())"),
    note,
    (database) => database.run('INSERT INTO notes (text) VALUES (last_insert_rowid())'),
    (database) => {
      const [blob, floats] = [Buffer.from('öne'), Float32Array.of(1, 2).subarray(1)];
      const [named, listed] = [{ blob, floats, unused: new Map() }, [blob, 2n ** 62n + 1n]];
      database.run('INSERT INTO notes (text) VALUES (:blob), (:floats)', named);
      database.run('INSERT INTO notes (text) VALUES (?), (?), (?)', listed, blob);
      blob.fill(0);
      floats[0] = named.blob = listed[1] = 9;
    },
    (database) => database.value("INSERT INTO notes (text) VALUES ('value') RETURNING id"),
    (database) => database.get("UPDATE notes SET text = 'get' WHERE id = 2 RETURNING id"),
    (database) => database.all("INSERT INTO notes (text) VALUES ('all'), ('all') RETURNING id"),
    (database) => {
      note(database);
      throw new Error('undone');
    },
  ];

  test('runs no handler, and leads to the file that a commit after each batch gives', async () => {
    const fileOf = async (afterBatch) => {
      const log = begun([], { revision });
      const spies = bodies.map((body) => jest.fn(body));
      for (const [index, spy] of spies.entries()) {
        log.call(spy);
        afterBatch(log, index);
      }
      expect(log.value(COUNT)).toBe(11);
      expect(spies.map(({ mock }) => mock.calls.length)).toEqual(bodies.map(() => 1));
      return readFileSync((await checkpointOf(log, bodies.length + 1)).path);
    };
    const expected = await fileOf(endWait);
    for (const failsAfter of [-1, 3, bodies.length - 1]) {
      const file = await fileOf((log, index) => index === failsAfter && failBatch(log));
      expect(file.equals(expected)).toBe(true);
    }
  });
});

describe('if the disk is full', () => {
  test.each([
    ['leaves the transaction open', diskIsFull],
    ['rolls back', (_, raw) => [raw.exec('ROLLBACK'), diskIsFull()]],
  ])('and a commit %s, views go on, and batches fail until a commit succeeds', (_, commit) => {
    const log = withNotes();
    intercept('COMMIT', commit);
    endWait();
    const acts = [
      () => log.call(note),
      () => sharedFileOf(log.machine, 0).enter(),
      () => log.machine.pinCheckpointState(0, 4),
    ];
    for (const act of acts) expect([errorOf(act).code, log.value(COUNT)]).toEqual(['STORAGE_FULL', 3]);
    jest.restoreAllMocks();
    expect([log.call(note), committedIn(log)]).toEqual([4, 3]);
  });

  test('the commit of a batch fails only that batch', () => {
    const log = withNotes();
    const entries = [log.entry("INSERT INTO notes (text) VALUES ('exec')", note)];
    intercept('COMMIT', diskIsFull);
    expect([errorOf(() => log.batch(entries)).code, log.value(COUNT)]).toEqual(['STORAGE_FULL', 3]);
    jest.restoreAllMocks();
    expect([log.batch(entries), committedIn(log)]).toEqual([[undefined, 5], 5]);
  });

  /** A disk that has room only for commits with one new note. Three notes wait. */
  const haveRoomForOne = () => {
    let notes = 3;
    intercept('', (real, _raw, source) => {
      if (source.startsWith('BEGIN')) notes = 0;
      if (source.startsWith('INSERT INTO notes')) notes++;
      return source === 'COMMIT' && notes > 1 ? diskIsFull() : real();
    });
  };

  test.each([2, 5])('batches that fit only one by one are committed so, under revision %d', (revision) => {
    const log = withNotes([], { revision });
    haveRoomForOne();
    endWait();
    expect([log.value(COUNT), committedIn(log)]).toEqual([3, 0]);
    jest.advanceTimersByTime(1_000);
    expect([committedIn(log), log.call(note), jest.getTimerCount()]).toEqual([3, 4, 1]);
  });

  test.each([
    ['before', diskIsFull, 1],
    ['after', (real) => [real(), diskIsFull()], 2],
  ])('one such commit that fails %s it takes effect leaves each batch once', (_, fail, committed) => {
    const log = withNotes();
    failBatch(log);
    let commits = 0;
    intercept('COMMIT', (real) => (++commits === 2 ? fail(real) : real()));
    endWait();
    const killed = leftBy(log);
    expect([log.value(COUNT), committedIn(log), log.call(note)]).toEqual([3, committed, 4]);
    log.restart({ directory: killed });
    expect([log.value(COUNT), log.machine.getCheckpointInstanceId(0)]).toEqual([committed, committed]);
  });

  test('a batch is not blamed for the room that the waiting ones have taken', () => {
    const log = withNotes();
    jest.spyOn(DatabaseFile.prototype, 'dropUncommitted').mockReturnValue(Number.MAX_SAFE_INTEGER);
    haveRoomForOne();
    const entries = [log.entry('SELECT 1', note)];
    expect(errorOf(() => log.batch(entries)).code).toBe('STORAGE_FULL');
    expect([log.batch(entries), committedIn(log)]).toEqual([[undefined, 4], 4]);
  });

  test('a batch that does not fit by itself gets the room of earlier commits, and waits for more', () => {
    const log = withNotes();
    endWait();
    jest.spyOn(DatabaseFile.prototype, 'dropUncommitted').mockReturnValue(Number.MAX_SAFE_INTEGER);
    const body = jest.fn(tooLarge);
    for (let attempt = 0; attempt < 3; attempt++)
      expect(errorOf(() => log.call(body)).code).toBe('STORAGE_FULL');
    expect([body.mock.calls.length, walBytesOf(log)]).toEqual([1, 0]);
  });

  test('the commit of a later batch that has taken effect despite its error ends the wait', () => {
    const log = withNotes();
    intercept('COMMIT', (real) => [real(), diskIsFull()]);
    expect(errorOf(() => log.call("INSERT INTO notes (text) VALUES ('exec')")).code).toBe('STORAGE_FULL');
    jest.restoreAllMocks();
    expect(log.value(COUNT)).toBe(4);
  });

  test('a commit that has taken effect despite its error is not redone', () => {
    const log = withNotes();
    intercept('COMMIT', (real) => [real(), diskIsFull()]);
    endWait();
    jest.restoreAllMocks();
    expect([log.value(COUNT), log.call(note)]).toEqual([3, 4]);
  });

  test('no read sees a redo that has failed halfway', () => {
    const log = withNotes();
    failBatch(log);
    let count = 0;
    intercept('INSERT INTO notes', (real) => (++count === 2 ? diskIsFull() : real()));
    expect(errorOf(() => log.value(COUNT)).code).toBe('STORAGE_FULL');
    expect([log.value(COUNT), log.call(note)]).toEqual([3, 4]);
  });

  test('a batch whose rollback has failed is never committed', () => {
    const log = withNotes();
    intercept('RELEASE', diskIsFull);
    jest.spyOn(Database.prototype, 'exec').mockImplementationOnce(diskIsFull);
    expect(errorOf(() => log.call(note)).code).toBe('STORAGE_FULL');
    jest.restoreAllMocks();
    endWait();
    expect(committedIn(log)).toBe(3);
  });
});
