/**
 * Gives debuggers the source map of a release. Only code that this process has built gets one, since the files on the disk
 * do not match any other release.
 */

import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ReleaseParts } from './pack.ts';

/** The project's folder, by the digest of the code. The release itself must not depend on where it was built. */
const roots = new Map<string, string>();

const digestOf = (code: string): string => createHash('sha256').update(code).digest('hex');

export const rememberRoot = (code: string, root: string): void => void roots.set(digestOf(code), root);

/** The comment to append to the code, which must begin on the second line of its script. It may be empty. */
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
