/**
 * A service with long texts that was written against 0.7.0: `texts.mjs CHECKOUT OPTIONS`. It has the map, and strict
 * letters in memory (smId 20) and on SQLite (smId 21). On Node.js 26, 0.7.0 writes their replies, events and checkpoints wrongly.
 * Archives hold its log, so never change what a handler does.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { serveParent } from './parent.mjs';

const [checkout, optionsJson] = process.argv.slice(2);
const options = JSON.parse(optionsJson);

const require = createRequire(join(checkout, 'packages/cli/package.json'));
const load = (name) => import(pathToFileURL(require.resolve(name)).href);
const { Node, StrictMachine, unchecked } = await load('gaios');
const { StrictSqliteMachine } = await load('@gaios/sm-sqlite');
// Up to 0.11.0, `MapMachine` is version 1 of the map.
const { MapMachine, StrictMapMachine = MapMachine } = await load('@gaios/recipes');

class Letters extends StrictMachine {
  static smId = 20;
  state = { letters: [] };
  /** The argument is short, so the log has it right. */
  write = this.command(unchecked(), (count) => {
    const letter = 'aж'.repeat(count);
    this.state.letters.push(letter);
    this.emit(letter);
    return letter;
  });
  /** The client could not tell a wrong state from a wrong reply. */
  wrong = this.view(() => this.state.letters.filter((letter) => !/^(aж)+$/.test(letter)).length);
  count = this.view(() => this.state.letters.length);
}

class SqliteLetters extends StrictSqliteMachine {
  static smId = 21;
  migrations = ['CREATE TABLE letters (letter TEXT) STRICT'];
  write = this.command(unchecked(), (count) => {
    const letter = 'aж'.repeat(count);
    this.database.run('INSERT INTO letters VALUES (?)', letter);
    this.emit(letter);
    return letter;
  });
  count = this.view(() => this.database.value('SELECT count(*) FROM letters'));
}

const warnings = [];
const log = (level, message) => void (['warn', 'error'].includes(level) && warnings.push(message));
const node = await Node.run({
  ...options,
  logger: { log },
  stateMachines: () => [
    new Letters(),
    new SqliteLetters({ directory: join(options.dataDir, 'machines') }),
    new StrictMapMachine(),
  ],
});

serveParent(node, {
  use: (smId, name, ...argument) => node.machine(smId, { groupIdx: 0 })[name](...argument),
  warnings: () => warnings,
});
