/** Installations on Node.js 20, which needs another SQLite than later versions. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { sqlite12 } from '../../scripts/workspace.mjs';
import { needs } from '../support/needs.ts';
import { oldAndNewNode } from '../support/other-node.ts';
import { freePort } from '../support/ports.ts';
import { containerOf, expectWallet, FOR_IMAGES } from './containers.ts';
import { envOf, expectThreeNodes, failureOf, lazy, LONG_MS, pack, scratch } from './installation.ts';
import { threeNodes } from './programs.ts';
import { freePorts, offerCompiledSqlite, Project } from './project.ts';

/** Node.js 20 packs it, since some libraries that assemble the package do not promise to run there. */
const archive = lazy(() => pack(envOf(oldAndNewNode()[0].path)));

needs('other-node', ...FOR_IMAGES)(
  'on Node.js 20, a new project gets the SQLite that is compiled already, and its image gets version 13',
  async () => {
    const on20 = envOf(oldAndNewNode()[0].path);
    const first = new Project(join(scratch, 'node-20'), { ...on20, ...offerCompiledSqlite(scratch) });
    await first.run(`npm init -y && npm install ${await archive()}`);
    const printed = await new Project(first.folder, on20).run(
      'npx --no -- gaios init ../old --install --json',
    );
    const project = new Project(JSON.parse(printed).folder, on20);
    const [ours, its] = [sqlite12(), join(project.folder, 'node_modules/better-sqlite3')].map((folder) =>
      readFileSync(join(folder, 'build/Release/better_sqlite3.node')),
    );
    expect(its.equals(ours)).toBe(true);
    await project.run('npm install');
    await expectThreeNodes(project, 'gaios/sqlite');

    await expectWallet(await containerOf('docker build --build-arg', project));
  },
  LONG_MS,
);

needs('other-node')(
  'a node with the SQLite of another Node.js says what to install, and that helps',
  async () => {
    const [on20, onLater] = oldAndNewNode().map(
      ({ path }) =>
        new Project(join(scratch, 'switching'), { ...envOf(path), ...offerCompiledSqlite(scratch) }),
    );
    await onLater.run(`npm init -y && npm install ${await archive()}`);
    on20.write('main.mjs', (await freePorts())(threeNodes('gaios/sqlite')));
    expect(await failureOf(on20, 'node main.mjs')).toContain('does not run on Node.js 20');

    const serve = `npx --no -- gaios serve --node-id 1 --nodes 1=127.0.0.1:${await freePort()} --data-dir alone`;
    for (const project of [on20, onLater]) {
      const [, remedy] = /`(npm install .*?)`/.exec(await failureOf(project, serve))!;
      await project.run(remedy);
      await project.start(serve).prints(/node runs/);
      await Project.killAll();
    }
  },
  LONG_MS,
);
