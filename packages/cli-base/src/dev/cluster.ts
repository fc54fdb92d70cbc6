/** The folder, the ports and the options of the three nodes of `gaios dev`. */

import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, usageError } from '../failure.ts';
import { HOST, type ReservedPorts } from './ports.ts';

export const NODE_IDS = [1, 2, 3];
/** How far each kind of port is from `--port`, to which the node's id is added as well. */
const OFFSETS = { peer: 0, admin: 100, clients: 200 };

export const DEV_PORT = 7100;
export const DEV_PORT_MAX = 65_000;

export type DevNode = { readonly nodeId: number } & Readonly<Record<keyof typeof OFFSETS, string>>;

/** Reserves all ports before any node starts. With port 0, the system chooses them. Rejects with CliError. */
export const devNodes = async (
  ports: ReservedPorts,
  port: number,
  count = NODE_IDS.length,
): Promise<DevNode[]> => {
  const nodes: DevNode[] = [];
  for (const nodeId of NODE_IDS.slice(0, count)) {
    const at = (offset: number): Promise<string> =>
      ports.reserve(port === 0 ? 0 : port + offset + nodeId).then(
        (reserved) => `${HOST}:${reserved}`,
        (error: unknown) => {
          throw new CliError(`${(error as Error).message}: choose other ports with --port`);
        },
      );
    nodes.push({
      nodeId,
      peer: await at(OFFSETS.peer),
      admin: await at(OFFSETS.admin),
      clients: await at(OFFSETS.clients),
    });
  }
  return nodes;
};

/**
 * Makes a secret, unless the folder has it, and returns its file. The commands that change a cluster need the `secret`,
 * also on loopback. The `token` lets `gaios call` past the module's `authenticate`, and into a copy.
 */
export const devSecret = (folder: string, name: 'secret' | 'token' = 'secret'): string => {
  const file = join(folder, name);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    if (!existsSync(file)) writeFileSync(file, `${randomBytes(32).toString('hex')}\n`, { mode: 0o600 });
  } catch (error) {
    throw usageError(`--data-dir: ${(error as Error).message}`, error);
  }
  return file;
};

/** The options of one node of `gaios dev`, by key, as `readOptions` takes them. */
export const devSettings = (
  own: DevNode,
  nodes: readonly DevNode[],
  folder: string,
): Record<string, string | number | boolean> => ({
  nodeId: own.nodeId,
  nodes: nodes.map(({ nodeId, peer }) => `${nodeId}=${peer}`).join(','),
  dataDir: join(folder, `node-${own.nodeId}`),
  secretFile: devSecret(folder),
  adminAddress: own.admin,
  development: true,
  'clients.address': own.clients,
  logLevel: 'warn',
});
