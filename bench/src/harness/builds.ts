/**
 * The builds of Gaios that a run measures: this checkout, another version, and this checkout under other versions of
 * Node. Another version runs this checkout's benchmark on its own libraries, so both versions get the same load, also in
 * rows that the other did not know.
 */

import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Child, profiled } from './child.ts';
import type { OtherNode } from './programs.ts';
import { buildRelease, FIRST_RELEASE } from './release.ts';
import { makeFolder } from './work-dir.ts';

export interface Build {
  readonly name: string;
  /** Whether it is another version of Gaios, which this one must not fall behind. */
  readonly isVersion?: boolean;
  /** Default: the Node that runs the benchmark. */
  readonly node?: OtherNode;
  /** The folder in which its processes leave CPU profiles. */
  readonly cpuProfiles?: string | undefined;
  /** Further flags of Node for its processes. */
  readonly flags?: readonly string[];
  /** Its checkout. Default: this one. */
  readonly root?: string;
  /** The copy of one of the benchmark's programs that imports the libraries of this build. */
  readonly programOf?: (own: URL) => URL;
}

interface Wanted {
  /** A built checkout, or a commit, which is built at its first use. */
  readonly against: string | undefined;
  readonly nodes: readonly OtherNode[];
  readonly cpuProfiles: string | undefined;
  readonly folder: string;
}

const OWN_BUILD = new URL('..', import.meta.url);

export const isCommit = (text: string): boolean => /^[0-9a-f]{7,40}$/.test(text) && !existsSync(text);

export const isBuilt = (folder: string): boolean =>
  ['dist/main.js', 'node_modules'].every((path) => existsSync(resolve(folder, 'bench', path)));

export const openVersion = async (source: string, parentFolder: string): Promise<Build> => {
  const root = isCommit(source) ? await buildRelease(source) : resolve(source);
  const outer = makeFolder(parentFolder);
  // The benchmarks of older versions have no zod.
  mkdirSync(join(outer, 'node_modules'));
  symlinkSync(new URL('../node_modules/zod', OWN_BUILD), join(outer, 'node_modules', 'zod'));
  const folder = join(outer, 'bench');
  cpSync(OWN_BUILD, folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  symlinkSync(join(root, 'bench', 'node_modules'), join(folder, 'node_modules'));
  // An exported tree does not know its commit. Only in the first release did the benchmarks have no subfolders.
  const isFirst = existsSync(join(root, 'bench', 'src', 'node-child.ts'));
  return {
    name: isFirst ? FIRST_RELEASE : basename(source),
    isVersion: true,
    root,
    programOf: (own) => pathToFileURL(join(folder, own.href.slice(OWN_BUILD.href.length))),
  };
};

/** This checkout comes first. */
export const openBuilds = async ({ against, nodes, cpuProfiles, folder }: Wanted): Promise<Build[]> => [
  { name: 'Gaios', cpuProfiles },
  ...(against === undefined ? [] : [await openVersion(against, folder)]),
  ...nodes.map((node) => ({
    name: 'Gaios',
    node,
    cpuProfiles: cpuProfiles && join(cpuProfiles, `v${node.version}`),
  })),
];

/** The file of the command `gaios`. */
export const commandOf = ({ root = fileURLToPath(new URL('../..', OWN_BUILD)) }: Build): string =>
  join(root, 'packages', 'cli', 'dist', 'main.js');

/** Node's flags for a process of a build. Its CPU profile goes into a folder that is named after `title`. */
export const flagsOf = ({ cpuProfiles, flags = [] }: Omit<Build, 'name'>, title: string): string[] => [
  ...flags,
  ...profiled(cpuProfiles && join(cpuProfiles, title.replaceAll(' ', '-'))),
];

/** Starts one of the benchmark's programs on a build. */
export const launch = (
  build: Omit<Build, 'name'>,
  entry: URL,
  title: string,
  through: readonly string[] = [],
): Child =>
  new Child(build.programOf?.(entry) ?? entry, title, flagsOf(build, title), through, build.node?.program);
