/** Bundles a module with all that it imports, except Gaios and the modules of Node.js. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as Esbuild from 'esbuild';
import { GaiosError, printable } from '@gaios/sm-base';
import type { ReleaseModules } from './api.ts';
import { addonsIn, importOf, isLibrary, mistakeOf, usesIn, type Mistake } from './mistakes.ts';
import { codeByFile, hasComputedImport, ownFilesIn } from './mistakes.ts';
import { MARKED, NO_ENVIRONMENT, OF_THE_SERVER, UNMARKED, WARNINGS } from './mistakes.ts';
import { withNotes } from './notes.ts';
import type { ReleaseParts } from './pack.ts';
import { locator, rememberRoot } from './positions.ts';
import { withSpaces } from './spacing.ts';
import { readSqlFile } from './sql-files.ts';
import { usedGlobals } from './used-globals.ts';

const MISTAKES_SHOWN_MAX = 10;

/** The entries that a release may import, also by the names of their separate packages. */
const ENTRIES: ReadonlyMap<string, keyof ReleaseModules> = new Map([
  ['gaios', 'gaios'],
  ['@gaios/machine', 'gaios'],
  ['@gaios/machine/caller', 'gaios'],
  ['gaios/sqlite', 'gaios/sqlite'],
  ['@gaios/sm-sqlite', 'gaios/sqlite'],
  ['gaios/recipes', 'gaios/recipes'],
  ['@gaios/recipes', 'gaios/recipes'],
  ['gaios/migrate', 'gaios/migrate'],
]);

const SYNTAX = {
  target: 'node20.19',
  supported: { 'dynamic-import': false },
  legalComments: 'none',
  sourcemap: 'external',
  sourcesContent: false,
  logLevel: 'silent',
} satisfies Esbuild.TransformOptions;

