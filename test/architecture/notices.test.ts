/** The notices name the third-party code that the package contains, in the versions that it contains. */

import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { files } from '../../packages/operations/src/console/gen/files.ts';
import { VENDORED } from '../../scripts/vendor.mjs';
import { root } from './workspace.ts';

const read = (path) => readFileSync(root + path, 'utf8');
const installed = (name) => `${name} ${JSON.parse(read(`node_modules/${name}/package.json`)).version}`;
const versionsIn = (text, pattern) =>
  [...text.matchAll(pattern)].map(([, name, version]) => `${name} ${version}`);
const notices = read('THIRD-PARTY-NOTICES.md');

test('they list the copied packages and the libraries of the console', () => {
  const inConsole = Object.values(files).flatMap(({ text }) => versionsIn(text, /^\/\*! (\S+) (\S+)$/gm));
  const listed = versionsIn(notices, /^\| `(\S+)` +\| (\d\S+)/gm);
  expect(new Set(listed)).toEqual(new Set([...VENDORED.map(installed), ...inConsole]));
});

test('the list of the libraries inside tsx was made for the installed version', () => {
  expect(notices).toContain(`## Libraries inside ${installed('tsx')}\n`);
});

test('the package ships them', () => {
  expect(JSON.parse(read('package.json')).files).toContain('THIRD-PARTY-NOTICES.md');
});
