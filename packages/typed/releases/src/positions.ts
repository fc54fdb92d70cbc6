/** Finds the place in the user's files that a place in a bundle comes from. */

import { createHash } from 'node:crypto';
import { SourceMap, type SourceMapping, type SourceMapPayload } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ReleaseParts } from './pack.ts';

/** Lines and columns count from 1, as in a stack. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export type Locate = (line: number, column: number) => Position | undefined;

export const positionText = ({ file, line, column }: Position): string => `${file}:${line}:${column}`;

/** Reads the map only when it is first needed. A map that cannot be read locates nothing. */
export const locator = (readMap: () => string | undefined): Locate => {
  let map: SourceMap | undefined;
  return (line, column) => {
    try {
      map ??= new SourceMap(JSON.parse(readMap() ?? '') as SourceMapPayload);
    } catch {
      return undefined;
    }
    const found: Partial<SourceMapping> = map.findEntry(line - 1, column - 1);
    const { originalSource: file, originalLine = 0, originalColumn = 0 } = found;
    if (file === undefined || found.generatedLine !== line - 1) return undefined;
    return { file, line: originalLine + 1, column: originalColumn + 1 };
  };
};

export const positionAt = (code: string, offset: number, locate: Locate): Position | undefined => {
  const lines = code.slice(0, offset).split('\n');
  return locate(lines.length, lines.at(-1)!.length + 1);
};

/** The project's folder, by the digest of the code. The release itself must not depend on where it was built. */
const roots = new Map<string, string>();

const digestOf = (code: string): string => createHash('sha256').update(code).digest('hex');

export const rememberRoot = (code: string, root: string): void => void roots.set(digestOf(code), root);

/**
 * The comment that gives debuggers the source map. The code must begin on the second line of its script. The comment is
 * empty unless this process has built the code, since the files on the disk match no other release.
 */
export const inlineMapOf = ({ code, map = '' }: ReleaseParts): string => {
  const root = roots.size === 0 ? undefined : roots.get(digestOf(code));
  if (root === undefined) return '';
  try {
    const { sources, names, mappings } = JSON.parse(map) as {
      sources: string[];
      names: string[];
      mappings: string;
    };
    const urls = sources.map((each) => pathToFileURL(resolve(root, each)).href);
    const json = JSON.stringify({ version: 3, sources: urls, names, mappings: `;${mappings}` });
    return `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(json).toString('base64')}`;
  } catch {
    // The map is no part of the hash, so a release must load without it.
    return '';
  }
};
