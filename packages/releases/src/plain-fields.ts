/**
 * Removes the calls that name arrow functions in the fields of libraries' classes.
 *
 * With `keepNames`, esbuild turns the field `run = () => {}` into `run = __name(() => {}, "run")`. That call is slow, and is
 * made for each new object, such as each query of an ORM. Without it, JavaScript gives the function the same name.
 *
 * All other such calls stay. A database recognizes a migration step by its text, calls included, and any function may be a
 * step. But a class at the top level is in no function. The user's own classes stay as they are, too: their comments and
 * layout decide whether a pattern matches, and must not change the hash of a release.
 */

import { isLibrary } from './mistakes.ts';

/** esbuild puts the path of each file before its code. */
const FILE_START = /^(?=\/\/ )/m;
const TOP_LEVEL_CLASS = /^var \S+ = class\b.*\{\n(?: .*\n)*\};$/gm;
/** The function has no template literal, so its indentation shows where it ends. */
const NAMED_FIELD =
  /^ {2}(\w+) = \/\* @__PURE__ \*\/ __name\(((?:async )?\([^`\n]*\) => \{\n(?: {4}[^`\n]*\n)* {2}\}), "\1"\);$/gm;
/** Takes the place of the call. It is as long, so the source map still fits. */
const PLACEHOLDER = '/* gaios$plain$field */';

/** `code` is a bundle in esbuild's layout. `compact` drops its comments. */
export const withPlainFields = async <Result extends { readonly code: string }>(
  code: string,
  compact: (code: string) => Promise<Result>,
): Promise<Result> => {
  const plain = await compact(code.split(FILE_START).map(plainFile).join(''));
  // A placeholder that is still there is no comment: a library has such code in a template literal.
  return plain.code.includes(PLACEHOLDER) ? compact(code) : plain;
};

const plainFile = (file: string): string =>
  isLibrary(/^\/\/ (.*)/.exec(file)?.[1] ?? '')
    ? file.replace(TOP_LEVEL_CLASS, (text) =>
        text.replace(NAMED_FIELD, (_, name, arrow) => `  ${name} = ${PLACEHOLDER}${arrow};`),
      )
    : file;
