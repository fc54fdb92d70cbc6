/**
 * Copies esbuild and tsx into the package. As a dependency, esbuild brings an install script, on which pnpm fails by default,
 * and tsx depends on esbuild. That script is not needed: the binary comes in one of esbuild's packages for each platform,
 * which are the `optionalDependencies` of the root's manifest.
 */
import { cpSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { manifestOf, root } from './workspace.mjs';

/** The files that Gaios needs of each package, with its licence. The commands and the declarations stay out. */
const FILES = {
  esbuild: /^(LICENSE\.md|lib\/main\.js)$/,
  tsx: /^(LICENSE|dist\/(?!(cli|loader|repl|patch-repl)\.).*\.[cm]js)$/,
};

/** The name of esbuild where it is imported or resolved. These are the only changes to the copies. */
const ESBUILD = /(?<=\b(?:from|import|require|require\.resolve)\(?)"esbuild"/g;

export const VENDORED = Object.keys(FILES);

/** The root's manifest exports the copies under these names. A relative path would lead nowhere from a user's bundle. */
export const vendoredSpecifier = (specifier) =>
  VENDORED.includes(specifier.split('/')[0]) ? `gaios/internal/${specifier}` : undefined;

export const vendor = (destination) => {
  const esbuild = join(destination, 'vendor/esbuild/lib/main.js');
  for (const [name, wanted] of Object.entries(FILES)) {
    const [from, to] = [realpathSync(join(root, 'node_modules', name)), join(destination, 'vendor', name)];
    for (const file of readdirSync(from, { recursive: true, encoding: 'utf8' })) {
      if (!wanted.test(file)) continue;
      const copy = join(to, file);
      cpSync(join(from, file), copy);
      const path = JSON.stringify(`./${relative(dirname(copy), esbuild)}`);
      writeFileSync(copy, readFileSync(copy, 'utf8').replace(ESBUILD, path));
    }
    const { version, license, type = 'commonjs' } = manifestOf(from);
    writeFileSync(join(to, 'package.json'), `${JSON.stringify({ name, version, license, type })}\n`);
  }
};
