import { existsSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { layers, packageGraph, rules } from './rules.ts';
import { readWorkspace, root } from './workspace.ts';

const workspace = readWorkspace();

describe('the workspace', () => {
  test.each(Object.keys(layers))('%s is checked', (folder) => {
    expect(workspace.files.map(({ path }) => path)).toContainEqual(expect.stringContaining(`${folder}/src/`));
  });

  test.each(Object.entries(rules))('%s', (_name, rule) => {
    expect(rule(workspace)).toEqual([]);
  });
});

describe('ARCHITECTURE.md', () => {
  const read = (path: string): string => (existsSync(root + path) ? readFileSync(root + path, 'utf8') : '');
  const page = read('ARCHITECTURE.md');
  const table = page.slice(page.indexOf('\n## Packages'), page.indexOf('\n## Folders'));
  const order = [...table.matchAll(/^\| `([\w/-]+)`/gm)].map(([, name]) => name);
  /** Where two packages have folders of one name, the page names one of them with its parent, as in `typed/testkit`. */
  const nameOf = (folder: string): string =>
    order.find((name) => name.includes('/') && `/${folder}`.endsWith(`/${name}`)) ?? posix.basename(folder);
  const placeOf = (folder: string): number => order.indexOf(nameOf(folder));

  test('lists each package after those that it imports', () => {
    const packages = Object.keys(layers).filter((folder) => !folder.startsWith('examples/'));
    expect(packages.filter((folder) => placeOf(folder) < 0)).toEqual([]);
    const graph = packageGraph(workspace);
    const upward = packages.flatMap((from) =>
      (graph.get(from) ?? []).filter((to) => placeOf(to) > placeOf(from)).map((to) => `${from} → ${to}`),
    );
    expect(upward).toEqual([]);
  });

  test("names each folder of a package, unless the package's README does", () => {
    // The folders of the command are named after its commands.
    const folders = workspace.files.flatMap(
      ({ path }) => /^packages\/(?!cli-base\/|typed\/commands\/).*\/src\/.*(?=\/)/.exec(path) ?? [],
    );
    const unnamed = [...new Set(folders)].filter((folder) => {
      const [owner = ''] = folder.split('/src/');
      const name = nameOf(owner);
      const entry = new RegExp(`^(- \\*\\*|\\| in )\`${name}\`.*(\\n[ |].*)*`, 'm').exec(page)?.[0] ?? '';
      return !(entry + read(`${owner}/README.md`)).includes(`${posix.basename(folder)}/\``);
    });
    expect(unnamed).toEqual([]);
  });
});
