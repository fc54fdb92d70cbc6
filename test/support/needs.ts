/**
 * For tests that need more than Node and npm. Where it is missing they are skipped, and their titles say
 * what to install. `npm test` repeats that in its last lines, and with `CI=true` it counts a skip as a failure.
 */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from '@jest/globals';
import { findOtherNode } from './other-node.ts';

interface Requirement {
  readonly isMet: () => boolean;
  readonly remedy: string;
}

/** The program is run, since a container may have it and forbid its use. */
const program = (packageName: string, name: string, ...args: string[]): Requirement => ({
  isMet: () => spawnSync(name, args, { stdio: 'ignore' }).status === 0,
  remedy: `install the package ${packageName}`,
});

/** Debian keeps the programs of the server off the PATH. */
export const postgresFolder = (): string =>
  spawnSync('pg_config', ['--bindir'], { encoding: 'utf8' }).stdout?.trim() ?? '';

/** `.ci/run` installs the packages that are named here. */
const requirements = {
  age: program('age', 'age', '--version'),
  buildah: program('buildah', 'buildah', '--version'),
  bun: program('bun of conda-forge', 'bun', '--version'),
  chromium: program('chromium', 'chromium', '--version'),
  curl: program('curl', 'curl', '--version'),
  deno: program('deno of conda-forge', 'deno', '--version'),
  dnsmasq: program('dnsmasq-base', 'dnsmasq', '--version'),
  etcd: program('etcd of conda-forge', 'etcd', '--version'),
  git: program('git', 'git', '--version'),
  helm: program('kubernetes-helm of conda-forge', 'helm', 'version'),
  ip: program('iproute2', 'ip', '-V'),
  'kube-apiserver': program('kubernetes-server of conda-forge', 'kube-apiserver', '--version'),
  kubectl: program('kubernetes-client of conda-forge', 'kubectl', 'version', '--client'),
  micromamba: program('micromamba', 'micromamba', '--version'),
  openssl: program('openssl', 'openssl', 'version'),
  postgres: {
    isMet: () => existsSync(`${postgresFolder()}/initdb`),
    remedy: 'install the package postgresql',
  },
  prometheus: program('prometheus', 'prometheus', '--version'),
  promtool: program('prometheus', 'promtool', '--version'),
  'redis-benchmark': program('redis-tools', 'redis-benchmark', '--version'),
  'redis-cli': program('redis-tools', 'redis-cli', '--version'),
  strace: program('strace', 'strace', '-o', '/dev/null', 'true'),
  'systemd-analyze': program('systemd', 'systemd-analyze', '--version'),
  tar: program('tar', 'tar', '--version'),
  taskset: program('util-linux', 'taskset', '--version'),
  weed: program('seaweedfs of conda-forge', 'weed', 'version'),
  'other-node': {
    isMet: () => findOtherNode() !== undefined,
    remedy: 'put both Node.js 20 and a later version on the PATH, and run npm install with version 20',
  },
  xfs_io: program('xfsprogs', 'xfs_io', '-V'),
  'mkfs.ext4': program('e2fsprogs', 'mkfs.ext4', '-V'),
  loop: { ...program('mount', 'losetup', '--find'), remedy: 'run on Linux, with access to loop devices' },
  namespaces: {
    ...program(
      'util-linux',
      'unshare',
      '--map-root-user',
      '--net',
      '--pid',
      '--fork',
      '--mount-proc',
      'true',
    ),
    remedy: 'run on Linux, with the right to make user namespaces',
  },
  history: {
    isMet: () => spawnSync('git', ['cat-file', '-e', 'd9f09a4'], { stdio: 'ignore' }).status === 0,
    remedy: 'use a clone that is not shallow',
  },
  '/proc': { isMet: () => existsSync('/proc/self/status'), remedy: 'run on Linux' },
  root: { isMet: () => process.getuid?.() === 0, remedy: 'run as root' },
} satisfies Record<string, Requirement>;

type Name = keyof typeof requirements;
type Test = (title: string, body: () => void | Promise<void>, timeoutMs?: number) => void;

/** Used in the place of `test`: `needs('strace')('a quorum syncs', async () => { … })`. */
export const needs = (...names: Name[]): Test => {
  const missing = names.find((name) => !requirements[name].isMet());
  if (missing === undefined) return test;
  const note = `[needs ${missing}: ${requirements[missing].remedy}]`;
  // oxlint-disable-next-line jest/no-disabled-tests, jest/expect-expect -- the caller's test
  return (title, body) => test.skip(`${title} ${note}`, body);
};
