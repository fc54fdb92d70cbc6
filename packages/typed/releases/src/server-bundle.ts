/**
 * Joins the module of a server and the ES modules that it imports into one file, because Node.js spends most of a start on
 * finding and linking modules. The file belongs to its project: it imports Gaios and all CommonJS modules from there, since
 * those may have addons or look for their own files.
 */

import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as Esbuild from 'esbuild';
import { drizzle, linesOf, loadEsbuild, projectOf, refusal, sqlFiles } from './bundle.ts';
import { isLibrary, type Mistake } from './mistakes.ts';

/** The first line of each bundle. */
export const SERVER_BANNER = '// Written by `gaios build`. Do not edit it.';

export interface ServerBundle {
  readonly code: string;
  readonly map: string;
  /** The path that the source exports as `machines`. Undefined for a server without a release. */
  readonly machines: string | undefined;
  readonly warnings: readonly string[];
}

export interface ServerPaths {
  /** Where the bundle will be, in a folder that is given by its real path. */
  readonly out: string;
  /** The built release, which the bundle exports as `machines`. */
  readonly release: string;
}

/** The export is found in the text, because running the module may need a database or secrets, which a build lacks. */
const MACHINES =
  /^(export const machines(?:: URL)? =\s+new URL\(\s*)(['"])(.+?)\2(?=,\s*import\.meta\.url,?\s*\))/gm;

/** A module without a release needs one of these exports. The module of the machines has none of them. */
const OF_A_SERVER = ['expose', 'start', 'stateMachines'];

const SERVE_SOURCES = 'or serve the sources';
const NO_MACHINES = `to build a server, name the module of the server, not that of the machines. It needs exactly one line such as \`export const machines = new URL('./machines.ts', import.meta.url)\`. A server without a release must export \`expose\`, \`start\` or \`stateMachines\`, and no \`machines\`. Write it so, ${SERVE_SOURCES}`;
const NOT_A_MODULE = `only ES modules can be built into a server. Add "type": "module" to package.json, ${SERVE_SOURCES}`;
const HAS_THREADS = 'a server that exports `threads` cannot be built, so serve the sources';
const COMPUTED = `this imports a module by a computed name, so the built server may not find it. Import each module by a fixed name, ${SERVE_SOURCES}`;

/** None of the code runs. @throws GaiosError INVALID_RELEASE */
export const bundleServer = async (module: string, { out, release }: ServerPaths): Promise<ServerBundle> => {
  const entry = realpathSync(module);
  const root = projectOf(dirname(entry));
  const refuse = (text: string): never => {
    throw refusal([{ file: relative(root, entry), text }], root);
  };
  if (!isEsModule(entry)) refuse(NOT_A_MODULE);
  const source = readFileSync(entry, 'utf8').replace(/^\uFEFF/, '');
  const [named, other] = source.matchAll(MACHINES);
  if (other !== undefined) refuse(NO_MACHINES);
  const built = JSON.stringify(relativeUrl(entry, release));
  const edited = source.replace(MACHINES, (_all, head: string) => head + built);
  const textOf = (path: string): string => (path === entry ? edited : readFileSync(path, 'utf8'));

  const esbuild = await loadEsbuild();
  const { outputFiles, metafile, warnings } = await esbuild
    .build({
      ...AS_NODE_DOES,
      entryPoints: [entry],
      absWorkingDir: root,
      outfile: out,
      write: false,
      metafile: true,
      banner: { js: `${SERVER_BANNER}\n${META_OF}` },
      define: { 'import.meta': 'gaios$meta' },
      plugins: [drizzle, externals(out), ownMeta(out, textOf), sqlFiles],
    })
    .catch((error: unknown) => {
      const { errors } = error as Partial<Esbuild.BuildFailure>;
      if (errors === undefined) throw error;
      throw refusal(
        errors.map(({ location, text }) => ({ file: location?.file, line: location?.line, text })),
        root,
      );
    });
  const exported = Object.values(metafile.outputs).flatMap(({ exports }) => exports);
  if (exported.includes('threads')) refuse(HAS_THREADS);
  const needsRelease = exported.includes('machines') || !OF_A_SERVER.some((name) => exported.includes(name));
  if (named === undefined && needsRelease) refuse(NO_MACHINES);
  const [map, code] = outputFiles.map(({ text }) => text) as [string, string];
  const computed = warnings
    .filter(({ id }) => id === 'unsupported-dynamic-import')
    .map(({ location }) => ({ file: location?.file, line: location?.line, text: COMPUTED }));
  const machines = named && fileURLToPath(new URL(named[3] ?? '', pathToFileURL(entry)));
  return { code, map, machines, warnings: linesOf([...computed, ...patternsIn(metafile)], (file) => file) };
};

/**
 * esbuild takes a computed name that begins with a relative path for a pattern, and bundles the files that match it. Each is
 * then found only by its exact name, so `./a.js` does not find `a.ts`. Libraries use exact names.
 */
const patternsIn = ({ inputs }: Esbuild.Metafile): Mistake[] =>
  Object.entries(inputs)
    .filter(([file, { imports }]) => !isLibrary(file) && imports.some(({ path }) => path.includes('*')))
    .map(([file]) => ({ file, text: COMPUTED }));

/** By default, esbuild prefers other files of a package than Node.js, renames classes, and trusts `sideEffects`. */
const AS_NODE_DOES = {
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node20.19',
  conditions: ['node-addons', 'module-sync'],
  mainFields: ['main'],
  keepNames: true,
  ignoreAnnotations: true,
  sourcemap: 'linked',
  sourcesContent: false,
  logLevel: 'silent',
  logOverride: { 'unsupported-dynamic-import': 'warning' },
} satisfies Esbuild.BuildOptions;

/** @throws GaiosError INVALID_RELEASE */
const isEsModule = (path: string): boolean => {
  if (/\.[cm][jt]s$/.test(path)) return /\.m[jt]s$/.test(path);
  const manifest = join(projectOf(dirname(path)), 'package.json');
  if (!/\.[jt]sx?$/.test(path) || !existsSync(manifest)) return false;
  // Node.js allows a byte order mark, which `trim` removes.
  const text = readFileSync(manifest, 'utf8').trim();
  try {
    return (JSON.parse(text) as { type?: unknown } | null)?.type === 'module';
  } catch (error) {
    const why = `it is not valid JSON (${(error as Error).message})`;
    throw refusal([{ file: 'package.json', text: why }], dirname(manifest));
  }
};

/** The URL of the file `to`, as the module `from` would write it. */
const relativeUrl = (from: string, to: string): string =>
  `./${relative(dirname(from), to).replaceAll(/[%#?\\]/g, encodeURIComponent)}`;

/** Marks the resolutions that the plugin itself has asked for. */
const ASKED = Symbol('asked');

/** Decides what stays outside. A module is named by its path, since the bundle may not see the dependency of a library. */
const externals = (out: string): Esbuild.Plugin => ({
  name: 'externals',
  setup: (build) =>
    build.onResolve({ filter: /./ }, async ({ path, pluginData, importer, resolveDir, kind }) => {
      if (pluginData === ASKED || kind === 'entry-point' || path.startsWith(META)) return undefined;
      if (isBuiltin(path) || /^@?gaios(\/|$)/.test(path)) return { path, external: true };
      const found = await build.resolve(path, { importer, resolveDir, kind, pluginData: ASKED });
      // A missing module matters only if its `import()` runs.
      if (found.errors.length > 0) return kind === 'dynamic-import' ? { path, external: true } : undefined;
      if (found.external || found.namespace !== 'file') return undefined;
      if (isEsModule(found.path) || /\.(json|sql)$/i.test(found.path)) return undefined;
      if (/\.(c?ts|[jt]sx)$/.test(found.path)) return { errors: [{ text: `${path}: ${NOT_A_MODULE}` }] };
      return { path: relativeUrl(out, found.path), external: true };
    }),
});

/** The prefix of the modules that export the `import.meta` of a source. */
const META = 'gaios-meta:';

/** Makes the `import.meta` of a source. It is in the banner, which `define` does not change. */
const META_OF = `import * as gaios$path from 'node:path';
import * as gaios$url from 'node:url';
const gaios$metaOf = (path) => {
  const url = new URL(path, import.meta.url).href;
  const filename = gaios$url.fileURLToPath(url);
  const resolve = (name) => (/^\\.\\.?\\//.test(name) ? new URL(name, url).href : import.meta.resolve(name));
  return { url, filename, dirname: gaios$path.dirname(filename), resolve };
};`;

/** Gives each module the `import.meta` of its source, so that it finds the files beside that source. */
const ownMeta = (out: string, textOf: (path: string) => string): Esbuild.Plugin => ({
  name: 'meta',
  setup: (build) => {
    build.onLoad({ filter: /\.m?[jt]sx?$/, namespace: 'file' }, ({ path }) => {
      const text = textOf(path);
      if (!/\bimport\s*\.\s*meta\b/.test(text)) return undefined;
      // An import may come last, where it moves no line.
      const name = JSON.stringify(META + relativeUrl(out, path));
      return { contents: `${text}\nimport gaios$meta from ${name};`, loader: 'default' };
    });
    build.onResolve({ filter: new RegExp(`^${META}`) }, ({ path }) => ({ path, namespace: 'meta' }));
    build.onLoad({ filter: /./, namespace: 'meta' }, ({ path }) => ({
      contents: `export default gaios$metaOf(${JSON.stringify(path.slice(META.length))});`,
    }));
  },
});
