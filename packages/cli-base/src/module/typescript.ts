/** Lets the command import what the build can: TypeScript, the aliases of tsconfig.json, and `.sql` files. */

import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { plugged } from '../plugin.ts';

/**
 * Takes effect for the whole process, and only if one of `args` names a module. Newer versions of Node.js strip types
 * themselves, but refuse enums, and imports of `./a.js` that mean `a.ts`. With tsx, a module loads alike on all of them.
 */
export const enableTypeScript = async (args: readonly string[]): Promise<void> => {
  const module = args.find((arg) => /\.([cm]?ts|[jt]sx)$/.test(arg));
  if (module !== undefined) await registerTsx(resolve(module.replace(/^--[\w-]+=/, '')));
  // The stack traces of a built server name its sources. For TypeScript, tsx does the same.
  if (args.some((arg) => arg.endsWith('.mjs') && existsSync(`${arg}.map`)))
    process.setSourceMapsEnabled(true);
  // The hooks that are registered last are asked first.
  if (args.some((arg) => /\.[cm]?[jt]sx?$/.test(arg))) await plugged.plugin?.enableImports();
};

/** Returns the nearest tsconfig.json or jsconfig.json above a path. */
const tsconfigOf = (path: string): string | undefined => {
  const folder = dirname(path);
  if (folder === path) return undefined;
  const found = ['tsconfig.json', 'jsconfig.json'].map((name) => join(folder, name)).find(existsSync);
  return found ?? tsconfigOf(folder);
};

/** By itself, tsx takes the compiler's options from the working directory. */
const registerTsx = async (module: string): Promise<void> => {
  const [esm, cjs] = await Promise.all([import('tsx/esm/api'), import('tsx/cjs/api')]);
  const tsconfig = process.env['TSX_TSCONFIG_PATH'] === undefined ? tsconfigOf(module) : undefined;
  // Its hook for `require` has no option for that.
  if (tsconfig !== undefined) process.env['TSX_TSCONFIG_PATH'] = tsconfig;
  try {
    cjs.register();
  } catch {
    // An image may lack the file that this tsconfig.json extends. tsx tolerates that only if it has looked for it itself.
    delete process.env['TSX_TSCONFIG_PATH'];
    cjs.register();
  }
  esm.register();
  if (tsconfig !== undefined) delete process.env['TSX_TSCONFIG_PATH'];
};
