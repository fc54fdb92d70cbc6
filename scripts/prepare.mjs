/**
 * Installs, builds, and assembles the package `gaios` in dist/. As `prepack`, it runs for `npm pack`. As `preprepare`, it
 * runs for `npm install` in a clone, also in the temporary clone of a project that depends on this repository's git URL.
 * It is not the script `prepare`, because npm would warn of that one to everybody who installs the archive.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, compileSqlite, install, needsCompiler, root } from './workspace.mjs';

const { npm_command, npm_config_user_agent, _PACOTE_NO_PREPARE_ } = process.env;
const isPacking = npm_command === 'pack' || npm_command === 'publish';
const isPnpm = npm_config_user_agent?.startsWith('pnpm/') ?? false;
/** npm sets the variable for the `npm install` in its temporary clone. */
const isGitDependency = _PACOTE_NO_PREPARE_ !== undefined;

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
  if (needsCompiler)
    announce('npm now compiles SQLite, which takes about a minute. Node.js 22 and later skip that');
  return 0;
};

// `pnpm install` runs this script too, and has installed the dependencies by then.
process.exitCode = await (isPnpm && !isPacking ? compileSqlite() : prepare());

// Without a lockfile of its own, a later `npm install` would start from pnpm's node_modules, on which it crashes.
writeFileSync(join(root, 'package-lock.json'), '{ "lockfileVersion": 3, "packages": {} }\n');
