/** The programs that a user may name: the systems that Gaios is compared with, and other versions of Node. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join, resolve } from 'node:path';

/** A `PROGRAM` may be on the PATH. A `FOLDER` has the `packages` in its node_modules. */
const peerRows = {
  postgres: { takes: 'PROGRAM', packages: [] },
  pg: { takes: 'FOLDER', packages: ['pg'] },
  etcd: { takes: 'PROGRAM', packages: [] },
  h2load: { takes: 'PROGRAM', packages: [] },
  redis: { takes: 'PROGRAM', packages: [] },
  bullmq: { takes: 'FOLDER', packages: ['bullmq', 'ioredis'] },
  restate: {
    takes: 'FOLDER',
    packages: ['@restatedev/restate-server', '@restatedev/restatectl', '@restatedev/restate-sdk'],
  },
  'restate-node': { takes: 'PROGRAM', packages: [] },
  sqlite3: { takes: 'PROGRAM', packages: [] },
  phxpaxos: { takes: 'PROGRAM', packages: [] },
  redisraft: { takes: 'MODULE', packages: [] },
} as const;

export type Peer = keyof typeof peerRows;
/** Absolute paths. */
export type Peers = Readonly<Partial<Record<Peer, string>>>;
export const peerNames = Object.keys(peerRows) as Peer[];

export interface OtherNode {
  /** Such as 24.16.0. */
  readonly version: string;
  readonly program: string;
}

const variableOf = (peer: Peer): string => `BENCH_${peer.toUpperCase().replace('-', '_')}`;

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

const manifestOf = (folder: string, name: string): string =>
  join(folder, 'node_modules', name, 'package.json');

export const packageVersion = (folder: string, name: string): string =>
  (JSON.parse(readFileSync(manifestOf(folder, name), 'utf8')) as { version: string }).version;

/** Loads packages from a folder in which the user has installed them. */
export const requireFrom = (folder: string): NodeJS.Require => createRequire(join(folder, 'package.json'));

/** The first version number that the program prints for `--version`. */
export const programVersion = (program: string): string => {
  const { stdout, error } = spawnSync(program, ['--version'], { encoding: 'utf8', timeout: 60_000 });
  const [version] = /\d+(?:\.\d+)+/.exec(stdout ?? '') ?? [];
  if (version !== undefined) return version;
  throw new RangeError(`${program} --version: ${error?.message ?? 'it prints no version'}`);
};

const pathOf = (peer: Peer, text: string, source: string, searchPath: string): string => {
  const { takes, packages } = peerRows[peer];
  if (takes === 'FOLDER') {
    const missing = packages.filter((name) => !existsSync(manifestOf(text, name)));
    if (missing.length === 0) return resolve(text);
    throw new RangeError(`${source} ${text}: install ${missing.join(' and ')} in that folder with npm`);
  }
  const folders = takes === 'PROGRAM' && !text.includes('/') ? searchPath.split(delimiter) : [];
  const path = [...folders, '.'].map((folder) => resolve(folder, text)).find(isFile);
  if (path === undefined) throw new RangeError(`${source} ${text}: there is no such file`);
  return path;
};

/** A flag wins over its variable. @throws RangeError if something that is named is not there */
export const peersOf = (
  wanted: readonly Peer[],
  flags: Readonly<Partial<Record<Peer, string | undefined>>>,
  variables: NodeJS.ProcessEnv,
): Peers => {
  const peers: Partial<Record<Peer, string>> = {};
  for (const peer of wanted) {
    const text = flags[peer] ?? variables[variableOf(peer)] ?? '';
    const source = flags[peer] === undefined ? variableOf(peer) : `--${peer}`;
    if (text !== '') peers[peer] = pathOf(peer, text, source, variables['PATH'] ?? '');
  }
  return peers;
};

/** The remark that a side was left out, and how to get it. Empty if all that it needs is named, or was not asked for. */
export const leftOut = (
  { peers, alone }: { readonly peers: Peers; readonly alone: boolean },
  side: string,
  needs: readonly Peer[],
): string[] => {
  const missing = needs.filter((peer) => peers[peer] === undefined);
  if (alone || missing.length === 0) return [];
  const flags = missing.map((peer) => `--${peer} ${peerRows[peer].takes}`).join(' ');
  return [`${side} was not measured. Pass ${flags}, or set ${missing.map(variableOf).join(' and ')}.`];
};

/** @throws RangeError unless the folder has a Node */
export const otherNodeOf = (folder: string): OtherNode => {
  const program = resolve(folder, 'bin', 'node');
  if (!isFile(program)) throw new RangeError(`--node ${folder}: there is no bin/node in that folder`);
  return { version: programVersion(program), program };
};
