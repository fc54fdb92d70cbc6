/** Finds the global variables that the user's own code names. Loading the release would miss those in its handlers. */

import type * as Esbuild from 'esbuild';
import { PROCESS } from './api.ts';
import { isLibrary } from './mistakes.ts';

/** The loader provides the first ones. Code that is shared with other platforms tests for the others. */
const IGNORED = new Set([
  ...`module exports require ${PROCESS}`.split(' '),
  ...'window self document localStorage sessionStorage define Deno Bun'.split(' '),
]);

/** esbuild refuses to replace these. */
const KEYWORDS = new Set(
  `break case catch class const continue debugger default delete do else enum export extends false finally for function if
  import in instanceof new null return super switch this throw true try typeof var void while with`.split(
    /\s+/,
  ),
);

const WORD = /[a-z_$][\w$]*/gi;
const OWN_CODE = 'function gaios$own()';
const MARK = 'gaios$global$';
const VARIABLE = /gaios\$global\$([\w$]+)/g;
const ALIAS = /(?<![\w$])([\w$]+) = gaios\$global\$global(?:This)?[;,]/g;
const DESTRUCTURED = /\{([^{}]*)\} = gaios\$global\$global(?:This)?[;,]/g;
const KEY = /(?:^|,)\s*([\w$]+)/g;
const PROPERTY = /(?<![\w$.])([\w$]+)(?:\??\.|\[")([\w$]+)/g;

const captured = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, first = '']) => first);

/** `parts` is the bundle's `code` by file. The result includes the platform's globals, and no computed names. */
export const usedGlobals = async (
  esbuild: typeof Esbuild,
  code: string,
  parts: ReadonlyMap<string, string>,
): Promise<string[]> => {
  const own = [...parts]
    .flatMap(([file, part]) => (isLibrary(file) || /\.(json|sql)$/i.test(file) ? [] : part))
    .join('');
  const words = [...new Set(own.match(WORD))].filter((word) => !KEYWORDS.has(word));
  // esbuild replaces a word only where it is a variable that nothing declares.
  const define = Object.fromEntries(words.map((word) => [word, MARK + word]));
  const marked = await esbuild
    .transform(`${code}\n${OWN_CODE} {\n${own}}`, { define, logLevel: 'silent' })
    .then(
      (result) => result.code.slice(result.code.lastIndexOf(OWN_CODE)),
      // A line of a template that looks like the head of a file cuts a part in two. That must not fail the build.
      () => '',
    );
  const holders = [`${MARK}globalThis`, `${MARK}global`, ...captured(marked, ALIAS)];
  const names = new Set([
    ...captured(marked, VARIABLE),
    ...captured(marked, DESTRUCTURED).flatMap((keys) => captured(keys, KEY)),
    ...[...marked.matchAll(PROPERTY)].flatMap(([, holder = '', name = '']) =>
      holders.includes(holder) ? name : [],
    ),
  ]);
  return [...names].filter((name) => !IGNORED.has(name));
};