/** The line on which esbuild wraps a module. It names the function after the path, which depends on the package manager. */
const WRAPPER = /^(var \S+ = __(?:commonJS|esm)\w*\(\{\n {2})".*"(?=\([\w$, ]*\) \{$)/gm;

/** The name is computed, so that a user's bundler leaves esbuild out. A node that is given a built file does not need it. */
export const loadEsbuild = async (): Promise<typeof Esbuild> =>
  (await import(import.meta.resolve('esbuild'))) as typeof Esbuild;

/** `entry` is a real path. @throws GaiosError INVALID_RELEASE */
export const bundle = async (entry: string, onSource?: (path: string) => void): Promise<ReleaseParts> => {
  const esbuild = await loadEsbuild();
  const root = projectOf(dirname(entry));
  const source = readFileSync(entry, 'utf8');
  const exported = exportLines(source);
  const line = new Map(exported).get('machines');
  // Refuse a server's module at once. Building it would report many mistakes, but not the real one.
  if (line !== undefined && /\bmachines = new URL\(/.test(source))
    throw refusal([{ file: relative(root, entry), line, text: OF_THE_SERVER }], root);
  const { outputFiles, metafile, warnings } = await link(
    esbuild,
    entry,
    root,
    onSource === undefined ? [drizzle, imports, sqlFiles] : [drizzle, imports, telling(onSource), sqlFiles],
  );
  const [map, code] = outputFiles.map(({ text }) => text) as [string, string];
  const parts = codeByFile(code, metafile);
  const addons = addonsIn(parts, metafile, root);
  // An addon is found by a computed name, which is not worth a second message.
  if (addons.length > 0) throw refusal(addons, root);
  const mistakes = [
    ...warnings
      .filter(({ id, location }) => id in WARNINGS && hasComputedImport(parts.get(location?.file ?? '')))
      .map((each) => atImport(mistakeOf(each), metafile, root)),
    ...usesIn(
      code,
      locator(() => map),
    ),
  ];
  if (mistakes.length > 0) throw refusal(mistakes, root);

  // A second pass drops the comments and the layout, once the paths are gone.
  const pathless = withMap({ code: code.replace(WRAPPER, '$1"module"'), map });
  const [compact, x_globals] = await Promise.all([
    esbuild.transform(pathless, { ...SYNTAX, minifyWhitespace: true, define: UNMARKED }),
    usedGlobals(esbuild, code, parts),
  ]);
  const spaced = withSpaces(compact);
  const x_warnings = linesOf(ownFilesIn(parts, metafile, root), (file) => file);
  const notes = { file: relative(root, entry), x_exports: exported, x_warnings, x_globals };
  rememberRoot(spaced.code, root);
  return { code: spaced.code, map: withNotes(spaced.map, notes) };
};

const withMap = ({ code, map }: { readonly code: string; readonly map: string }): string =>
  `${code}//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;

const link = (esbuild: typeof Esbuild, entry: string, root: string, plugins: Esbuild.Plugin[]) =>
  esbuild
    .build({
      ...SYNTAX,
      entryPoints: [entry],
      absWorkingDir: root,
      outfile: 'release.js',
      write: false,
      metafile: true,
      bundle: true,
      platform: 'node',
      format: 'cjs',
      // Names can reach the state, and the hashes of migration steps cover the calls that this adds.
      keepNames: true,
      // The source is made of ES modules, which are strict.
      banner: { js: '"use strict";' },
      define: MARKED,
      loader: { '.node': 'empty' },
      logOverride: Object.fromEntries(Object.keys(WARNINGS).map((id) => [id, 'warning'])),
      plugins,
    })
    .catch((error: unknown) => {
      const { errors } = error as Partial<Esbuild.BuildFailure>;
      throw errors === undefined ? error : refusal(errors.map(mistakeOf), root);
    });

const imports: Esbuild.Plugin = {
  name: 'gaios',
  setup: (build) => {
    build.onResolve({ filter: /^@?gaios(\/|$)/ }, ({ path }) => {
      const entry = ENTRIES.get(path);
      if (entry !== undefined) return { path: entry, external: true, sideEffects: false };
      const text = `a release cannot import ${path}. It may import gaios, gaios/sqlite, gaios/drizzle, gaios/recipes and gaios/migrate; move this code into the module that starts the node`;
      return { errors: [{ text }] };
    });
    build.onResolve({ filter: /^(node:)?process$/ }, ({ importer }) =>
      isLibrary(importer) ? undefined : { errors: [{ text: NO_ENVIRONMENT }] },
    );
  },
};

/** The adapter is bundled from its source, which is the same however Gaios was installed. It gets its importer's Drizzle. */
export const drizzle: Esbuild.Plugin = {
  name: 'drizzle',
  setup: (build) => {
    // The adapter is a file and a folder with this name.
    const adapter = join(fileURLToPath(import.meta.url), '../../../sm-sqlite/src/drizzle');
    build.onResolve({ filter: /^(gaios|@gaios\/sm-sqlite)\/drizzle$/ }, async ({ resolveDir, kind }) => {
      const { errors } = await build.resolve('drizzle-orm', { resolveDir, kind });
      if (errors.length === 0) return { path: `${adapter}.ts`, pluginData: resolveDir };
      return { errors: [{ text: 'gaios/drizzle needs Drizzle. Run: npm install drizzle-orm@0.45' }] };
    });
    build.onResolve({ filter: /^\.\/.*\.ts$/ }, ({ path, importer, resolveDir }) =>
      importer.startsWith(adapter) ? { path: join(importer, '..', path), pluginData: resolveDir } : undefined,
    );
    build.onLoad({ filter: /drizzle.*\.ts$/ }, ({ path, pluginData }) =>
      path.startsWith(adapter)
        ? { contents: readFileSync(path), loader: 'ts', resolveDir: pluginData as string }
        : undefined,
    );
  },
};

export const sqlFiles: Esbuild.Plugin = {
  name: 'sql',
  setup: (build) =>
    build.onLoad({ filter: /\.sql$/i, namespace: 'file' }, ({ path, with: { type = 'text' } }) => {
      try {
        return type === 'text' ? { contents: readSqlFile(path), loader: 'text' } : undefined;
      } catch (error) {
        return { errors: [{ text: (error as Error).message }] };
      }
    }),
};

const telling = (onSource: (path: string) => void): Esbuild.Plugin => ({
  name: 'sources',
  setup: (build) =>
    build.onLoad({ filter: /./, namespace: 'file' }, ({ path }) => {
      onSource(path);
      return undefined;
    }),
});

/** Paths in stacks start at the nearest folder with a package.json. */
export const projectOf = (start: string): string => {
  for (let folder = start; folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, 'package.json'))) return folder;
  return start;
};

/** A mistake in a library is told where the user's code imports that library. */
const atImport = (mistake: Mistake, { inputs }: Esbuild.Metafile, root: string): Mistake => {
  if (mistake.file === undefined || !isLibrary(mistake.file)) return mistake;
  const { name, ...place } = importOf(mistake.file, inputs, root);
  const text = `${name} loads a module by a computed name (${mistake.file}:${mistake.line}), so it cannot be bundled. Use it in a performer, or choose another library`;
  return { ...place, text };
};

/** Each word in the head of an `export`, with its line, so that messages can name the line. */
const exportLines = (source: string): [string, number][] =>
  [...source.matchAll(/^export\s+(\{[^}]*|(?:\w+ )+?[\w$]+(?= *(?:extends|[=:(<{;])))/gm)].flatMap((head) =>
    [...head[0].matchAll(/[\w$]+/g)].map((word): [string, number] => [
      word[0],
      source.slice(0, head.index + word.index).split('\n').length,
    ]),
  );

export const refusal = (mistakes: readonly Mistake[], root: string): GaiosError =>
  new GaiosError('INVALID_RELEASE', linesOf(mistakes, (file) => shownPath(join(root, file))).join('\n'));

export const linesOf = (mistakes: readonly Mistake[], pathOf: (file: string) => string): string[] => {
  const lines = new Set(
    mistakes.map(({ file, line, text }) => {
      if (file === undefined) return printable(text);
      return printable(`${pathOf(file)}${line === undefined ? '' : `:${line}`}: ${text}`);
    }),
  );
  const shown = [...lines].slice(0, MISTAKES_SHOWN_MAX);
  if (lines.size > shown.length) shown.push(`and ${lines.size - shown.length} more`);
  return shown;
};

export const shownPath = (path: string): string => {
  const short = relative(process.cwd(), path);
  return short.startsWith('..') ? path : short;
};
