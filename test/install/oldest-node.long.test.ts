/** The oldest versions of Node.js that `engines` allows and conda-forge has built, and older ones. */

import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from '@jest/globals';
import { assembleCode } from '../../scripts/assemble.mjs';
import { manifestOf, sqlite12 } from '../../scripts/workspace.mjs';
import { needs } from '../support/needs.ts';
import { threeNodes } from './programs.ts';
import { freePorts, Project, root } from './project.ts';

const LONG_MS = 300_000;
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-oldest-')));
const { dependencies } = manifestOf(root);
const SQLITE_13 = join(root, 'scripts/better-sqlite3/node_modules/better-sqlite3-13');

beforeAll(() => assembleCode(join(folder, 'dist')), LONG_MS);
afterEach(() => Project.killAll());
afterAll(() => rmSync(folder, { recursive: true, force: true }), LONG_MS);

/** A project with Gaios, and with a real better-sqlite3 in place of the one that chooses. `./node` has this version. */
const projectOn = async (version: string, sqlite: string): Promise<Project> => {
  const project = new Project(join(folder, version));
  await project.run(`micromamba create -y -q -p "$PWD/runtime" -c conda-forge nodejs=${version}`);
  symlinkSync('runtime/bin/node', join(project.folder, 'node'));
  const modules = join(project.folder, 'node_modules');
  cpSync(join(folder, 'dist'), join(modules, 'gaios/dist'), { recursive: true });
  cpSync(join(root, 'package.json'), join(modules, 'gaios/package.json'));
  for (const name of Object.keys(dependencies)) {
    mkdirSync(dirname(join(modules, name)), { recursive: true });
    symlinkSync(name === 'better-sqlite3' ? sqlite : join(root, 'node_modules', name), join(modules, name));
  }
  project.write('main.mjs', (await freePorts())(threeNodes('gaios/sqlite')));
  return project;
};

const GAIOS = './node node_modules/gaios/dist/bin.js';

for (const [version, sqlite] of [
  ['20.19.3', sqlite12()],
  ['22.17.0', SQLITE_13],
])
  // With `other-node`, version 12 is compiled.
  needs('/proc', 'micromamba', 'other-node')(
    `a cluster runs on Node.js ${version}, and every command loads`,
    async () => {
      const project = await projectOn(version, sqlite);
      expect(await project.run('./node main.mjs')).toBe('200 from a checkpoint\n');
      expect(await project.run(`${GAIOS} --help`)).toContain('serve');
      project.write('rows.json', '[]');
      expect(await project.run(`${GAIOS} import 1 add rows.json 2>&1 || true`)).toContain('--clients');
    },
    LONG_MS,
  );

for (const version of ['22.4.0', '22.13.0'])
  needs('/proc', 'micromamba')(
    `on Node.js ${version}, a node and an import name the version to install`,
    async () => {
      const project = await projectOn(version, SQLITE_13);
      const serve = `${GAIOS} serve --node-id 1 --nodes 1=127.0.0.1:0 --data-dir alone`;
      project.write('first.mjs', "import 'gaios/sqlite';\nimport './main.mjs';");
      for (const line of ['./node first.mjs', serve, `${GAIOS} import 1 add main.mjs`])
        expect(await project.run(`${line} 2>&1 || echo "exit $?"`)).toMatch(
          /Install Node\.js 22\.14.*exit 1\n$/s,
        );
    },
    LONG_MS,
  );
