/** `gaios export` against a real node, and from its backup. */

import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { StrictMachine, unchecked } from 'gaios';
import { ATTACHMENT_KINDS, attachmentOf } from '../../../../verify/src/harness/attachments.ts';
import { newFolder } from '@gaios/test-harness/log-folders';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

/** On a busy computer, the groups may need a second attempt to stop at one moment. */
const DONE = { code: 0, err: expect.stringMatching(/^(.*did not reach the moment.*trying again\n)*$/) };

class Notes extends StrictSqliteMachine {
  static smId = 1;
  migrations = [
    `CREATE TABLE notes (text TEXT); CREATE VIRTUAL TABLE words USING fts5(text);
     CREATE TABLE sides (cents INTEGER); INSERT INTO sides VALUES (0), (0);
     CREATE TRIGGER indexing AFTER INSERT ON notes WHEN new.rowid > 1 BEGIN INSERT INTO words VALUES (new.text); END`,
    'ANALYZE',
  ];
  fill = this.command(() => {
    this.database.run("INSERT INTO notes VALUES ('hidden row'), ('kept')");
    this.database.run('DELETE FROM notes WHERE rowid = 1');
    this.emit('hidden event');
    return 'hidden reply';
  });
  move = this.command(() => {
    this.database.run('UPDATE sides SET cents = cents + 1 WHERE rowid = 1');
    this.database.run('UPDATE sides SET cents = cents - 1 WHERE rowid = 2');
  });
}

const textOf = (id) => (id < ATTACHMENT_KINDS ? attachmentOf(id).text : `${id}€`.repeat(100));

class Texts extends StrictMachine {
  static smId = 2;
  static groups = 2;
  state = { texts: new Map() };
  add = this.command(unchecked(), (count) => {
    for (let id = 0; id < count; id++) this.state.texts.set(BigInt(id), textOf(id));
  });
}
const textsOf = (length) => ({
  texts: { $map: Array.from({ length }, (_, id) => [{ $bigint: `${id}` }, textOf(id)]) },
});

let live: LiveNodes;
let folder: string;
let to: string;
const json = (path) => JSON.parse(readFileSync(path, 'utf8'));
const query = (sql) => {
  const database = new Database(to);
  const rows = database.prepare(sql).raw().all();
  database.close();
  return rows;
};

beforeAll(async () => {
  const stateMachines = () => [new Notes({ directory: newFolder() }), new Texts()];
  live = await LiveNodes.start({ ids: [1], options: () => ({ stateMachines }) });
  await live.node(1).machine(Notes).fill();
  await live.node(1).machine(Texts, { groupIdx: 0 }).add(1);
  await live.node(1).machine(Texts, { groupIdx: 1 }).add(5000);
});
beforeEach(() => void (to = join((folder = mkdtempSync(join(live.directory, 'export-'))), 'out')));
afterAll(() => live.close());

test('a database that is being written becomes a consistent file without a trace of Gaios', async () => {
  const notes = live.node(1).machine(Notes);
  await notes.move();
  const stop = new AbortController();
  const exported = live.run(['export', 'Notes', '--to', to]).finally(() => stop.abort());
  while (!stop.signal.aborted) await notes.move();
  expect(await exported).toMatchObject(DONE);
  expect(readdirSync(folder)).toEqual(['out']);
  expect(statSync(to).mode & 0o777).toBe(0o600);
  expect(readFileSync(to, 'latin1').match(/gaio|hidden/gi)).toBeNull();
  expect(query('SELECT rowid, text FROM notes')).toEqual([[2, 'kept']]);
  expect(query("SELECT text FROM words('kept')")).toEqual([['kept']]);
  expect(query('SELECT sum(cents), max(cents) > 0 FROM sides')).toEqual([[0, 1]]);
  expect(query('SELECT * FROM pragma_integrity_check, pragma_application_id, pragma_journal_mode')).toEqual([['ok', 0, 'delete']]);
});

test('a state in memory becomes JSON, with a file for each group', async () => {
  expect((await live.run(['export', 'Texts', '--to', to])).err).toMatch(/--all-groups/);
  expect(await live.run(['export', 'Texts', '--to', to, '--all-groups'])).toMatchObject(DONE);
  expect(readdirSync(to).map((name) => json(join(to, name)))).toEqual([textsOf(1), textsOf(5000)]);
  await live.run(['export', 'Texts', '--to', `${to}.json`, '--group', 1]);
  expect(json(`${to}.json`)).toEqual(textsOf(5000));
});

test('a backup needs no node, stays as it is, and is checked', async () => {
  const backup = join(folder, 'backup');
  await live.run(['backup', '--to', backup]);
  const args = ['export', 1, '--from', backup, '--to'];
  expect((await gaios([...args.with(1, 2), to])).err).toMatch(/--all-groups/);
  expect(await gaios([...args, to, '--group', 0])).toMatchObject({ code: 0 });
  expect(query('SELECT text FROM notes')).toEqual([['kept']]);
  expect(await gaios(['checkpoint', 'verify', backup])).toMatchObject({ code: 0 });
  const file = join(backup, readdirSync(backup, { recursive: true }).find((name) => /^0.*state.db$/.test(name)));
  writeFileSync(file, readFileSync(file, 'latin1').replace('kept', 'lost'), 'latin1');
  expect((await gaios([...args, `${to}2`, '--group', 0])).err).toMatch(/CHECKPOINT_DAMAGED/);
  expect(readdirSync(folder)).toEqual(['backup', 'out']);
});

test('it needs the secret, and overwrites nothing', async () => {
  expect((await gaios(['export', 1, '--to', to, '--admin', live.adminOf(1)])).err).toMatch(/secret/);
  expect((await live.run(['export', 1, '--to', join(to, 'deeper')])).err).toMatch(/cannot write/);
  expect(readdirSync(folder)).toEqual([]);
  writeFileSync(to, 'mine');
  expect((await live.run(['export', 1, '--to', to])).err).toMatch(/already exists/);
  expect(readFileSync(to, 'utf8')).toBe('mine');
});
