/**
 * Installs Gaios as the manual says, from a copy of the working tree, and runs the manual's code with it. Needs the npm
 * registry. The tests build on each other, since an installation takes long. There is no compiler on their PATH.
 */

import { cpSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from '@jest/globals';
import { needsCompiler, sqlite12 } from '../../scripts/workspace.mjs';
import { needs } from '../support/needs.ts';
import { oldAndNewNode } from '../support/other-node.ts';
import { freeDevPort, freePort } from '../support/ports.ts';
import { isFull } from '../support/share.ts';
import { followGuide } from './guide.ts';
import { Images, type Container } from './images.ts';
import { engineCopies, exportedNames, threeNodes, typed } from './programs.ts';
import { codeBlocks, freePorts, offerCompiledSqlite, Project, root, withoutCompiler } from './project.ts';

const LONG_MS = 900_000;
const GUIDE = 'docs/getting-started.md';
const INSTALLING = 'docs/installing.md';
const EMBEDDING = 'docs/embedding.md';
const DEPLOYING = 'docs/kubernetes.md';

let scratch: string;
let env: NodeJS.ProcessEnv;

/**
 * A user's environment on this Node.js. It leaves `prefer-offline` off, because npm would then never refresh its cached
 * lists of versions, and would fail on a lockfile that names a later version.
 */
const envOf = (node: string): NodeJS.ProcessEnv => ({
  ...withoutCompiler(scratch, node),
  npm_config_audit: 'false',
});

beforeAll(() => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-install-')));
  env = { ...envOf(process.execPath), ...(needsCompiler && offerCompiledSqlite(scratch)) };
});
afterEach(() => Project.killAll());
afterAll(() => rmSync(scratch, { recursive: true, force: true }), LONG_MS);

const lazy = <T>(make: () => Promise<T>): (() => Promise<T>) => {
  let made: Promise<T> | undefined;
  return () => (made ??= make());
};

/** The line of a shell block that contains the words, with this run's folders in the place of the examples. */
const command = (file: string, words: string): string => {
  const lines = codeBlocks(file, 'sh').flatMap((block) => block.replaceAll('\\\n', '').split('\n'));
  const line = lines.find((each) => each.includes(words));
  if (line === undefined) throw new Error(`${file} has no command with "${words}"`);
  return line.replace(/\/path\/to\/gaios|\/tmp\/gaios\b/, (example) =>
    join(scratch, example.startsWith('/tmp') ? 'archives' : 'clone'),
  );
};

/** The class of the README, and the programs that run it. */
const embedded = (): string[] => [codeBlocks('README.md', 'js')[0], ...codeBlocks(EMBEDDING, 'js')];

/** The images have Node.js 26, whose npm obeys `allowScripts`. */
const images = lazy(() =>
  Images.in(join(scratch, 'images'), needsCompiler ? oldAndNewNode()[1].path : process.execPath),
);
const FOR_IMAGES = ['buildah', 'root', ...(needsCompiler ? (['other-node'] as const) : [])] as const;

/** Builds an image with the command of the manual, and gives a container the manual's options, and a port for clients. */
const containerOf = async (building: string, context: Project): Promise<Container> => {
  const tag = await (await images()).build(command(DEPLOYING, building), context.folder);
  const line = command(DEPLOYING, 'docker run').replace(':7100', `:${await freePort()}`);
  const clients = `127.0.0.1:${await freePort()}`;
  return (await images()).container(tag, {
    ...Object.fromEntries([...line.matchAll(/-e (\w+)=(\S+)/g)].map((match) => match.slice(1))),
    GAIOS_CLIENTS_ADDRESS: clients,
    GAIOS_CLIENTS: clients,
  });
};

const outputOf = async (container: Container, line: string): Promise<string> => {
  const running = container.exec(['sh', '-ec', line]);
  if ((await running.exitCode) !== 0) throw new Error(`${line} failed:\n${running.stdout}${running.stderr}`);
  return running.stdout;
};

