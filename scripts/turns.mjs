/** Which test files a landing runs. docs/internals/testing.md, "CI", explains the turns. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './workspace.mjs';

/** The CPU seconds that the long files of every landing may take, and those of one turn. They leave a slow machine a few minutes. */
export const SECONDS_MAX = { every: 940, turn: 800 };

const TABLE = join(root, '.ci/long-tests.txt');
const HEADING = '# turn, CPU seconds, file. `node scripts/place-tests.mjs FILE…` adds or updates rows.\n';

/** A row for each long file. Its `turn` is a number from 1, or 'every'. */
export const readTable = () =>
  readFileSync(TABLE, 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.trim().split(/\s+/))
    .map(([turn, seconds, file]) => ({
      turn: turn === 'every' ? turn : Number(turn),
      seconds: Number(seconds),
      file,
    }));

export const writeTable = (rows) => {
  const lines = rows
    .toSorted((a, b) => (a.file < b.file ? -1 : 1))
    .map(({ turn, seconds, file }) => `${String(turn).padEnd(5)} ${String(seconds).padStart(4)}  ${file}\n`);
  writeFileSync(TABLE, HEADING + lines.join(''));
};

/** The turns of one cycle: 1, 2, … */
export const turnsOf = (rows) =>
  Array.from(
    { length: Math.max(...rows.map(({ turn }) => (turn === 'every' ? 1 : turn))) },
    (_, at) => at + 1,
  );

export const secondsOf = (rows, turn) =>
  rows.filter((row) => row.turn === turn).reduce((sum, { seconds }) => sum + seconds, 0);

/** The number in `.ci/turn`, which grows by one with each landing. */
export const committedNumber = () => Number(readFileSync(join(root, '.ci/turn'), 'utf8'));

/** With seven turns, the number 9 means turn 2 of cycle 1. Cycles count from 0. */
export const positionOf = (number, rows = readTable()) => {
  const count = turnsOf(rows).length;
  return { turn: ((number - 1) % count) + 1, cycle: Math.floor((number - 1) / count), count };
};

/**
 * The arguments with which `.ci/run` covers a whole cycle, for the workflow of GitHub Actions. The empty one is a landing,
 * which includes its own turn.
 */
export const cycleArguments = (number = committedNumber(), rows = readTable()) =>
  turnsOf(rows).map((_, at) => (at === 0 ? '' : String(number + at)));

/** All test files, also those that are not committed yet. */
export const testFiles = () => {
  const list = ['ls-files', '--cached', '--others', '--exclude-standard', '*.test.ts'];
  const files = execFileSync('git', list, { cwd: root, encoding: 'utf8' }).trim().split('\n');
  const isLong = (file) => file.endsWith('.long.test.ts');
  return { long: files.filter(isLong), quick: files.filter((file) => !isLong(file)) };
};

/** The long files of some turns. The costliest come first, so that no core is idle for long at the end. */
export const longFilesOf = (turns, rows = readTable()) =>
  rows
    .filter(({ turn }) => turns.includes(turn))
    .toSorted((a, b) => b.seconds - a.seconds)
    .map(({ file }) => file);

/** The quick files that a turn runs on Node.js 20. With Jest's `--shard`, a new file would move others to another turn. */
export const quickFilesOf = ({ turn, count }, files = testFiles().quick) =>
  files.filter((file) => (createHash('sha256').update(file).digest().readUInt32BE() % count) + 1 === turn);
