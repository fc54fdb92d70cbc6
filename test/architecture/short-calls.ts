/**
 * The rule that no call goes unchecked that may do less than it was asked, and says so only in its result. The rule sees
 * no types, so it knows such calls by their names and arguments. It cannot tell whether a result is used well.
 */

import type { SourceFile, UnusedResult } from './source-file.ts';

const ALWAYS = new Set(['encodeInto', 'readSync', 'readvSync', 'writeSync', 'writevSync', 'readv', 'writev']);
const COUNTS = new Set(['bytesRead', 'bytesWritten', 'read', 'written']);
const BUFFER = /(bytes|buffer|frame|header|input)$/i;

const mayDoLess = ({ name, receiver, argumentCount, isAwaited }: UnusedResult): boolean => {
  if (ALWAYS.has(name)) return true;
  if (receiver === '') return false;
  // `Buffer.copy` stops at the end of its target, where `set` throws.
  if (name === 'copy') return argumentCount > 0 && !isAwaited;
  if (name === 'write' && !isAwaited) return BUFFER.test(receiver);
  // A `FileHandle`. The `write` of the file port has two arguments, and writes all.
  if (name === 'write') return argumentCount > 2 || /handle$/i.test(receiver);
  return name === 'read' && isAwaited && /(file|handle)$/i.test(receiver);
};

export const shortCallsAreChecked = ({ files }: { readonly files: readonly SourceFile[] }): string[] =>
  files
    .filter(({ path }) => /^(packages|examples|proto)\//.test(path))
    .flatMap(({ path, unusedResults }) =>
      unusedResults
        .filter((call) => mayDoLess(call) && !call.taken.some((field) => COUNTS.has(field)))
        .map(({ name }) => `${path} ignores how much ${name}() has done`),
    );