/** Expects that the image's own command serves as user 1000, stops at SIGTERM, and keeps its data in the volume. */
const expectServes = async (
  container: Container,
  write: string,
  read: string,
  value: string,
): Promise<void> => {
  expect(await outputOf(container, 'id -u; test ! -w /app')).toBe('1000\n');
  for (const line of [`${write} >/dev/null; ${read}`, read]) {
    const server = container.start();
    await server.prints(/node runs/);
    expect(await outputOf(container, line)).toBe(`${value}\n`);
    await container.stop();
    expect(await server.exitCode).toBe(0);
  }
};

const expectWallet = (container: Container): Promise<void> =>
  expectServes(
    container,
    `gaios call Wallet deposit '{"to": "ann", "cents": 7}'`,
    `gaios call Wallet balance '"ann"'`,
    '7',
  );

const clone = lazy(async () => {
  const project = new Project(join(scratch, 'clone'), env);
  const files = await new Project(root).run('git ls-files -z --cached --others --exclude-standard');
  for (const file of files.split('\0'))
    if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(project.folder, file));
  await project.run(`git init -q && git add -A
    git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm copy`);
  return project;
});

const installedClone = lazy(async () => {
  const project = await clone();
  await project.run('npm install');
  return project;
});

const install = async (name: string, installing: string): Promise<Project> => {
  const project = new Project(join(scratch, name), env);
  await project.run('npm init -y');
  await project.run(installing);
  return project;
};

/** The project that the one command of the README makes. */
const fromGit = lazy(async () => {
  await clone();
  // npx keeps what it installs, so it gets a cache of its own.
  const parent = new Project(scratch, { ...env, npm_config_cache: join(scratch, 'cache') });
  await parent.run(command('README.md', 'npx --yes git+').replace('wallet', `'My Wallet'`));
  return new Project(join(scratch, 'My Wallet'), env);
});

/** To install from git, npm builds and packs a fresh clone. Only the full run does that a second time. */
const archive = lazy(async () => {
  const project = await clone();
  if (isFull) return join(project.folder, (await project.run('npm pack --silent')).trim());
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const name = `gaios-${version}.tgz`;
  cpSync(join((await fromGit()).folder, name), join(scratch, name));
  return join(scratch, name);
});

const fromArchive = lazy(async () => install('from-archive', `npm install ${await archive()} zod`));

/** A folder of its own for the data of one test, in which `gaios` resolves to the project's. */
const folderIn = (project: Project, name: string): Project => project.within(name);

const expectThreeNodes = async (project: Project, sqlite: string, mode = ''): Promise<void> => {
  const folder = folderIn(project, `three-nodes${mode}`);
  folder.write('main.mjs', (await freePorts())(threeNodes(sqlite)));
  expect(await folder.run(`node main.mjs ${mode}`)).toBe('200 from a checkpoint\n');
};

const namesIn = async (project: Project, sqlite: string, testkit: string): Promise<unknown> => {
  project.write('engine.mjs', engineCopies);
  expect(await project.run('node engine.mjs')).toBe('[] function\n');
  project.write('names.mjs', exportedNames(sqlite, testkit));
  return JSON.parse(await project.run('node names.mjs'));
};

const expectWholePackage = async (project: Project): Promise<void> => {
  await expectThreeNodes(project, 'gaios/sqlite');
  expect(await project.run('npx --no -- gaios --help')).toContain('Usage: gaios');
  expect(await namesIn(project, 'gaios/sqlite', 'gaios/testkit')).toMatchObject({
    errors: [true, true, true],
  });
  expect(await project.run(`node -p "typeof require('gaios').Node"`)).toBe('function\n');
  expect(await project.run(`cat node_modules/gaios/${INSTALLING}`)).toContain('# Installing');
  project.write('typed.mts', typed);
  const types = `--types node --typeRoots ${root}node_modules/@types`;
  await project.run(
    `node ${root}node_modules/typescript/bin/tsc --ignoreConfig --noEmit --strict --module nodenext ${types} typed.mts`,
  );
};

