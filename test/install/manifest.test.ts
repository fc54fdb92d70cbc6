/** The root manifest describes all published packages as one, and npm reads it, which knows nothing of pnpm. */

import { spawnSync } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { subpathEntries } from '../../scripts/assemble.mjs';
import { VENDORED } from '../../scripts/vendor.mjs';
import { manifestOf, publishedFolders, root } from '../../scripts/workspace.mjs';

const manifest = manifestOf(root);

/** The range that a package asks for, looked up in pnpm's catalog if it is there. */
const rangeOf = (name: string, range: string): string | undefined => {
  if (range !== 'catalog:') return range;
  const catalog = readFileSync(join(root, 'pnpm-workspace.yaml'), 'utf8').split('\ncatalog:')[1] ?? '';
  return new RegExp(`^  '?${name}'?: (.+)$`, 'm').exec(catalog)?.[1];
};

test.each(['dependencies', 'peerDependencies'])('its %s are those of the published packages', (field) => {
  const needed = publishedFolders()
    .flatMap((folder) => Object.entries<string>(manifestOf(folder)[field] ?? {}))
    .filter(([, range]) => !range.startsWith('workspace:'))
    .map(([name, range]) => `${name}@${rangeOf(name, range)}`);
  const copied = field === 'dependencies' ? VENDORED.map((name) => `${name}@${manifest.tools[name]}`) : [];
  const declared = Object.entries<string>(manifest[field]).map(([name, range]) => `${name}@${range}`);
  expect([...declared, ...copied].toSorted()).toEqual([...new Set(needed)].toSorted());
});

test('its optional dependencies are the binaries of the esbuild that it copies, which tsx uses, too', () => {
  const [esbuild, tsx] = VENDORED.map((name) => realpathSync(join(root, 'node_modules', name)));
  expect(manifest.optionalDependencies).toEqual(manifestOf(esbuild).optionalDependencies);
  expect(realpathSync(join(tsx, '../esbuild'))).toBe(esbuild);
});

test('its optional peers are those of the published packages', () => {
  const optional = publishedFolders().map((folder) => manifestOf(folder).peerDependenciesMeta);
  expect(manifest.peerDependenciesMeta).toEqual(Object.assign({}, ...optional));
});

// npm looks up every peer that has a range, and the peers of that peer, even if it installs none. Drizzle has dozens.
test('an optional peer that may have any version is named without a range', () => {
  expect(Object.values(manifest.peerDependencies)).not.toContain('*');
});

// To build a git dependency, npm installs a temporary clone, where the range for development wins. Version 12 would compile.
// All other development dependencies belong under `tools` (.pnpmfile.cjs).
test('its only development dependency is the SQLite that comes compiled', () => {
  expect(manifest.devDependencies).toEqual({
    'better-sqlite3': manifest.dependencies['better-sqlite3'].split(' || ')[1],
  });
});

// npm never runs it for an archive, but warns of it to everybody who installs one.
test('it has no script named prepare', () => {
  expect(manifest.scripts).not.toHaveProperty('prepare');
});

test('it has no range that only pnpm understands', () => {
  expect(JSON.stringify(manifest)).not.toMatch(/"(catalog|workspace):/);
});

test('it has the name and version of packages/node, which is what the workspace itself imports', () => {
  const { name, version, engines } = manifestOf(join(root, 'packages/node'));
  expect(manifest).toMatchObject({ name, version, engines });
  expect(realpathSync(join(root, 'packages/cli/node_modules/gaios'))).toBe(join(root, 'packages/node'));
});

test('the table of imports lists every subpath, with its separate package', () => {
  const guide = readFileSync(join(root, 'docs/README.md'), 'utf8');
  const listed = [...guide.matchAll(/^\| `gaios\/(\S+)` .*\| `(\S+)` +\|$/gm)].map((row) => row.slice(1));
  expect(Object.fromEntries(listed)).toEqual(Object.fromEntries(subpathEntries()));
});

test.each(['start', 'test', 'test:changed', 'test:long', 'test:full', 'prepack', 'preprepare'])(
  'on Windows, its script %s refuses in one line',
  (name) => {
    // cmd.exe runs what stands before `&&`, and nothing more if that fails.
    const [, script] = /^node (\S+) && /.exec(manifest.scripts[name])!;
    const windows = `data:text/javascript,Object.defineProperty(process, 'platform', { value: 'win32' })`;
    const run = spawnSync(process.execPath, ['--import', windows, script], { cwd: root, encoding: 'utf8' });
    expect(run).toMatchObject({
      status: 1,
      stdout: '',
      stderr: expect.stringMatching(/^.*Windows.*use WSL\.\n$/),
    });
  },
);
