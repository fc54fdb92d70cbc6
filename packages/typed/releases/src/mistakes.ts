/** Finds what a release cannot contain, and says where it is. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Message, Metafile } from 'esbuild';
import { GAIOS_EXPORTS, PROCESS } from './api.ts';
import { positionAt, type Locate } from './positions.ts';

export interface Mistake {
  /** From the root of the project. */
  readonly file?: string | undefined;
  readonly line?: number | undefined;
  readonly text: string;
}

export const NO_ENVIRONMENT =
  'a release sees no environment variables, because they can differ between nodes. Write the value in the code, or keep it in the state and set it with a command';
export const OF_THE_SERVER =
  'this is the module of the server, which is no part of a release. Name the module that exports your machines, in a file of its own. To build the server as well, add --out dist/server.mjs';
const NO_FILES =
  'a release has no file or folder of its own, because the cluster keeps only its code. Import the data as a .json or .sql file';
const DYNAMIC = 'the name of this module is computed, so it cannot be bundled. Import it by a fixed name';

/** The build replaces each of these with a variable of its own, which is easy to find in the bundle. */
export const MARKED: Readonly<Record<string, string>> = {
  process: PROCESS,
  'globalThis.process': PROCESS,
  'global.process': PROCESS,
  'import.meta.env': `${PROCESS}.env`,
  'import.meta': 'gaios$file',
  __dirname: 'gaios$file$folder',
  __filename: 'gaios$file$name',
};

/** The names for what remains in libraries. They are not defined, and an error quotes them. */
export const UNMARKED: Readonly<Record<string, string>> = {
  gaios$file: 'import_meta_in_a_release',
  gaios$file$folder: '__dirname_in_a_release',
  gaios$file$name: '__filename_in_a_release',
};

/** The warnings of esbuild that are mistakes here, by their ids. */
export const WARNINGS: Readonly<Record<string, string>> = {
  'unsupported-dynamic-import': DYNAMIC,
  'unsupported-require-call': DYNAMIC,
};

export const isLibrary = (file: string): boolean => /(^|\/)node_modules\//.test(file);

export const mistakeOf = ({ id, text, location }: Message): Mistake => ({
  file: location?.file,
  line: location?.line,
  text: WARNINGS[id] ?? reworded(text),
});

/** These errors of esbuild have no id. */
const reworded = (text: string): string => {
  if (text.startsWith('Top-level await '))
    return 'a release cannot use `await` at its top level, because it is loaded between two entries of the log. Move that work into `start`, or into a performer';
  return text.replace(
    /^No loader is configured for \S+ files: /,
    'a release can import code, .json files and .sql files, but not ',
  );
};

const USES = /(typeof )?gaios\$process\b(?:\??\.(\w+))?|gaios\$file\b|\bimport_gaios\d*\.(\w+)/g;

/**
 * Looks at the bundle, so code that nothing uses is no mistake. A library may read `process.env`, as many do for
 * `NODE_ENV`; it finds no variables there.
 */
export const usesIn = (code: string, locate: Locate): Mistake[] =>
  [...code.matchAll(USES)].flatMap((match) => {
    const text = whyNotUsable(match);
    const position = text === undefined ? undefined : positionAt(code, match.index, locate);
    if (text === undefined || position === undefined) return [];
    return isLibrary(position.file) && match[3] === undefined ? [] : [{ ...position, text }];
  });

const whyNotUsable = ([whole, typeOf, property, name]: RegExpExecArray): string | undefined => {
  if (whole === 'gaios$file') return NO_FILES;
  if (name !== undefined)
    return (GAIOS_EXPORTS as readonly string[]).includes(name)
      ? undefined
      : `a release cannot use \`${name}\` of gaios. Move this code into the module that starts the node`;
  // Whoever takes the whole object may read its `env`.
  return property === 'env' || (property ?? typeOf) === undefined ? NO_ENVIRONMENT : undefined;
};

/** The code that the bundle has of each file. esbuild drops what nothing uses, and puts the path before the rest. */
export const codeByFile = (code: string, { inputs }: Metafile): Map<string, string> => {
  const heads = [...code.matchAll(/^\/\/ (.+)$/gm)].filter(([, file = '']) => Object.hasOwn(inputs, file));
  const parts = new Map<string, string>();
  for (const [at, { 1: file = '', index }] of heads.entries())
    parts.set(file, (parts.get(file) ?? '') + code.slice(index, heads[at + 1]?.index));
  return parts;
};

/** esbuild also warns of code that it then drops. It has turned each `import()` into `require()`. */
export const hasComputedImport = (code = ''): boolean => /\brequire\((?!"[^"]*"\))/.test(code);

/** These are only warnings, since the machines may never reach that part of a library. */
export const ownFilesIn = (
  parts: ReadonlyMap<string, string>,
  { inputs }: Metafile,
  root: string,
): Mistake[] =>
  [...parts]
    .filter(([file, code]) => isLibrary(file) && /(?<!typeof )gaios\$file/.test(code))
    .map(([file]) => {
      const { name, ...place } = importOf(file, inputs, root);
      const text = `${name} looks for its own files with __dirname, __filename or import.meta (${file}). A release has no files, so that code throws if it runs. If your machines need it, use the library in a performer, or choose another one`;
      return { ...place, text };
    });

/** The usual ways of a package to find its compiled file. */
const ADDON_LOADER = /^(bindings|node-gyp-build.*|(@mapbox\/)?node-pre-gyp)$/;

export const addonsIn = (parts: ReadonlyMap<string, string>, { inputs }: Metafile, root: string): Mistake[] =>
  Object.entries(inputs)
    .filter(([file, { imports }]) => {
      // An addon has no code in the bundle, so its importers show whether it is used.
      const users = file.endsWith('.node') ? importersOf(file, inputs) : [file];
      if (users.every((each) => isLibrary(each) && !parts.has(each))) return false;
      const folder = /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0];
      return (
        file.endsWith('.node') ||
        imports.some(({ path, original = path }) => ADDON_LOADER.test(original)) ||
        (folder !== undefined && existsSync(join(root, folder, 'binding.gyp')))
      );
    })
    .map(([file]) => {
      const { name, ...place } = importOf(file, inputs, root);
      const text = `${name} needs a native addon, which a release cannot contain. Use it in a performer, or choose a library in JavaScript`;
      return { ...place, text };
    });

const importersOf = (file: string, inputs: Metafile['inputs']): string[] =>
  Object.keys(inputs).filter((each) => inputs[each]!.imports.some(({ path }) => path === file));

interface Import extends Omit<Mistake, 'text'> {
  readonly name: string;
}

/** The import in the user's own code that leads to the file. */
export const importOf = (file: string, inputs: Metafile['inputs'], root: string): Import => {
  // The set grows while it is walked.
  const reached = new Set([file]);
  for (const imported of reached)
    for (const [importer, { imports }] of Object.entries(inputs)) {
      const name = imports.find(({ path }) => path === imported)?.original;
      if (name === undefined) continue;
      if (!isLibrary(importer)) return { name, file: importer, line: lineOf(join(root, importer), name) };
      reached.add(importer);
    }
  return { name: file };
};

const lineOf = (path: string, name: string): number | undefined => {
  const quoted = ["'", '"', '`'].map((quote) => quote + name + quote);
  const lines = readFileSync(path, 'utf8').split('\n');
  return lines.findIndex((line) => quoted.some((each) => line.includes(each))) + 1 || undefined;
};