needs('git')(
  'the git URL gives the whole package',
  async () => {
    expect(command(GUIDE, 'npx --yes git+')).toBe(
      command('README.md', 'npx --yes git+').replace(/ +#.*/, ''),
    );
    await expectWholePackage(await fromGit());
  },
  LONG_MS,
);

needs('git')(
  'the archive gives the whole package, and publint has no remark',
  async () => {
    const project = await fromArchive();
    await expectWholePackage(project);
    await expectThreeNodes(project, 'gaios/sqlite', 'large');
    expect(await project.run(`${root}node_modules/.bin/publint --strict ${await archive()}`)).toContain(
      'All good',
    );
  },
  LONG_MS,
);

needs('git', ...FOR_IMAGES)(
  'the image of deploy/Dockerfile serves the recipes',
  async () => {
    const container = await containerOf('docker build -f', await clone());
    await expectServes(container, 'gaios map set limit 7', 'gaios map get limit', '7');
    const withoutOptions = await (await images()).container(container.tag);
    expect(await withoutOptions.start().exitCode).toBe(2);
  },
  LONG_MS,
);

if (isFull)
  needs('git')(
    'an existing project can depend on the git URL',
    async () => {
      await clone();
      await expectWholePackage(await install('from-git', command(INSTALLING, 'npm install git+')));
    },
    LONG_MS,
  );

needs('git')(
  'npm install in a clone provides SQLite, and changes no file of the repository',
  async () => {
    const project = await installedClone();
    const use = `new (require('better-sqlite3'))().prepare('SELECT 6 * 7').pluck().get()`;
    expect(await project.run(`cd packages/storage-sqlite && node -p "${use}"`)).toBe('42\n');
    expect(await project.run('git status --porcelain')).toBe('');
  },
  LONG_MS,
);

needs('git')(
  'the separate packages work, and export the same names',
  async () => {
    const built = await installedClone();
    await built.run(`npm_config_yes=true ${command(INSTALLING, '-r pack')}`);
    const project = await install('from-archives', command(INSTALLING, '*.tgz'));
    await expectThreeNodes(project, '@gaios/sm-sqlite');
    expect(await project.run('npx --no -- gaios --help')).toContain('Usage: gaios');
    expect(await namesIn(project, '@gaios/sm-sqlite', '@gaios/testkit')).toEqual(
      await namesIn(await fromArchive(), 'gaios/sqlite', 'gaios/testkit'),
    );
  },
  LONG_MS,
);

needs('git')(
  'a program that embeds its node runs alone, and then three times',
  async () => {
    const folder = folderIn(await fromArchive(), 'readme');
    const blocks = embedded().map(await freePorts());
    expect(blocks).toHaveLength(3);
    const [seats, one, three] = blocks as [string, string, string];
    folder.write('seats.mjs', seats);
    folder.write('main.mjs', one);
    expect(await folder.run('node main.mjs && node main.mjs')).toBe('98 98\n96 96\n');

    folder.write('main.mjs', one.slice(0, one.indexOf('const nodes')) + three);
    const printed = await Promise.all(
      [1, 2, 3].map((id) => folder.start(`node main.mjs ${id}`).prints(/\n/)),
    );
    expect(printed.toSorted()).toEqual(['94\n', '96\n', '98\n']);
  },
  LONG_MS,
);

needs('git', ...FOR_IMAGES)(
  'the project of gaios init follows the guide to its second release, and its image serves',
  async () => {
    const project = await fromGit();
    // From a lockfile, npm would run node-gyp even for the SQLite that comes compiled.
    await project.run('npm ci');
    await followGuide(project);

    const container = await containerOf('docker build --build-arg', project);
    const [, module] = /module=(\S+)/.exec(command(DEPLOYING, '--set module='))!;
    await container.start(['serve', module, '--check']).prints(/are valid[^]*release: /);
    await expectWallet(container);
  },
  LONG_MS,
);

needs('git', 'other-node', ...FOR_IMAGES)(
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

needs('git', 'other-node')(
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

needs('git')(
  'the client of the README follows its machine',
  async () => {
    const folder = folderIn(await fromArchive(), 'live');
    const [seats, server, client] = codeBlocks('README.md', 'js').map(await freePorts());
    folder.write('seats.mjs', seats);
    folder.write('server.mjs', server);
    const dev = folder.start(`npx --no -- gaios dev server.mjs --port ${await freeDevPort()}`);
    const [address] = /ws:\/\/\S+/.exec(await dev.prints(/ws:\/\/\S+\n/))!;
    folder.write('client.mjs', client.replace(/127\.0\.0\.1:\d+/, address));
    const first = folder.start('node client.mjs');
    await first.prints(/\n/);
    folder.start('node client.mjs');
    expect(await first.prints(/\n.*\n/)).toBe('98\n96\n');
  },
  LONG_MS,
);

/** Bundles with the guide's command, and moves the bundle to a folder in which only SQLite is installed. */
const deployBundle = async (
  project: Project,
  name: string,
  change = (line: string) => line,
): Promise<Project> => {
  await project.run(change(command(INSTALLING, 'npx esbuild').replace('npx ', `${root}node_modules/.bin/`)));
  const deployed = new Project(join(scratch, name));
  await deployed.run(`mv ${project.folder}/out/* . && mkdir node_modules
    ln -s ${project.folder}/node_modules/better-sqlite3 node_modules`);
  return deployed;
};

const bundle = async (name: string, change?: (line: string) => string): Promise<Project> => {
  const project = await fromArchive();
  project.write('serve.js', (await freePorts())(threeNodes('gaios/sqlite')));
  return deployBundle(project, name, change);
};

needs('git')(
  'a bundle runs a built release without esbuild',
  async () => {
    const project = await fromArchive();
    const [seats, main] = embedded().map(await freePorts()) as [string, string];
    project.write('seats.mjs', seats);
    project.write('serve.js', main.replace(`URL('./seats.mjs'`, `URL('./seats.release'`));
    await project.run('npx --no -- gaios build seats.mjs --out out/seats.release');
    expect(await (await deployBundle(project, 'released')).run('node serve.mjs')).toBe('98 98\n');
  },
  LONG_MS,
);

const failureOf = async (project: Project, line: string): Promise<string> => {
  const running = project.start(line);
  expect(await running.exitCode).toBe(1);
  return running.stderr;
};

needs('git')(
  'a bundle loads a SQLite checkpoint, also minified and as CommonJS',
  async () => {
    expect(await (await bundle('bundle')).run('node serve.mjs')).toBe('200 from a checkpoint\n');
    const asCommonJs = (line: string): string =>
      line
        .replace('=esm', '=cjs')
        .replace('.mjs', '.cjs')
        .replace(/--banner.*/, '--minify');
    expect(await (await bundle('commonjs', asCommonJs)).run('node serve.cjs')).toBe(
      '200 from a checkpoint\n',
    );
  },
  LONG_MS,
);

needs('git')(
  'what a bundle lacks shows at the start',
  async () => {
    const large = await bundle('large');
    expect(await failureOf(large, 'node serve.mjs large')).toMatch(
      /largeValueMode needs a file that a bundle lacks/,
    );

    const inlined = await bundle('inlined', (line) => line.replace('--external:better-sqlite3', ''));
    expect(await failureOf(inlined, 'node serve.mjs')).toContain('bundle with --external:better-sqlite3');
    rmSync(join(inlined.folder, 'node_modules'), { recursive: true });
    expect(await failureOf(inlined, 'node serve.mjs')).toContain('bundle with --external:better-sqlite3');
  },
  LONG_MS,
);
