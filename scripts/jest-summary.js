/**
 * Prints the numbers of passed and failed tests in one plain line, for tools that read logs. If Jest runs by itself,
 * this is the last line. `npm test` has more to count, and gets the numbers through a file (test.mjs).
 */
import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** A file that takes longer belongs to the long tests. */
const QUICK_MS = 5_000;
const REASON_CHARS_MAX = 600;

/** The beginning of a file's first failure, in one line. It is repeated at the end of a log, which may be cut short. */
const reasonOf = ({ failureMessage }) =>
  stripVTControlCharacters(failureMessage ?? '')
    .replaceAll(/\s+/g, ' ')
    .trim()
    .slice(0, REASON_CHARS_MAX);

export default class SummaryReporter {
  onRunComplete(_contexts, results) {
    const passed = results.numPassedTests;
    const failed = results.numFailedTests + results.numRuntimeErrorTestSuites;
    const skipped = results.testResults
      .flatMap((file) => file.testResults)
      .filter(({ status }) => status !== 'passed' && status !== 'failed')
      .map(({ fullName }) => fullName);
    const failedFiles = results.testResults
      .filter((file) => file.numFailingTests > 0 || file.testExecError !== undefined)
      .map((file) => `${relative('.', file.testFilePath)} ${reasonOf(file)}`);
    const slowFiles = results.testResults
      .map(({ testFilePath, perfStats }) => ({ path: relative('.', testFilePath), ms: perfStats.runtime }))
      .filter(({ ms }) => ms > QUICK_MS);
    const summary = { passed, failed, skipped, failedFiles, slowFiles };
    const file = process.env.TEST_SUMMARY_FILE;
    if (file !== undefined) writeFileSync(file, JSON.stringify(summary));
    // Print at the exit, because Jest's own summary comes after this call.
    else process.once('exit', () => console.log(`${passed} passed, ${failed} failed`));
  }
}
