/**
 * `npm test`: installs, builds, and runs the quick checks and tests. With `--long`, it runs the long ones
 * in their place, and with `--full` the long ones with all their cases (test/support/share.ts). Ends with the plain line
 * `N passed, N failed`. A failed check counts as a failed test, and does not stop the others. Jest gets all other
 * arguments.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { closingLines } from './test-summary.mjs';
import {
  build,
  compileSqlite,
  install,
  needsCompiler,
  runNode,
  SIGNALS,
  tool,
  wasInterrupted,
} from './workspace.mjs';

const tier = { '--long': 'long', '--full': 'full' }[process.argv[2]] ?? 'quick';
const long = tier !== 'quick';
const jestArguments = process.argv.slice(long ? 3 : 2);

const quickChecks = [
  ['API report', ['scripts/api.mjs', '--check']],
  ['reference', ['scripts/reference.mjs', '--check']],
  ['generated code', ['proto/scripts/generate.js', '--check']],
  ['bundle of the console', ['packages/console/scripts/generate.js', '--check']],
];
const longChecks = [
  ['lint', [tool.oxlint]],
  ['types that users get', ['scripts/published-types.mjs']],
  ['format', [tool.prettier, '--check', '.']],
];
const checks = long ? longChecks : quickChecks;

/** The counts of a run that has not got as far as the tests' results. */
const NOT_RUN = { passed: 0, failed: 1, skipped: [] };

const heading = (title) => console.log(`\n== ${title}`);

/** Some tools end with 0 after a signal. No further step may begin then either. */
let interruptedCode;
for (const signal of SIGNALS) process.on(signal, () => (interruptedCode = 128 + constants.signals[signal]));

/** Runs one step. Returns whether it succeeded. */
const step = async (title, action) => {
  heading(title);
  const code = await action();
  if (interruptedCode !== undefined || wasInterrupted(code)) process.exit(interruptedCode ?? code);
  console.log(code === 0 ? `ok: ${title}` : `FAILED: ${title} (exit code ${code})`);
  return code === 0;
};

/** Runs the checks side by side, since most of them use one core. Returns the titles of those that failed. */
const runChecks = async () => {
  const results = await Promise.all(checks.map(([title, args]) => step(title, () => runNode(args))));
  return checks.filter((_, at) => !results[at]).map(([title]) => title);
};

/** Runs Jest. Returns its counts, as written by its reporter (jest-summary.js). */
const jest = async () => {
  const directory = mkdtempSync(join(tmpdir(), 'gaios-test-'));
  const summary = join(directory, 'summary.json');
  try {
    const args = ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning', tool.jest, '--ci'];
    // Tests start many short processes. With a shared compile cache, each starts a quarter faster. Node.js 20 has none.
    const env = {
      // Nodes inherit these variables, and would refuse an unknown name that begins with GAIOS_.
      TEST_SUMMARY_FILE: summary,
      TEST_TIER: tier,
      NODE_COMPILE_CACHE: join(directory, 'compiled'),
    };
    const code = await runNode([...args, ...jestArguments], env);
    if (wasInterrupted(code)) process.exitCode = code;
    const { failed, failedFiles = [], slowFiles, ...rest } = readSummary(summary);
    for (const file of failedFiles) console.log(`FAILED: ${file}`);
    // A run that ended badly has failed, even if no single test has.
    return { ...rest, failed: code === 0 ? failed : Math.max(1, failed), slowFiles: long ? [] : slowFiles };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

const readSummary = (file) => {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return NOT_RUN;
  }
};

const main = async () => {
  if (!(await step('install', () => install({ compile: false })))) return NOT_RUN;
  // The compiler uses one core, and only the tests need SQLite.
  const compiling = compileSqlite();
  const isBuilt = await step('build', build);
  const failures = isBuilt ? await runChecks() : [];
  const hasSqlite = !needsCompiler || (await step('SQLite', () => compiling));
  if (!isBuilt || !hasSqlite) return NOT_RUN;
  heading('tests');
  const tests = await jest();
  if (failures.length > 0) console.log(`\nFAILED besides the tests: ${failures.join(', ')}`);
  return {
    ...tests,
    passed: tests.passed + checks.length - failures.length,
    failed: tests.failed + failures.length,
  };
};

const { lines, failed } = closingLines(await main(), { skipsFail: process.env.CI === 'true' });
if (failed > 0) process.exitCode ??= 1;
console.log(`\n${lines.join('\n')}`);
