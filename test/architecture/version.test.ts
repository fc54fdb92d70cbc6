/** Gaios has one version, wherever it is written. */

import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { LAST_RELEASE } from '../../packages/cli/src/admin/versions.ts';
import { version } from '../../packages/node/src/version.ts';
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
  expect(found('CHANGELOG.md', /^## (.*)$/gm)[0]).toBe(version);
});

test('`gaios status` knows the release before it', () => {
  expect(found('CHANGELOG.md', /^## (.*)$/gm)[1]).toBe(LAST_RELEASE);
});

test('the images and archives that the manual names have it', () => {
  const pages = readdirSync(`${root}docs`).filter((name) => name.endsWith('.md'));
  const paths = ['README.md', 'deploy/Dockerfile', ...pages.map((name) => `docs/${name}`)];
  const named = paths.flatMap((path) => found(path, /\bgaios[:-](\d+\.\d+\.\d+)/g));
  expect(new Set(named)).toEqual(new Set([version]));
});
