/**
 * Joins the declarations that the compiler has written, one file for each module, into a few files. All entries go through
 * one run, so each class is declared once: a second declaration of a class with private members would be another type.
 */
import { readFileSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { createFakeJsPlugin } from 'rolldown-plugin-dts';
import { declarationFiles, root } from './workspace.mjs';

/**
 * `entries` are pairs of a file to write, without `.d.ts`, and the name by which the workspace imports that entry.
 * What several entries share goes to the folder `types`.
 */
export const joinDeclarations = async (entries, destination) => {
  const files = declarationFiles();
  const declarations = {
    name: 'declarations',
    resolveId: (name, importer) => {
      if (isAbsolute(name)) return name;
      if (name.startsWith('.')) return resolve(dirname(importer), name.replace(/\.[jt]s$/, '.d.ts'));
      return files.get(name) ?? { id: name, external: true, moduleSideEffects: false };
    },
  };
  const build = await rolldown({
    input: Object.fromEntries(entries.map(([file, entry]) => [`${file}.d`, files.get(entry)])),
    cwd: root,
    tsconfig: false,
    checks: { bundlerTimings: false },
    plugins: [
      declarations,
      createFakeJsPlugin({ sourcemap: false, cjsDefault: false, sideEffects: false }),
      typeOnlyExports,
      commentsOnOwnLines,
    ],
  });
  await build.write({
    dir: destination,
    entryFileNames: '[name].ts',
    chunkFileNames: 'types/[name]-[hash].d.ts',
    minifyInternalExports: false,
  });
  await build.close();
};

/**
 * Keeps `type` on each export of an entry that has it in the source. The plugin loses it if another entry imports that one.
 * A class that is exported only as a type would then seem to be there at run time.
 */
const typeOnlyExports = {
  name: 'type-only-exports',
  renderChunk: (code, { isEntry, facadeModuleId }) => {
    if (!isEntry) return null;
    const types = [...readFileSync(facadeModuleId, 'utf8').matchAll(/^export (type )?\{([^}]*)\}/gm)]
      .flatMap(([, keyword = '', list]) => list.split(',').map((each) => keyword + each.trim()))
      .filter((each) => each.startsWith('type '))
      .map(exportedName);
    const marked = (each) => (types.includes(exportedName(each)) ? each.replace(/^(type )?/, 'type ') : each);
    return code.replace(/(?<=^export \{ ).*(?= \};$)/m, (list) => list.split(', ').map(marked).join(', '));
  },
};

/** The plugin prints some doc comments at the end of the line before their member, where TypeScript ignores them. */
const commentsOnOwnLines = {
  name: 'comments-on-own-lines',
  renderChunk: (code) => code.replace(/^( *)(\S.*[;{,]) ?(?=\/\*\*\s)/gm, '$1$2\n$1'),
};

/** `B` in `type A as B`. */
const exportedName = (specifier) => specifier.split(' ').at(-1);
