/** Finds a second Node.js, for tests in which versions meet. Such a test begins with `needs('other-node')`. */

import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface NodeProgram {
  /** For `spawn`, or as the `execPath` of `fork`. It runs this checkout as it is. */
  readonly path: string;
  readonly major: number;
  readonly sqliteVersion: string;
}

const PROBE = `JSON.stringify({
  path: process.execPath,
  major: Number.parseInt(process.versions.node),
  sqliteVersion: new (require('better-sqlite3'))().prepare('SELECT sqlite_version()').pluck().get(),
})`;

const describeNode = (path: string): NodeProgram | undefined => {
  const cwd = fileURLToPath(new URL('../..', import.meta.url));
  const { status, stdout } = spawnSync(path, ['-p', PROBE], { cwd, encoding: 'utf8' });
  return status === 0 ? JSON.parse(stdout) : undefined;
};

/** The first Node.js on the PATH that has another SQLite than this process. So exactly one of the two is Node.js 20. */
export const findOtherNode = (): NodeProgram | undefined => {
  const own = describeNode(process.execPath);
  return (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((folder) => describeNode(join(folder, 'node')))
    .find((each) => each !== undefined && each.sqliteVersion !== own?.sqliteVersion);
};

/** Node.js 20 and a later version, one of which runs this test. */
export const oldAndNewNode = (): [NodeProgram, NodeProgram] => {
  const [own, other] = [describeNode(process.execPath)!, findOtherNode()!];
  return own.major < other.major ? [own, other] : [other, own];
};
