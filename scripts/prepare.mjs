/**
 * The `prepare` script. npm runs it for `npm install` in a clone, for `npm pack`, and in a temporary clone when a
 * project depends on this repository's git URL. It installs, builds, and assembles the package `gaios` in dist/.
 */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { assemble } from './assemble.mjs';
import { build, compileSqlite, install, root } from './workspace.mjs';

const { npm_command, npm_config_user_agent, npm_config_local_prefix, _PACOTE_NO_PREPARE_ } = process.env;
const isPacking = npm_command === 'pack' || npm_command === 'publish';
const isPnpm = npm_config_user_agent?.startsWith('pnpm/') ?? false;
/** npm prepares a git dependency twice: in an `npm install` that has the variable, and from the dependent project. */
const isGitDependency =
  _PACOTE_NO_PREPARE_ !== undefined || resolve(npm_config_local_prefix ?? root) !== resolve(root);

const prepare = async () => {
  // The standard output of `npm pack` is the name of the archive.
  const options = { stdout: process.stderr };
  const code =
    (await install({ ...options, compile: !isPacking && !isGitDependency })) || (await build(options));
  if (code === 0) assemble(join(root, 'dist'));
  return code;
};

// `pnpm install` runs this script too, and has installed the dependencies by then.
process.exitCode = await (isPnpm && !isPacking ? compileSqlite() : prepare());

// Without a lockfile of its own, a later `npm install` would start from pnpm's node_modules, on which it crashes.
writeFileSync(join(root, 'package-lock.json'), '{ "lockfileVersion": 3, "packages": {} }\n');
