/**
 * Joins the modules of one package into a few files, because Node.js spends more time on finding and linking a module
 * than on running it. Each module ends up in exactly one file. Nothing is minified, and source maps name the lines of the sources.
 *
 * Rolldown does this rather than esbuild, which renames classes, or else sets the name of every closure at run time.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { rolldown } from 'rolldown';

const RELATIVE_IMPORT = /(?:\bfrom |\bimport |\bimport\()['"](\.[^'"\n]+)['"]/g;
/** Outside of comments. `createRequire(import.meta.url)('library')` does not count, since it finds the library from any file. */
const USES_META = /^(?!\s*(?:\*|\/[*/])).*\bimport\.meta\b(?!\.url\)\('[@a-z])/m;
const ONLY_TYPES = /^export \{\};$/m;
/** A second file costs an installation more than the source map of so little code costs a start. */
const SMALL_LENGTH = 16_000;

/** The file that marks a package whose build is bundled already (bundle-in-place.mjs). */
export const BUNDLED = 'dist/.bundled';

/**
 * The code and source map of each compiled module of a package, by its path in `dist`. The compiler leaves the output of a
 * deleted source behind, which does not count.
 */
export const modulesOf = (folder) =>
  readdirSync(join(folder, 'dist'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.js') && existsSync(join(folder, 'src', name.replace(/js$/, 'ts'))))
    .toSorted()
    .map((name) => ({
      name,
      code: readFileSync(join(folder, 'dist', name), 'utf8'),
      map: readFileSync(join(folder, 'dist', `${name}.map`), 'utf8'),
    }));

/** Writes the modules to the folder `dist`. `entries` are the files that other packages import. They keep their paths and exports. */
export const bundle = async (modules, dist, entries) => {
  const byFile = new Map(modules.map((each) => [join(dist, each.name), each]));
  const files = [...byFile.keys()];
  const codeOf = (file) => byFile.get(file).code;
  const importsOf = (file) =>
    [...codeOf(file).matchAll(RELATIVE_IMPORT)].map(([, path]) => resolve(dirname(file), path));

  // A module that finds files by its own place stays as it is.
  const unmoved = files.filter((file) => USES_META.test(codeOf(file)));
  const joined = new Set(files.filter((file) => !unmoved.includes(file)));
  // What no module imports is the program of a process or a thread.
  const imported = new Set(files.flatMap(importsOf));
  const programs = files.filter((file) => !imported.has(file) && !ONLY_TYPES.test(codeOf(file)));
  const inputs = [...entries, ...programs, ...unmoved.flatMap(importsOf)].filter((file) => joined.has(file));

  mkdirSync(dist, { recursive: true });
  for (const file of unmoved) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, codeOf(file));
    writeFileSync(`${file}.map`, byFile.get(file).map);
    if (codeOf(file).length < SMALL_LENGTH) inlineMap(file);
  }
  const plugin = {
    name: 'modules',
    resolveId: (name, importer) => {
      const id = name.startsWith('.') ? resolve(dirname(importer), name) : name;
      return { id, external: !joined.has(id) };
    },
    load: (id) => ({ code: codeOf(id), map: byFile.get(id).map }),
  };
  const build = await rolldown({
    input: Object.fromEntries(inputs.map((file) => [relative(dist, file).slice(0, -'.js'.length), file])),
    cwd: dist,
    platform: 'neutral',
    tsconfig: false,
    checks: { bundlerTimings: false },
    treeshake: false,
    preserveEntrySignatures: 'strict',
    makeAbsoluteExternalsRelative: true,
    plugins: [plugin],
  });
  const { output } = await build.write({
    dir: dist,
    keepNames: true,
    minify: false,
    minifyInternalExports: false,
    comments: false,
    sourcemap: true,
    sourcemapExcludeSources: true,
  });
  await build.close();
  for (const { type, fileName, code } of output)
    if (type === 'chunk' && code.length < SMALL_LENGTH) inlineMap(join(dist, fileName));
};

/** Moves the source map of a file into that file, if it has one. */
const inlineMap = (file) => {
  const map = `${file}.map`;
  if (!existsSync(map)) return;
  const url = `data:application/json;base64,${readFileSync(map, 'base64')}`;
  writeFileSync(file, readFileSync(file, 'utf8').replace(/(?<=^\/\/# sourceMappingURL=).*/m, url));
  rmSync(map);
};
