/**
 * Another version of Gaios, to compare this one with. Its nodes run this checkout's benchmark on its own libraries, so
 * both versions get the same load, also in rows that the other did not know.
 */

import { cpSync, existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildRelease, FIRST_RELEASE } from './release.ts';
import { makeFolder } from './work-dir.ts';

export interface Checkout {
  readonly name: string;
  /** The copy of one of the benchmark's programs that imports the libraries of that checkout. */
  readonly programOf: (own: URL) => URL;
}

const OWN_BUILD = new URL('..', import.meta.url);

export const isCommit = (text: string): boolean => /^[0-9a-f]{7,40}$/.test(text) && !existsSync(text);

export const isBuilt = (folder: string): boolean =>
  ['dist/main.js', 'node_modules'].every((path) => existsSync(resolve(folder, 'bench', path)));

/** `source`: a built checkout, or a commit, which is built at its first use. */
export const openCheckout = async (source: string, parentFolder: string): Promise<Checkout> => {
  const root = isCommit(source) ? await buildRelease(source) : resolve(source);
  const folder = makeFolder(parentFolder);
  cpSync(OWN_BUILD, folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  symlinkSync(join(root, 'bench', 'node_modules'), join(folder, 'node_modules'));
  // An exported tree does not know its commit. Only in the first release did the benchmarks have no subfolders.
  const isFirst = existsSync(join(root, 'bench', 'src', 'node-child.ts'));
  return {
    name: isFirst ? FIRST_RELEASE : basename(source),
    programOf: (own) => pathToFileURL(join(folder, own.href.slice(OWN_BUILD.href.length))),
  };
};
