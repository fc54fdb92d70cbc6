/**
 * Which tests `npm run test:changed` runs. It always runs the guards, which are the quick tests under test/. Then it runs
 * the quick and the long tests of each folder that differs from a commit. In a package whose tests are sorted by subject, a change in a
 * subfolder selects only the tests of that subject.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

/** Roughly the CPU time of a quick file. The long files have theirs in the table of turns. */
const QUICK_SECONDS = 1.5;

/** For a subfolder of `src`, the subfolders of `test` that test it, besides one of its own name. */
export const TESTED_IN = {
  'packages/engine': {
    adapters: ['cluster'],
    api: ['cluster', 'runtime'],
    context: ['cluster', 'runtime'],
    directory: ['groups'],
    driver: ['cluster', 'requests'],
    group: ['cluster', 'leadership'],
    links: ['peers'],
    'request-ids': ['requests'],
    runtime: ['cluster'],
    slots: ['execution', 'requests'],
    util: ['cluster'],
  },
  'packages/services': {
    serving: ['clients'],
  },
  'packages/typed/serving': {
    calls: ['machines'],
    classes: ['releases'],
    leader: ['machines'],
    skips: ['machines', 'watchdog'],
  },
  'packages/typed/commands': {
    import: ['data'],
    module: ['releases'],
    recipes: ['calls'],
    replay: ['releases'],
  },
  'packages/cli-base': {
    classes: ['machine'],
    export: ['data'],
    member: ['admin'],
    replay: ['log'],
    restore: ['checkpoint'],
  },
};

/** The comparison with a commit is impossible. The message says what to do. */
export class ComparisonError extends Error {}

/** What git prints, or nothing if it fails. */
const git = (cwd, ...args) => {
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8' });
  return status === 0 ? stdout : undefined;
};

const pathsFrom = (cwd, command, ...args) => {
  const printed = git(cwd, command, '-z', ...args);
  if (printed === undefined)
    throw new ComparisonError(`git ${command} has failed. Check the clone with git status.`);
  return printed.split('\0').filter((path) => path !== '');
};

/** The default is the commit at which this work has left origin/main, or else HEAD. */
const commitOf = (cwd, name) => {
  if (git(cwd, 'rev-parse', 'HEAD') === undefined)
    throw new ComparisonError('This needs git, and a clone of the repository. Without them, run npm test.');
  const wanted = name ?? git(cwd, 'merge-base', 'HEAD', 'origin/main')?.trim() ?? 'HEAD';
  const commit = git(cwd, 'rev-parse', '--short', '--verify', '--end-of-options', `${wanted}^{commit}`);
  if (commit === undefined)
    throw new ComparisonError(
      `This clone has no commit "${name}". Name a commit or a branch, such as HEAD~1.`,
    );
  return commit.trim();
};

/** A folder is one inside packages/, packages/typed/, examples/ or test/, or else one at the root. */
const folderOf = (path) =>
  /^((?:packages\/typed|packages|examples|test)\/[^/]+|[^/]+)\//.exec(path)?.[1] ?? '.';

/** The subject of `packages/engine/src/peers/liveness.ts` is `peers`. A file that is in no subfolder of `src` or `test` has none. */
const subjectOf = (path) => /^\/(?:src|test)\/([^/]+)\//.exec(path.slice(folderOf(path).length))?.[1];

/** Whether a test is in `test/SUBJECT/`, or is named like `test/SUBJECT.test.ts` or `test/SUBJECT-more.test.ts`. */
const isNamedAfter = (test, subject) =>
  ['/', '.', '-'].some((end) => test.startsWith(`${folderOf(test)}/test/${subject}${end}`));

const importsOf = (cwd, file) =>
  [...readFileSync(join(cwd, file), 'utf8').matchAll(/'(\.\.?\/[^']+)'/g)].map(([, specifier]) =>
    posix.join(posix.dirname(file), specifier),
  );

