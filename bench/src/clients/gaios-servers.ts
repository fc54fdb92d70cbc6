/** Three processes of `gaios serve` on loopback, with one group and the default options. */

import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { connect } from '@gaios/client';
import { commandOf, flagsOf, type Build } from '../harness/builds.ts';
import { freePorts, TOKEN } from '../harness/work-dir.ts';
import { oneZone, type FromAfar } from '../peers/relay.ts';
import { Servers } from '../peers/servers.ts';

const NODE_IDS = [1, 2, 3];

const addressOf = (port: number): string => `127.0.0.1:${port}`;

const answers = async (address: string): Promise<boolean> => {
  await (await connect(address, { token: TOKEN, timeoutMs: 1_000 })).close();
  return true;
};

interface Launch {
  /** The file of the command `gaios`. Default: that of the build's workspace. */
  readonly command?: string;
  /** More environment variables for the node with that index. */
  readonly variablesOf?: (at: number) => NodeJS.ProcessEnv;
  /** How the nodes reach each other. Default: directly. */
  readonly fromAfar?: FromAfar;
  /** The index of the node in whose zone the clients are. Default: they reach all nodes directly. */
  readonly clientsNear?: number;
}

/**
 * Starts the nodes of a cluster. Without a `module`, they serve the recipes. A client learns the other nodes from the
 * one at `address`.
 */
export const startGaiosServers = async (
  build: Build,
  parentFolder: string,
  module?: URL,
  flags: Readonly<Record<string, string | number>> = {},
  { command = commandOf(build), variablesOf, fromAfar = oneZone, clientsNear }: Launch = {},
): Promise<{ servers: Servers; address: string; addresses: string[] }> => {
  // Only a process that exits in order writes its profile.
  const servers = new Servers(parentFolder, build.cpuProfiles === undefined ? {} : { stopSignal: 'SIGTERM' });
  const ports = await freePorts(2 * NODE_IDS.length);
  const [peerPorts, clientPorts] = [ports.slice(0, NODE_IDS.length), ports.slice(NODE_IDS.length)];
  const peers = (await Promise.all(peerPorts.map(fromAfar))).map(addressOf);
  const addresses = clientPorts.map(addressOf);
  const secretFile = join(servers.folder, 'secret');
  writeFileSync(secretFile, randomBytes(16).toString('hex'), { mode: 0o600 });
  const tokenFile = join(servers.folder, 'token');
  writeFileSync(tokenFile, TOKEN, { mode: 0o600 });
  for (const [at, nodeId] of NODE_IDS.entries()) {
    const options = {
      'node-id': nodeId,
      nodes: NODE_IDS.map((id, index) => `${id}=${peers[index]}`).join(','),
      'listen-address': addressOf(peerPorts[at]!),
      'data-dir': join(servers.folder, String(nodeId)),
      'secret-file': secretFile,
      'clients-address': addresses[at],
      'clients-token-file': tokenFile,
      ...(clientsNear !== undefined &&
        at !== clientsNear && { 'clients-advertise': addressOf(await fromAfar(clientPorts[at]!)) }),
      ...flags,
    };
    const args = [
      ...flagsOf(build, `node ${nodeId}`),
      command,
      'serve',
      ...(module === undefined ? [] : [fileURLToPath(build.programOf?.(module) ?? module)]),
      ...Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]),
    ];
    servers.spawn(build.node?.program ?? process.execPath, args, variablesOf?.(at));
  }
  for (const address of addresses) await servers.until(`${address} accepts clients`, () => answers(address));
  return { servers, address: addresses[0]!, addresses };
};
