/** Lets Node.js resolve two kinds of imports as the build does: `.sql` files, and the aliases of each package's tsconfig.json. */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin, type ResolveFnOutput, type ResolveHook } from 'node:module';
import { dirname, resolve as resolvePath } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as Esbuild from 'esbuild';
import { readSqlFile } from './sql-files.ts';
import { tsconfigOf } from './tsconfig.ts';

/** The hook that resolves imports. It is synchronous if `next` is, so it suits both `register` and `registerHooks`. */
export const resolve: ResolveHook = (specifier, context, next) => {
  const { parentURL, conditions } = context;
  if (parentURL?.startsWith('file:') !== true || [...conditions].includes('require'))
    return next(specifier, context);
  const file = aliasedFile(specifier, fileURLToPath(parentURL));
  const resolved = next(file === undefined ? specifier : pathToFileURL(file).href, context);
  return 'then' in resolved ? resolved.then(sqlAsModule) : sqlAsModule(resolved);
};

const sqlAsModule = (resolved: ResolveFnOutput): ResolveFnOutput => {
  // The module that drizzle-kit writes imports its journal without the attribute that Node.js requires.
  if (resolved.url.endsWith('/meta/_journal.json'))
    return { ...resolved, importAttributes: { type: 'json' } };
  if (!/^file:[^?#]*\.sql($|[?#])/i.test(resolved.url) || !existsSync(new URL(resolved.url))) return resolved;
  const source = `export default ${JSON.stringify(readSqlFile(fileURLToPath(resolved.url)))}`;
  const url = `data:text/javascript;base64,${Buffer.from(source).toString('base64')}`;
  return { url, format: 'module', importAttributes: {}, shortCircuit: true };
};

const NO_ALIAS = /^([./]|\w+:|@?gaios(\/|$))/;
const EXTENSIONS = ['.js', '.mjs', '.cjs', '.jsx', '.ts', '.mts', '.cts', '.tsx', '.json', '.sql'];
/** The folder with all packages of Gaios. */
const PACKAGES = fileURLToPath(new URL('../../../', import.meta.url));
const aliases = new Map<string, string | undefined>();

/**
 * Resolves an alias in the importer's nearest tsconfig.json to its file. Returns undefined if `specifier` is no alias.
 * tsx cannot do this, since it would apply one tsconfig.json to all packages.
 */
export const aliasedFile = (specifier: string, importer: string): string | undefined => {
  if (NO_ALIAS.test(specifier) || isBuiltin(specifier)) return undefined;
  if (importer.includes('/node_modules/') || importer.startsWith(PACKAGES)) return undefined;
  const tsconfig = tsconfigOf(importer);
  if (tsconfig === undefined) return undefined;
  const key = `${tsconfig}\n${specifier}`;
  if (!aliases.has(key)) aliases.set(key, askEsbuild(specifier, tsconfig));
  return aliases.get(key);
};

const askEsbuild = (specifier: string, tsconfig: string): string | undefined => {
  const folder = dirname(tsconfig);
  try {
    if (!/"(paths|baseUrl|extends)"/.test(readFileSync(tsconfig, 'utf8'))) return undefined;
    const { metafile } = (createRequire(import.meta.url)('esbuild') as typeof Esbuild).buildSync({
      stdin: { contents: `import ${JSON.stringify(specifier)}`, resolveDir: folder },
      absWorkingDir: folder,
      bundle: true,
      platform: 'node',
      packages: 'external',
      loader: Object.fromEntries(EXTENSIONS.map((each) => [each, 'empty'])),
      metafile: true,
      write: false,
      logLevel: 'silent',
    });
    const found = metafile.inputs['<stdin>']?.imports.find(({ external }) => external !== true);
    return found && resolvePath(folder, found.path);
  } catch {
    // Node.js says what it cannot find.
    return undefined;
  }
};
