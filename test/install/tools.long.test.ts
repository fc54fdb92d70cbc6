/** The table "What works" of docs/server.md, with the real tools and their defaults. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { needsCompiler } from '../../scripts/workspace.mjs';
import {
  archive,
  command,
  embeddingPrograms,
  env,
  install,
  TOOLS,
  lazy,
  LONG_MS,
  scratch,
} from './installation.ts';
import { nestApplication, threeNodes, typeScriptServer } from './programs.ts';
import { codeBlocks, freePorts, Project, root } from './project.ts';

/** The first code in the row of a tool. */
const settingOf = (tool: string): string => {
  const rows = readFileSync(join(root, TOOLS), 'utf8').split('\n');
  return rows
    .find((row) => row.startsWith(`| ${tool} `))!
    .split('|')[2]
    .split('`')[1];
};
const installing = async (tool: string): Promise<string> =>
  settingOf(tool).replace('ARCHIVE', await archive());

const managers = lazy(() => install('managers', 'npm install pnpm@12.21.0 @yarnpkg/cli-dist@4.19.0'));

test.each([
  ['pnpm', 'pnpm', 'node'],
  ['Yarn 4,', 'yarn', 'yarn node'],
])(
  '%s installs a node that builds a release, loads TypeScript, and makes and sends checkpoints',
  async (row, manager, node) => {
    const { folder } = await managers();
    const project = new Project(join(scratch, manager), {
      ...env,
      PATH: `${folder}/node_modules/.bin:${env['PATH']}`,
      // Yarn does not read the settings of npm.
      YARN_NPM_REGISTRY_SERVER: (await new Project(folder, env).run('npm config get registry')).trim(),
    });
    const moved = await freePorts();
    project.write('package.json', '{ "type": "module" }');
    project.write('seats.mjs', codeBlocks('README.md', 'js')[1]);
    project.write('main.mjs', moved(embeddingPrograms()[0]));
    project.write('three.mjs', moved(threeNodes('gaios/sqlite')));
    await project.run(`${await installing(row)} zod`);
    expect(await project.run(`${node} main.mjs`)).toBe('98 98\n');
    expect(await project.run(`${node} three.mjs large`)).toBe('200 from a checkpoint\n');
    project.within('parts');
    for (const [name, text] of Object.entries(typeScriptServer)) project.write(name, text);
    const flags =
      '--data-dir served --node-id 1 --nodes 1=127.0.0.1:7101 --admin-address 127.0.0.1:0 --clients-address 127.0.0.1:0 --clients-allow-anonymous';
    expect(await project.run(`${manager} gaios serve server.ts ${moved(flags)}`)).toContain(
      'the answer is 3 on a Thread',
    );
  },
  LONG_MS,
);

const NEST = '@nestjs/common@11 @nestjs/core@11 reflect-metadata@0.2 rxjs@7';
const JEST = 'jest@30 ts-jest@29 @types/jest@30 typescript@5.9 @types/node@22';

const nest = lazy(async () => {
  const project = await install('nest', `${await installing('npm')} 2> npm.log`);
  await project.run(`npm install ${NEST} ${JEST}`);
  const moved = await freePorts();
  for (const [name, text] of Object.entries(nestApplication)) project.write(name, moved(text));
  return project;
});

test(
  'npm has no install script to warn of, and CommonJS can read its manifest',
  async () => {
    const project = await nest();
    expect(await project.run('cat npm.log')).not.toMatch(needsCompiler ? /gaios@|esbuild/ : /script/);
    expect(await project.run(`node -p "require('gaios/package.json').name"`)).toBe('gaios\n');
  },
  LONG_MS,
);

test(
  'a CommonJS application on NestJS compiles with TypeScript 5, runs, and can be bundled with esbuild',
  async () => {
    const project = await nest();
    expect(await project.run('npx --no -- tsc && node dist/main.js')).toBe('99\n');
    project.write('serve.js', `require('gaios').readOptions({ args: ['--data-dir'] });`);
    await project.run('npm install -D esbuild');
    await project.run(command(TOOLS, 'npx esbuild'));
    expect(await project.run('node out/serve.mjs 2>&1 || true')).toContain("code: 'INVALID_OPTIONS'");
  },
  LONG_MS,
);

const jestWith = async (settings: string, variable = ''): Promise<string> => {
  const project = await nest();
  project.write('jest.config.js', `module.exports = { ${settings}, testRegex: 'spec.ts$' };`);
  project.write('.swcrc', '{ "jsc": { "parser": { "syntax": "typescript", "decorators": true } } }');
  return project.run(`${variable} node node_modules/jest/bin/jest.js -i --cacheDirectory cache 2>&1`);
};
const PASSED = /Tests: +1 passed, 1 total/;
const [major, minor] = process.versions.node.split('.').map(Number);

if (major > 24 || (major === 24 && minor >= 9))
  test(
    'Jest tests that application',
    async () => expect(await jestWith(`preset: 'ts-jest'`, settingOf('Jest'))).toMatch(PASSED),
    LONG_MS,
  );

test(
  'Jest also tests it with the setting for earlier versions of Node.js',
  async () =>
    expect(await jestWith(settingOf('Jest with').replace('@swc', `${root}node_modules/@swc`))).toMatch(
      PASSED,
    ),
  LONG_MS,
);
