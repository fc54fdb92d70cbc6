/** What `npm run test:changed` selects, in small repositories. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { selectionLines, selectTests, TESTED_IN } from '../scripts/changed-tests.mjs';
import { root } from '../scripts/workspace.mjs';
import { needs } from './support/needs.ts';

const GUARDS = ['test/guards/list.test.ts', 'test/advice/list.test.ts', 'test/links.test.ts'];
const OTHER_FILES = [
  'packages/core/src/a.ts',
  'packages/core/src/a.test.ts',
  'packages/core/test/a.long.test.ts',
  'packages/core-extra/b.test.ts',
  'test/install/c.long.test.ts',
  'test/site.long.test.ts',
  'verify/test/d.test.ts',
];

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-changed-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const git = (...args: string[]): void => {
  const settings = ['user.name=test', 'user.email=test@example.com', 'commit.gpgSign=false'];
  execFileSync('git', [...settings.flatMap((each) => ['-c', each]), ...args], { cwd: folder, stdio: 'pipe' });
};

const write = (path: string, text = 'changed'): void => {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
};

const commit = (): void => {
  git('add', '--all');
  git('commit', '--message', 'Change');
};

const createRepository = (): void => {
  git('init');
  for (const path of [...GUARDS, ...OTHER_FILES]) write(path, path);
  write('.gitignore', 'dist');
  commit();
};

needs('git')('only the guards run if nothing but ignored files has changed', () => {
  createRepository();
  write('packages/core/dist/a.js');
  expect(selectTests(folder)).toMatchObject({ folders: [], guards: GUARDS, quick: [], long: [] });
});

needs('git')('uncommitted and untracked files select the tests of their folders, each once', () => {
  createRepository();
  write('packages/core/src/a.ts');
  write('test/install/né.test.ts');
  write('test/install/helper.ts');
  expect(selectTests(folder)).toMatchObject({
    folders: ['packages/core', 'test/install'],
    guards: [...GUARDS, 'test/install/né.test.ts'],
    quick: ['packages/core/src/a.test.ts'],
    long: ['packages/core/test/a.long.test.ts', 'test/install/c.long.test.ts'],
  });
});

needs('git')('a change in a subfolder selects the tests of its subject, if there are any', () => {
  const selectedBy = (path: string): string[] => {
    write(`packages/engine/${path}`);
    const { folders, quick, long } = selectTests(folder);
    git('reset', '--hard');
    git('clean', '--force', '-d');
    return [...folders, ...quick, ...long].map((file) => file.replace('packages/engine/', ''));
  };
  const tests = [
    'src/peers/a.test.ts',
    'test/b.test.ts',
    'test/space/c.test.ts',
    'test/d.long.test.ts',
    'test/peers/e.long.test.ts',
  ];
  const [beside, general, importing, , named] = tests;
  for (const path of tests) write(`packages/engine/${path}`, '');
  write(`packages/engine/${importing}`, "import { x } from '../../src/peers/x.ts';");
  createRepository();
  expect(selectedBy('src/peers/deep/y.ts')).toEqual(['src/peers', beside, general, importing, named]);
  expect(selectedBy('src/links/y.ts')).toEqual(['src/links', general, named]);
  expect(selectedBy('test/space/helper.ts')).toEqual(['test/space', general, importing]);
  expect(selectedBy(named)).toEqual([named, named]);
  for (const path of ['src/index.ts', 'src/untested/y.ts', 'test/helper.ts', 'package.json'])
    expect(selectedBy(path)).toEqual(['packages/engine', ...tests]);
});

test('the subfolders in TESTED_IN exist', () => {
  const paths = Object.entries(TESTED_IN).flatMap(([name, rows]) =>
    Object.entries(rows).flatMap(([source, tests]) => [
      `${name}/src/${source}`,
      ...tests.map((each) => `${name}/test/${each}`),
    ]),
  );
  expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
});

needs('git')('a move changes both folders, and a deleted test does not run', () => {
  createRepository();
  git('mv', 'packages/core/src/a.ts', 'verify/a.ts');
  rmSync(join(folder, 'packages/core/src/a.test.ts'));
  expect(selectTests(folder)).toMatchObject({
    folders: ['packages/core', 'verify'],
    quick: ['verify/test/d.test.ts'],
  });
});

needs('git')('by default, own commits count, and those that only origin/main has do not', () => {
  createRepository();
  write('verify/theirs.ts');
  commit();
  git('update-ref', 'refs/remotes/origin/main', 'HEAD');
  git('reset', '--hard', 'HEAD~1');
  write('packages/core/src/a.ts');
  commit();
  expect(selectTests(folder).folders).toEqual(['packages/core']);
  expect(selectTests(folder, 'origin/main').folders).toEqual(['packages/core', 'verify']);
  expect(selectTests(folder, 'HEAD').folders).toEqual([]);
});

const refusalOf = (...args: string[]): string => {
  const run = spawnSync(process.execPath, ['scripts/test.mjs', '--changed', ...args], {
    cwd: root,
    encoding: 'utf8',
  });
  expect(run).toMatchObject({ status: 2, stdout: '' });
  return run.stderr;
};

needs('git', 'history')('the command refuses bad arguments before it installs anything', () => {
  expect(refusalOf('no-such-commit')).toContain('This clone has no commit "no-such-commit".');
  expect(refusalOf('--all')).toContain('This clone has no commit "--all".');
  expect(refusalOf('HEAD', 'HEAD')).toContain('usage:');
});

test('the selection is printed with its time', () => {
  const selection = { commit: 'abc', folders: ['verify'], guards: GUARDS, quick: [], long: ['a', 'b'] };
  const rows = ['a', 'b', 'c'].map((file) => ({ file, seconds: 90 }));
  expect(selectionLines(selection, rows)).toEqual([
    'These differ from abc: verify',
    expect.any(String),
    '  guards: 3, about 5 s of CPU time',
    '  quick tests: none',
    '  long tests: 2, about 3 min of CPU time',
  ]);
});
