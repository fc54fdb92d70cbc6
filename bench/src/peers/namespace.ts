/**
 * Runs the whole benchmark in a network namespace that has only loopback. phxpaxos takes unauthenticated messages on all
 * addresses, and Restate asks GitHub for its latest release, even when its telemetry is off.
 */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import { isCommit } from '../harness/builds.ts';
import type { Plan } from '../harness/plan.ts';
import { buildRelease } from '../harness/release.ts';

/** The user stays the same, since PostgreSQL would not run as a mapped root. */
const AS_USER = process.getuid?.() === 0 ? [] : ['--map-current-user', '--keep-caps'];
const UNSHARE = [...AS_USER, '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

export const needsNamespace = ({ peers }: Plan): boolean =>
  (peers.phxpaxos !== undefined || peers.restate !== undefined) &&
  Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ internal }) => !internal));

/** Starts this command again, and resolves with its exit code. */
export const runInNamespace = async ({ against, say }: Plan): Promise<number> => {
  const { status, stderr, error } = spawnSync('unshare', [...UNSHARE, 'true'], { encoding: 'utf8' });
  if (status !== 0) {
    say(
      `phxpaxos and Restate run only in a network namespace, and none could be made: ${error?.message ?? stderr}`,
    );
    say('Install unshare and ip (Debian: util-linux, iproute2), or use a container that has no network.');
    return 2;
  }
  // Installing needs the network.
  if (against !== undefined && isCommit(against)) await buildRelease(against);
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const child = spawn('unshare', [...UNSHARE, ...command], { stdio: 'inherit' });
  process.on('exit', () => child.kill());
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 2;
};
