/**
 * Installs and builds the workspace for `npm start` and `npm test`, on a machine that has Node and npm but not pnpm.
 * Both steps do nothing if they are up to date, and then need no network.
 */
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export const PNPM = 'pnpm@12.21.0';
/** `npm pack --dry-run` passes its flag on in the environment, and npx would then not fetch pnpm. */
const NOT_DRY = { npm_config_dry_run: 'false' };
export const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];
/** Signals repeated within this time count as one, because a terminal and npm both pass on Ctrl-C. */
const SAME_SIGNAL_MS = 1000;

export const root = fileURLToPath(new URL('..', import.meta.url));
const STAMP = join(root, 'node_modules', '.gaios-installed');

export const manifestOf = (folder) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

/** The entries that users get. The workspace may have more, for its own use. */
export const publishedExports = (manifest) => manifest.publishConfig?.exports ?? manifest.exports ?? {};

const foldersIn = (parent) =>
  existsSync(join(root, parent)) ? readdirSync(join(root, parent)).map((name) => join(parent, name)) : [];

/** The folders of the packages that users install. */
export const publishedFolders = () =>
  ['proto', ...foldersIn('packages'), ...foldersIn('packages/typed')]
    .map((folder) => join(root, folder))
    .filter((folder) => existsSync(join(folder, 'package.json')) && !manifestOf(folder).private);

/** The declaration file of each published entry, by the name under which the workspace imports it. */
export const declarationFiles = () =>
  new Map(
    publishedFolders().flatMap((folder) => {
      const manifest = manifestOf(folder);
      return Object.entries(publishedExports(manifest))
        .filter(([, { types }]) => types !== undefined)
        .map(([subpath, { types }]) => [manifest.name + subpath.slice(1), join(folder, types)]);
    }),
  );

/** Paths of the workspace's tools, which are run with node directly. */
export const tool = {
  jest: 'node_modules/jest/bin/jest.js',
  oxlint: 'node_modules/oxlint/bin/oxlint',
  prettier: 'node_modules/prettier/bin/prettier.cjs',
  tsc: 'node_modules/typescript/bin/tsc',
};

/**
 * Runs a command in the root folder and resolves with its exit code. Signals are forwarded. The child has its own
 * process group, so that it receives each signal only once, and may take its time to end.
 */
export const run = (command, args, env = {}, stdout = process.stdout) =>
  new Promise((settle) => {
    const child = spawn(command, args, {
      cwd: root,
      env: { ...process.env, ...env },
      stdio: ['ignore', stdout, 'inherit'],
      detached: true,
    });
    const stopForwarding = forwardSignals(child);
    child.on('error', (error) => {
      stopForwarding();
      console.error(`${command}: ${error.message}`);
      settle(127);
    });
    child.on('exit', (code, signal) => {
      stopForwarding();
      settle(code ?? 128 + constants.signals[signal]);
    });
  });

/** Whether an exit code means that somebody interrupted the process, and not that something failed. */
export const wasInterrupted = (code) => SIGNALS.some((signal) => code === 128 + constants.signals[signal]);

export const runNode = (args, env) => run(process.execPath, args, env);

const forwardSignals = (child) => {
  const listeners = SIGNALS.map((signal) => {
    let last = -Infinity;
    const listener = () => {
      const now = performance.now();
      if (now - last >= SAME_SIGNAL_MS) child.kill(signal);
      last = now;
    };
    process.on(signal, listener);
    return [signal, listener];
  });
  return () => {
    for (const [signal, listener] of listeners) process.off(signal, listener);
  };
};

/**
 * Installs the dependencies from the lockfile, unless they are installed already. Resolves with an exit code. A build
 * does not need SQLite compiled; what `compile: false` leaves out, a later call makes up for.
 */
export const install = async ({ compile = true, stdout = process.stdout } = {}) => {
  const wanted = fingerprint();
  if (!existsSync(STAMP) || readFileSync(STAMP, 'utf8') !== wanted) {
    stdout.write(`Installing dependencies with ${PNPM}\n`);
    rmSync(STAMP, { force: true });
    const args = ['--yes', PNPM, 'install', '--frozen-lockfile', '--ignore-scripts'];
    const code = await run('npx', args, NOT_DRY, stdout);
    if (code !== 0) return code;
    writeFileSync(STAMP, wanted);
  }
  return compile ? compileSqlite(stdout) : 0;
};

/** Identifies an installation, which serves every version of Node. */
const fingerprint = () => {
  const hash = createHash('sha256');
  for (const file of ['pnpm-lock.yaml', 'pnpm-workspace.yaml']) hash.update(readFileSync(join(root, file)));
  return `${hash.digest('hex')} ${process.platform} ${process.arch}\n`;
};

/** Node.js 22.14 and later use better-sqlite3 13, which comes compiled. */
export const needsCompiler = Number(process.versions.napi) < 10;

/** The folder of the better-sqlite3 that Node 20 uses. */
export const sqlite12 = () =>
  realpathSync(join(root, 'scripts/better-sqlite3/node_modules/better-sqlite3-12'));

/** Compiles SQLite if this Node needs that, and has no addon that it can load. Resolves with an exit code. */
export const compileSqlite = async (stdout = process.stdout) => {
  if (!needsCompiler) return 0;
  const probe = ['-e', 'new (require(process.argv[1]))()', sqlite12()];
  if (spawnSync(process.execPath, probe).status === 0) return 0;
  stdout.write('Compiling SQLite for Node.js 20, which takes about a minute\n');
  const code = await run('npm', ['run', '--prefix', sqlite12(), 'install'], nodeHeaders(), stdout);
  if (code !== 0 && !wasInterrupted(code))
    console.error('SQLite did not compile. Install python3, make and g++, or use Node.js 22.14 or later.');
  return code;
};

/** If this Node comes with its headers, compiling the addon needs no download of them. */
const nodeHeaders = () => {
  const prefix = resolve(dirname(process.execPath), '..');
  const there = existsSync(join(prefix, 'include', 'node', 'node.h'));
  return there ? { npm_config_nodedir: prefix } : {};
};

/** With `check: false`, the compiler writes the same files sooner, and leaves the check of types to the next build. */
export const build = ({ check = true, stdout } = {}) =>
  run(process.execPath, [tool.tsc, '-b', ...(check ? [] : ['--noCheck'])], {}, stdout);
