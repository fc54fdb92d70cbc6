/**
 * `node scripts/set-version.mjs NEXT [COMMIT]` begins the version NEXT, and records the present version as released at
 * COMMIT, which is HEAD by default. It is a step of docs/internals/releasing.md.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { applyEdits, versionEdits } from './version-edits.mjs';
import { manifestOf, root } from './workspace.mjs';

const refuse = (message) => {
  console.error(message);
  process.exit(2);
};

const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();

const [next = '', name = 'HEAD', ...rest] = process.argv.slice(2);
const released = manifestOf(root).version;
if (rest.length > 0 || !/^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/.test(next))
  refuse('usage: node scripts/set-version.mjs NEXT [COMMIT], where NEXT is a version such as 1.2.0');
if (next.localeCompare(released, 'en', { numeric: true }) <= 0)
  refuse(`The version is ${released} already. Name a later one.`);
const manifest = spawnSync('git', ['show', '--end-of-options', `${name}:package.json`], {
  cwd: root,
  encoding: 'utf8',
});
if (manifest.status !== 0 || JSON.parse(manifest.stdout).version !== released)
  refuse(`"${name}" is no commit of Gaios ${released}. Name the commit that was released.`);

const commit = git('rev-parse', '--short=8', `${name}^{commit}`);
const edits = versionEdits({ released, commit, next });
const changes = git('ls-files', '-z')
  .split('\0')
  .filter((path) => edits.some(({ paths }) => paths.test(path)) && existsSync(join(root, path)))
  .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }))
  .filter(({ path, text }) => applyEdits(edits, path, text) !== text);
const idle = edits.find((edit) => changes.every(({ path, text }) => applyEdits([edit], path, text) === text));
if (idle !== undefined)
  refuse(
    `No file like ${idle.paths} has ${idle.find}, so nothing was changed. Correct scripts/version-edits.mjs.`,
  );

for (const { path, text } of changes) writeFileSync(join(root, path), applyEdits(edits, path, text));
console.log(`Changed ${changes.length} files: ${released} was released at ${commit}, and ${next} begins.`);
console.log('docs/internals/releasing.md lists what is left to do by hand.');
