/** `gaios init --install`: installs the dependencies of a new project. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { printable } from '@gaios/sm-base';
import { CliError } from '../failure.ts';

const ADDON = 'build/Release/better_sqlite3.node';

/** Later versions of Node.js get better-sqlite3 13, which comes compiled. */
export const needsCompiler = (): boolean => Number.parseInt(process.versions.node) < 22;

interface Installation {
  readonly folder: string;
  /** Whether the project depends on a copy of the running Gaios, which needs no script to build it. */
  readonly hasCopy: boolean;
  readonly say: (text: string) => void;
}

/** On Node.js 20, the installation of this command has compiled SQLite already, so the project gets that addon. */
export const installProject = async ({ folder, hasCopy, say }: Installation): Promise<void> => {
  say('Installing the dependencies with npm, which may print nothing until it has finished.\n');
  if (!hasCopy)
    say(
      'From a git URL, npm builds Gaios first. That takes about a minute, or several on a busy computer.\n',
    );
  await npm(folder, ['install', '--include=dev', ...(hasCopy ? ['--ignore-scripts'] : [])]);
  if (!hasCopy || !needsCompiler() || copyAddon(join(folder, 'node_modules/better-sqlite3'))) return;
  say('Compiling SQLite for Node.js 20, which takes about a minute\n');
  await npm(folder, ['rebuild', 'better-sqlite3']);
};

/** Returns false unless this installation has a working addon of the same version. */
const copyAddon = (target: string): boolean => {
  const require = createRequire(import.meta.url);
  const own = dirname(require.resolve('better-sqlite3/package.json'));
  if (!existsSync(target) || versionIn(own) !== versionIn(target)) return false;
  try {
    require(join(own, ADDON));
  } catch {
    return false;
  }
  cpSync(join(own, ADDON), join(target, ADDON));
  return true;
};

const versionIn = (folder: string): string =>
  (JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { version: string }).version;

/** npm prints to the standard error, since the standard output may be JSON. */
const npm = async (folder: string, args: readonly string[]): Promise<void> => {
  const child = spawn('npm', args, { cwd: folder, stdio: ['ignore', 2, 2] });
  const failure = await once(child, 'exit').then(
    ([code, signal]) => (code === 0 ? undefined : `npm ended with ${String(code ?? signal)}`),
    (error: Error) => `npm could not be started (${error.message})`,
  );
  if (failure === undefined) return;
  const retry = args[0] === 'install' ? 'install' : args.join(' ');
  throw new CliError(printable(`the project is written, but ${failure}: run \`npm ${retry}\` in ${folder}`));
};
