/** Gaios has one version, wherever it is written. */

import { expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { LAST_RELEASE } from '../../packages/cli-base/src/admin/versions.ts';
import { version } from '../../packages/node/src/version.ts';
import { applyEdits, versionEdits } from '../../scripts/version-edits.mjs';
import { needs } from '../support/needs.ts';
import { packageFolders, root } from './workspace.ts';

const read = (path) => readFileSync(root + path, 'utf8');
const found = (path, pattern) => [...read(path).matchAll(pattern)].map(([, each]) => each);

test.each(['.', ...packageFolders()])('%s/package.json has the version that a node reports', (folder) => {
  expect(JSON.parse(read(`${folder}/package.json`)).version).toBe(version);
});

test('the chart has it, and deploys it', () => {
  expect(found('deploy/helm/gaios/Chart.yaml', /^(?:version|appVersion): (.*)$/gm)).toEqual([
    version,
    version,
  ]);
});

test('the changelog begins with it', () => {
  expect(found('CHANGELOG.md', /^## (\S+)/gm)[0]).toBe(version);
});

test('`gaios status` knows the release before it', () => {
  expect(found('CHANGELOG.md', /^## (\S+)/gm)[1]).toBe(LAST_RELEASE);
});

test('the images and archives that the manual names have it', () => {
  const pages = readdirSync(`${root}docs`, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.md'),
  );
  const paths = ['README.md', 'deploy/Dockerfile', ...pages.map((name) => `docs/${name}`)];
  const named = paths.flatMap((path) => found(path, /\bgaios[:-](\d+\.\d+\.\d+)/g));
  expect(new Set(named)).toEqual(new Set([version]));
});

test('every earlier entry of the changelog has its date, as in "## 0.1.0 (2026-12-25)"', () => {
  const [, ...earlier] = found('CHANGELOG.md', /^## (.*)$/gm);
  expect(earlier.filter((heading) => !/^\S+ \(\d{4}-\d\d-\d\d\)$/.test(heading))).toEqual([]);
});

const edits = versionEdits({ released: version, commit: 'abcdef01', next: '999.0.0' });
const filesOf = (...args: string[]): string[] =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim().split('\n');

needs('git', 'history')(
  'each edit of scripts/version-edits.mjs still finds its text; if not, correct it',
  () => {
    const files = filesOf('ls-files');
    const changes = (edit, path: string): boolean =>
      edit.paths.test(path) && applyEdits([edit], path, read(path)) !== read(path);
    expect(edits.filter((edit) => !files.some((path) => changes(edit, path)))).toEqual([]);
  },
);

needs('git', 'history')('scripts/set-version.mjs misses no file', () => {
  // Prose and tests may name a version for good. So this looks for the version as a whole value, or in the name of an image or archive.
  const number = version.replaceAll('.', '\\.');
  const value = new RegExp(`["']v?${number}["']|[:=] ?v?${number}$|\\bgaios[:@-]${number}`, 'm');
  const missed = filesOf('grep', '--untracked', '-IlF', version)
    .filter((path) => !/(^|\/)test\/|\.test\.ts$|^CHANGELOG\.md$/.test(path))
    .filter((path) => value.test(applyEdits(edits, path, read(path)).replaceAll(/LAST_RELEASE = .*/g, '')))
    .map(
      (path) =>
        `${path} would keep ${version}. Import the version there, or add an edit to scripts/version-edits.mjs.`,
    );
  expect(missed).toEqual([]);
});
