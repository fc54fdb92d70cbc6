/**
 * `node scripts/place-tests.mjs FILE…` runs long test files, and writes their CPU time into the table of turns. A new file
 * goes to the turn with most room. Rows of files that are gone are dropped.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readTable, secondsOf, turnsOf, writeTable } from './turns.mjs';
import { root, runNode, tool } from './workspace.mjs';

/** Resolves with the seconds of each file, or with nothing if a test has failed. */
const measure = async (files) => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-times-'));
  const times = join(folder, 'times');
  try {
    const jest = ['--experimental-vm-modules', tool.jest, '--runTestsByPath', ...files];
    if ((await runNode(jest, { TEST_TIER: 'long', TEST_TIMES_FILE: times })) !== 0) return undefined;
    const lines = readFileSync(times, 'utf8').trim().split('\n');
    return lines
      .map((line) => line.split(' '))
      .map(([seconds, file]) => ({ seconds: Number(seconds), file }));
  } finally {
    rmSync(folder, { recursive: true });
  }
};

const files = process.argv.slice(2);
const measured = files.length === 0 ? [] : await measure(files);
if (measured === undefined) process.exit(1);

const rows = readTable().filter(({ file }) => existsSync(join(root, file)));
for (const { file, seconds } of measured) {
  const [emptiest] = turnsOf(rows).toSorted((a, b) => secondsOf(rows, a) - secondsOf(rows, b));
  const known = rows.find((row) => row.file === file);
  if (known === undefined) rows.push({ turn: emptiest, seconds, file });
  else known.seconds = seconds;
}
writeTable(rows);
for (const turn of ['every', ...turnsOf(rows)]) console.log(`${turn}: ${secondsOf(rows, turn)} s`);
