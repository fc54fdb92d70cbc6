/**
 * `npm test`: installs, builds, and runs the quick checks and tests. With `--long`, it runs the long ones
 * in their place, and with `--full` the long ones with all their cases (test/support/share.ts). Ends with the plain line
 * `N passed, N failed`. A failed check counts as a failed test, and does not stop the others. Jest gets all other
 * arguments.
 *
 * With `--changed [COMMIT]`, it runs the quick checks and then the stages that changed-tests.mjs selects. It stops after a
 * stage that fails, so that the failure is not buried under minutes of other tests.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { ComparisonError, selectionLines, selectTests } from './changed-tests.mjs';
import { closingLines } from './test-summary.mjs';
import { readTable } from './turns.mjs';
import {
  build,
  compileSqlite,
  install,
  needsCompiler,
  root,
  runNode,
  SIGNALS,
  tool,
  wasInterrupted,
} from './workspace.mjs';

const IN_GIVEN_ORDER = ['--testSequencer', './scripts/jest-given-order.js'];

const refuse = (message) => {
  console.error(message);
  process.exit(2);
};

/** Prints the selection, and returns its stages. */
const changedStages = ([commit, ...rest]) => {
  if (rest.length > 0) refuse('usage: npm run test:changed [-- COMMIT]');
  try {
    const selection = selectTests(root, commit);
    console.log(selectionLines(selection, readTable()).join('\n'));
    return [
      { title: 'guards', tier: 'quick', files: selection.guards, flags: IN_GIVEN_ORDER },
      { title: 'quick tests', tier: 'quick', files: selection.quick },
      { title: 'long tests', tier: 'long', files: selection.long },
    ]
      .filter(({ files }) => files.length > 0)
      .map(({ title, tier, files, flags = [] }) => ({
        title,
        tier,
        jestArguments: [...flags, '--runTestsByPath', ...files],
      }));
  } catch (error) {
    if (error instanceof ComparisonError) refuse(error.message);
    throw error;
  }
};

/** A stage is one run of Jest. */
const stagesOf = (args) => {
  const [mode, ...rest] = args;
  if (mode === '--changed') return changedStages(rest);
  const tier = { '--long': 'long', '--full': 'full' }[mode] ?? 'quick';
  return [{ title: 'tests', tier, jestArguments: tier === 'quick' ? args : rest }];
};

const stages = stagesOf(process.argv.slice(2));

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
const checks = stages[0].tier === 'quick' ? quickChecks : longChecks;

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
const jest = async ({ tier, jestArguments }) => {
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
    const { failed, failedFiles = [], slowFiles = [], ...rest } = readSummary(summary);
    for (const file of failedFiles) console.log(`FAILED: ${file}`);
    // A run that ended badly has failed, even if no single test has.
    return {
      ...rest,
      failed: code === 0 ? failed : Math.max(1, failed),
      slowFiles: tier === 'quick' ? slowFiles : [],
    };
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
  const total = {
    passed: checks.length - failures.length,
    failed: failures.length,
    skipped: [],
    slowFiles: [],
  };
  for (const [at, stage] of stages.entries()) {
    if (interruptedCode !== undefined && at > 0) process.exit(interruptedCode);
    if (total.failed > 0 && at > 0) {
      console.log(`Not run, because of the failures: ${stage.title}`);
      continue;
    }
    heading(stage.title);
    const { passed, failed, skipped, slowFiles } = await jest(stage);
    total.passed += passed;
    total.failed += failed;
    total.skipped.push(...skipped);
    total.slowFiles.push(...slowFiles);
  }
  if (failures.length > 0) console.log(`\nFAILED besides the tests: ${failures.join(', ')}`);
  return total;
};

const { lines, failed } = closingLines(await main(), { skipsFail: process.env.CI === 'true' });
if (failed > 0) process.exitCode ??= 1;
console.log(`\n${lines.join('\n')}`);