const isTest = (file) => file.endsWith('.test.ts');
const isLong = (file) => file.endsWith('.long.test.ts');
const isGuard = (file) => file.startsWith('test/') && !isLong(file);

/** The guards in test/guards come first, because an everyday change is most likely to fail them. */
const inOrder = (guards) => [
  ...guards.filter((file) => folderOf(file) === 'test/guards'),
  ...guards.filter((file) => folderOf(file) !== 'test/guards'),
];

/**
 * What the change of one file selects of `tests`, and the name of that selection. Unless some test is named after its subject, it
 * selects its whole folder.
 */
export const testsOf = (cwd, path, tests) => {
  const [folder, subject] = [folderOf(path), subjectOf(path)];
  const all = tests.filter((test) => folderOf(test) === folder);
  if (isTest(path)) return { name: path, files: all.filter((test) => test === path) };
  const subjects = subject === undefined ? [] : [subject, ...(TESTED_IN[folder]?.[subject] ?? [])];
  const isNamed = (test) => subjects.some((each) => isNamedAfter(test, each));
  if (!all.some(isNamed)) return { name: folder, files: all };
  const name = path.slice(0, path.indexOf(`/${subject}/`, folder.length + 1)) + `/${subject}`;
  const isSelected = (test) =>
    isNamed(test) ||
    subjectOf(test) === subject ||
    // These are about the package as a whole.
    (subjectOf(test) === undefined && !isLong(test)) ||
    importsOf(cwd, test).some((file) => file.startsWith(`${name}/`));
  return { name, files: all.filter(isSelected) };
};

/**
 * Selects the tests of the clone in `cwd`. Uncommitted and untracked files count as changes.
 * @throws ComparisonError
 */
export const selectTests = (cwd, commitName) => {
  const commit = commitOf(cwd, commitName);
  const untracked = pathsFrom(cwd, 'ls-files', '--others', '--exclude-standard');
  // Without the detection of renames, a file that has moved changes both folders.
  const changed = [...pathsFrom(cwd, 'diff', '--name-only', '--no-renames', commit, '--'), ...untracked];
  const tests = [...new Set([...pathsFrom(cwd, 'ls-files'), ...untracked])].filter(
    (file) => isTest(file) && existsSync(join(cwd, file)),
  );
  const selections = changed.map((path) => testsOf(cwd, path, tests));
  const names = [...new Set(selections.map(({ name }) => name))].toSorted((a, b) => (a < b ? -1 : 1));
  const selected = new Set(selections.flatMap(({ files }) => files));
  const ofFolders = tests.filter((file) => !isGuard(file) && selected.has(file));
  return {
    commit,
    folders: names.filter((name) => !names.some((other) => name.startsWith(`${other}/`))),
    guards: inOrder(tests.filter(isGuard)),
    quick: ofFolders.filter((file) => !isLong(file)),
    long: ofFolders.filter(isLong),
  };
};

/** Says what is selected, and how long it takes. `rows` is the table of turns. */
export const selectionLines = ({ commit, folders, guards, quick, long }, rows) => {
  const line = (title, files) => {
    const seconds = files.map((file) => rows.find((row) => row.file === file)?.seconds ?? QUICK_SECONDS);
    const sum = Math.ceil(seconds.reduce((a, b) => a + b, 0));
    const time = sum < 120 ? `${sum} s` : `${Math.round(sum / 60)} min`;
    return `  ${title}: ${files.length === 0 ? 'none' : `${files.length}, about ${time} of CPU time`}`;
  };
  return [
    folders.length === 0
      ? `Nothing differs from ${commit}. To compare with another commit: npm run test:changed -- COMMIT`
      : `These differ from ${commit}: ${folders.join(', ')}`,
    'After the build and the quick checks, these test files run:',
    line('guards', guards),
    line('quick tests', quick),
    line('long tests', long),
  ];
};
