/**
 * The `prepare` script. npm runs it for `npm install` in a clone, for `npm pack`, and in a temporary clone when a
 * project depends on this repository's git URL. It installs, builds, and assembles the package `gaios` in dist/.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build, compileSqlite, install, needsCompiler, root } from './workspace.mjs';

const { npm_command, npm_config_user_agent, npm_config_local_prefix, _PACOTE_NO_PREPARE_ } = process.env;
const isPacking = npm_command === 'pack' || npm_command === 'publish';
const isPnpm = npm_config_user_agent?.startsWith('pnpm/') ?? false;
/** npm prepares a git dependency twice: in an `npm install` that has the variable, and from the dependent project. */
const isGitDependency =
  _PACOTE_NO_PREPARE_ !== undefined || resolve(npm_config_local_prefix ?? root) !== resolve(root);
/** Marks npm's temporary clone, so that the second run has nothing to do. */
const PREPARED = join(root, 'node_modules', '.gaios-prepared');

/** npm hides the output of a dependency's scripts, so this writes to the terminal itself. */
const announce = (text) => {
  try {
    if (isGitDependency && process.env.npm_config_loglevel !== 'silent')
      writeFileSync('/dev/tty', `\rgaios: ${text}\n`, { flag: 'r+' });
  } catch {
    // There is no terminal.
  }
};

const prepare = async () => {
  const isFirst = _PACOTE_NO_PREPARE_ !== undefined;
  if (!isFirst && existsSync(PREPARED)) return 0;
  // The standard output of `npm pack` is the name of the archive.
  const options = { stdout: process.stderr };
  announce('fetching the tools that build the package');
  const installed = await install({ ...options, compile: !isPacking && !isGitDependency });
  if (installed !== 0) return installed;
  announce('building the package');
  const built = await build({ ...options, check: false });
  if (built !== 0) return built;
  // It imports what has only just been installed.
  const { assemble } = await import('./assemble.mjs');
  await assemble(join(root, 'dist'));
  if (isFirst) writeFileSync(PREPARED, '');
  if (needsCompiler)
    announce('npm now compiles SQLite, which takes about a minute. Node.js 22 and later skip that');
  return 0;
};

// `pnpm install` runs this script too, and has installed the dependencies by then.
process.exitCode = await (isPnpm && !isPacking ? compileSqlite() : prepare());

// Without a lockfile of its own, a later `npm install` would start from pnpm's node_modules, on which it crashes.
writeFileSync(join(root, 'package-lock.json'), '{ "lockfileVersion": 3, "packages": {} }\n');
