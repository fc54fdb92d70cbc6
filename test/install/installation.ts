/**
 * Installs Gaios as the manual says. A test file that imports this gets a temporary folder, and an environment without a
 * compiler. Needs a build, and the npm registry.
 */

import { cpSync, existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from '@jest/globals';
import { manifestOf, needsCompiler } from '../../scripts/workspace.mjs';
import { engineCopies, exportedNames, threeNodes, typed } from './programs.ts';
import {
  codeBlocks,
  freePorts,
  offerCompiledSqlite,
  Project,
  root,
  typeCheck,
  withoutCompiler,
} from './project.ts';

export const LONG_MS = 900_000;
export const INSTALLING = 'docs/server.md';
export const TOOLS = 'docs/reference/installing.md';

export let scratch: string;
export let env: NodeJS.ProcessEnv;

/**
 * A user's environment on this Node.js. It leaves `prefer-offline` off, because npm would then never refresh its cached
 * lists of versions, and would fail on a lockfile that names a later version.
 */
export const envOf = (node: string): NodeJS.ProcessEnv => ({
  ...withoutCompiler(scratch, node),
  npm_config_audit: 'false',
});

beforeAll(() => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-install-')));
  env = { ...envOf(process.execPath), ...(needsCompiler && offerCompiledSqlite(scratch)) };
});
afterEach(() => Project.killAll());
afterAll(() => rmSync(scratch, { recursive: true, force: true }), LONG_MS);

export const lazy = <T>(make: () => Promise<T>): (() => Promise<T>) => {
  let made: Promise<T> | undefined;
  return () => (made ??= make());
};

/** The manual's programs that start a node themselves. */
export const embeddingPrograms = (): string[] =>
  codeBlocks('docs/typed/running.md', 'js').filter((block) => block.includes('Node.run('));

/** The line of a shell block that contains the words, with this run's folders in the place of the examples. */
export const command = (file: string, words: string): string => {
  const lines = codeBlocks(file, 'sh').flatMap((block) => block.replaceAll('\\\n', '').split('\n'));
  const line = lines.find((each) => each.includes(words));
  if (line === undefined) throw new Error(`${file} has no command with "${words}"`);
  return line.replace(/\/path\/to\/gaios|\/tmp\/gaios\b/, (example) =>
    join(scratch, example.startsWith('/tmp') ? 'archives' : 'clone'),
  );
};

/** A git repository with a copy of the working tree. */
export const clone = lazy(async () => {
  const project = new Project(join(scratch, 'clone'), env);
  const files = await new Project(root).run('git ls-files -z --cached --others --exclude-standard');
  for (const file of files.split('\0'))
    if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(project.folder, file));
  await project.run(`git init -q && git add -A
    git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm copy`);
  return project;
});

export const install = async (name: string, installing: string): Promise<Project> => {
  const project = new Project(join(scratch, name), env);
  await project.run('npm init -y');
  await project.run(installing);
  return project;
};

/**
 * Packs the build of this checkout, and resolves with the path of the archive. `npm pack` in a clone would first install and
 * build again, which the tests of a clone and of the git URL cover.
 */
export const pack = async (onNode = env): Promise<string> => {
  const project = new Project(join(scratch, 'packed'), onNode);
  const manifest = manifestOf(root);
  project.write('package.json', JSON.stringify(manifest));
  for (const name of ['README.md', 'LICENSE', ...manifest.files])
    if (name !== 'dist') cpSync(join(root, name), join(project.folder, name), { recursive: true });
  const name = await project.run(
    `node -e "import('${root}scripts/assemble.mjs').then((it) => it.assemble('${project.folder}/dist'))"
    npm pack --silent --ignore-scripts`,
  );
  return join(project.folder, name.trim());
};

export const archive = lazy(pack);

export const fromArchive = lazy(async () => install('from-archive', `npm install ${await archive()} zod`));

export const expectThreeNodes = async (project: Project, sqlite: string, mode = ''): Promise<void> => {
  const folder = project.within(`three-nodes${mode}`);
  folder.write('main.mjs', (await freePorts())(threeNodes(sqlite)));
  expect(await folder.run(`node main.mjs ${mode}`)).toBe('200 from a checkpoint\n');
};

export const namesIn = async (project: Project, sqlite: string, testkit: string): Promise<unknown> => {
  project.write('engine.mjs', engineCopies);
  expect(await project.run('node engine.mjs')).toBe('[] function\n');
  project.write('names.mjs', exportedNames(sqlite, testkit));
  return JSON.parse(await project.run('node names.mjs'));
};

export const expectWholePackage = async (project: Project): Promise<void> => {
  await expectThreeNodes(project, 'gaios/sqlite');
  expect(await project.run('npx --no -- gaios --help')).toContain('Usage: gaios');
  expect(await namesIn(project, 'gaios/sqlite', 'gaios/testkit')).toMatchObject({
    errors: [true, true, true],
  });
  expect(await project.run(`node -p "typeof require('gaios').Node"`)).toBe('function\n');
  expect(await project.run(`cat node_modules/gaios/${INSTALLING}`)).toContain('# Installing');
  project.write('typed.mts', typed);
  await project.run(typeCheck('typed.mts'));
};

export const failureOf = async (project: Project, line: string): Promise<string> => {
  const running = project.start(line);
  expect(await running.exitCode).toBe(1);
  return running.stderr;
};
