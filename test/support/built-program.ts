/**
 * Compiles a test's own program, so that its process runs on the build. Loading the sources of Gaios through tsx would take
 * three times as long at each start. Needs a build.
 */

import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';

const FOLDER = fileURLToPath(new URL('../../node_modules/.cache/test-programs', import.meta.url));
const SOURCE_ENTRY = /\/src\/index\.ts$/;
/** The harness has no build, so it is compiled with the program. */
const OF_TESTS = /^\.|^@gaios\/test-harness\//;
/** Marks the plugin's own questions to esbuild. */
const OWN = Symbol('own');

/** Packages stay outside the program. They are named by their URLs, since the program is written to another folder. */
const builtPackages: Plugin = {
  name: 'built-packages',
  setup: (esbuild) =>
    esbuild.onResolve({ filter: /./ }, async ({ path, kind, resolveDir, pluginData }) => {
      const isPackage = !OF_TESTS.test(path) || SOURCE_ENTRY.test(path);
      if (!isPackage || kind === 'entry-point' || pluginData === OWN) return undefined;
      const built = path.replace(SOURCE_ENTRY, '/dist/index.js');
      const found = await esbuild.resolve(built, { kind, resolveDir, pluginData: OWN });
      if (found.external || found.errors.length > 0) return found;
      return { path: pathToFileURL(found.path).href, external: true };
    }),
};

/** Returns the path of one file with the program and its relative imports. In it, `import.meta.url` is `source`. */
export const builtProgram = async (source: URL): Promise<string> => {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(source)],
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    conditions: [],
    tsconfigRaw: {},
    define: { 'import.meta.url': JSON.stringify(source.href) },
    plugins: [builtPackages],
  });
  const text = outputFiles.map((file) => file.text).join('');
  const path = join(FOLDER, `${createHash('sha256').update(text).digest('hex').slice(0, 16)}.mjs`);
  // Another test file may be starting the same program.
  const temporary = `${path}.${randomUUID()}`;
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(temporary, text);
  renameSync(temporary, path);
  return path;
};
