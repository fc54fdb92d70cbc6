/**
 * Joins the modules of one copied package into a few files, because Node.js spends more time on finding and linking a module
 * than on running it. Each module ends up in exactly one file. Nothing is minified, and source maps lead to the sources.
 *
 * Rolldown does this rather than esbuild, which renames classes, or else sets the name of every closure at run time.
 */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { rolldown } from 'rolldown';

const RELATIVE_IMPORT = /(?:\bfrom |\bimport |\bimport\()['"](\.[^'"\n]+)['"]/g;
/** Outside of comments. */
const USES_META = /^(?!\s*(?:\*|\/[*/])).*\bimport\.meta\b/m;
const ONLY_TYPES = /^export \{\};$/m;

/** The file that marks a package whose build is bundled already (bundle-in-place.mjs). */
export const BUNDLED = 'dist/.bundled';

/** `entries` are the files that other packages import. They keep their paths and exports. */
export const bundle = async (folder, entries) => {
  if (existsSync(join(folder, BUNDLED))) return;
  const dist = join(folder, 'dist');
  const texts = modulesOf(folder);
  const files = [...texts.keys()];
  const importsOf = (file) =>
    [...texts.get(file).matchAll(RELATIVE_IMPORT)].map(([, path]) => resolve(dirname(file), path));

  // A module that finds files by its own place stays as it is.
  const unmoved = files.filter((file) => USES_META.test(texts.get(file)));
  const joined = new Set(files.filter((file) => !unmoved.includes(file)));
  // What no module imports is the program of a process or a thread.
  const imported = new Set(files.flatMap(importsOf));
  const programs = files.filter((file) => !imported.has(file) && !ONLY_TYPES.test(texts.get(file)));
  const inputs = [...entries, ...programs, ...unmoved.flatMap(importsOf)].filter((file) => joined.has(file));

  const maps = new Map([...joined].map((file) => [file, readFileSync(`${file}.map`, 'utf8')]));
  for (const file of joined) for (const each of [file, `${file}.map`]) rmSync(each);
  const modules = {
    name: 'modules',
    resolveId: (name, importer) => {
      const id = name.startsWith('.') ? resolve(dirname(importer), name) : name;
      return { id, external: !joined.has(id) };
    },
    load: (id) => ({ code: texts.get(id), map: maps.get(id) }),
  };
  const build = await rolldown({
    input: Object.fromEntries(inputs.map((file) => [relative(dist, file).slice(0, -'.js'.length), file])),
    cwd: dist,
    platform: 'neutral',
    tsconfig: false,
    treeshake: false,
    preserveEntrySignatures: 'strict',
    makeAbsoluteExternalsRelative: true,
    plugins: [modules],
  });
  await build.write({
    dir: dist,
    keepNames: true,
    minify: false,
    minifyInternalExports: false,
    comments: false,
    sourcemap: true,
    sourcemapExcludeSources: true,
  });
  await build.close();
};

/** The text of each compiled module. The compiler leaves the output of a deleted source behind, which does not count. */
const modulesOf = (folder) =>
  new Map(
    readdirSync(join(folder, 'dist'), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.js') && existsSync(join(folder, 'src', name.replace(/js$/, 'ts'))))
      .toSorted()
      .map((name) => join(folder, 'dist', name))
      .map((file) => [file, readFileSync(file, 'utf8')]),
  );
