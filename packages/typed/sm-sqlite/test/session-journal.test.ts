/** The session journal where it meets damage, trials and purges. The probe `sessionJournal` compares it with the plain tables. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { STATE_FILES } from '@gaios/sm-base/internal';
import { SessionJournal } from '../src/sql/session-journal.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { errorOf, sessionOn, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const begun = (revision = 5) => new StrictLog(bench, [['CREATE TABLE notes (text)'], []]).upgrade(revision);
const note = (database) => database.run("INSERT INTO notes VALUES ('x')").lastInsertRowid;
const pathOf = ({ directory }) => join(directory, 'group-0-sm-1', 'state-1.db');

test('the journal begins at the entry that names its revision, and repeats find the replies from before and after', () => {
  const log = begun(4);
  const entry = sessionOn(log, 1);
  const before = entry(note);
  log.batch([before]);
  expect(log.value("SELECT count(*) FROM sqlite_schema WHERE name = 'gaios_journal'")).toBe(0);
  log.upgrade(5);
  const after = entry(note);
  log.batch([after]);
  log.restart();
  expect(log.batch([{ ...before, version: 2 }, after, entry(note)])).toEqual([1, 2, 3]);
  expect(
    ['count(*) FROM gaios_replies', 'format FROM gaios_header'].map((sql) => log.value(`SELECT ${sql}`)),
  ).toEqual([1, 6]);
});

test('the records keep their stored form', () => {
  const journal = new SessionJournal(true);
  journal.deleteRepliesBelow('a', 7);
  journal.putReply('a', 7, { status: 'result', value: Uint8Array.of(9) });
  journal.putSession({ id: 'a', owner: 'b', floor: 7, last: 7, usedMs: 1_000, bytes: 1 });
  const stored = journal.snapshot()();
  const records = '0004 82006161 0004 83030007 000d 8502000766726573756c744109 000b 87010007071903e8016162';
  expect(stored.toString('hex', 4)).toBe(records.replaceAll(' ', '').padEnd(2 * (32_768 - 4), '0'));
  expect(SessionJournal.decode(stored).of('a')).toEqual(journal.of('a'));
});

test('a command that was only tried is not in the journal', () => {
  const log = begun();
  const entries = [sessionOn(log, 1)(note)];
  const [[value], [context]] = log.encoded(entries);
  log.machine[STATE_FILES](0).bytesToExecute(value, context);
  expect([log.batch(entries), log.value('SELECT count(*) FROM notes')]).toEqual([[1], 1]);
});

test('a purge erases a confirmed reply, although its session is too young to be purged', () => {
  const log = begun();
  const entry = sessionOn(log, 1, (last) => last + 1);
  const hasSecret = () => (log.restart(), readFileSync(pathOf(log)).includes('a secret'));
  log.batch([entry(() => 'a secret'), entry(note)]);
  expect(hasSecret()).toBe(true);
  log.batch([{ kind: 'purge', ageMs: 60_000, events: 0, version: 1 }]);
  expect(hasSecret()).toBe(false);
});

test.each([
  [
    'a changed byte',
    "UPDATE gaios_journal SET records = unhex(hex(substr(records, 1, 20)) || 'FF' || hex(substr(records, 22)))",
  ],
  ['a cut', 'UPDATE gaios_journal SET records = substr(records, 1, 4096)'],
  ['a lost row', 'DELETE FROM gaios_journal'],
])('%s in the journal counts as damage when the database is opened', (_, sql) => {
  const log = begun();
  log.batch([sessionOn(log, 1)(note)]);
  log.restart();
  new Database(pathOf(log)).exec(sql).close();
  expect(errorOf(() => log.machine.getCheckpointInstanceId(0))).toEqual({
    code: 'STORAGE_DAMAGED',
    message: expect.stringContaining('gaios_journal'),
  });
});
