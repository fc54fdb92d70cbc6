/** Nodes in the row's own process, where their event loop and their heap can be watched. Options have their defaults. */

import { writeFileSync } from 'node:fs';
import { connect, type Client } from '@gaios/client';
import { Node, type NodeOptions } from 'gaios';
import { freePorts, TOKEN } from '../harness/work-dir.ts';
import type { Scene } from './scene.ts';

/** Only detects hangs, so that a busy computer fails no call. */
export const TIMEOUT_MS = 120_000;
export const SECRET = 'the-secret-of-the-benchmarks-0123456789';

export interface Served {
  readonly node: Node;
  /** To start the node again. */
  readonly options: NodeOptions;
  /** The port for clients, as host:port. It takes `TOKEN`. */
  readonly address: string;
  readonly adminAddress: string;
  /** With these, `scene.gaios` finds both ports, and may use them. */
  readonly variables: NodeJS.ProcessEnv;
}

export type Options = Omit<Partial<NodeOptions>, 'clients'> & {
  readonly clients?: Partial<NonNullable<NodeOptions['clients']>>;
};

export const runNode = async (scene: Scene, options: NodeOptions): Promise<Node> => {
  const node = await Node.run(options);
  scene.defer(() => node.close());
  return node;
};

/** Resolves when group 0 serves. `optionsOf` gets the data folder of a node, and its id. */
export const startNodes = async (
  scene: Scene,
  count: number,
  optionsOf: (dataDir: string, nodeId: number) => Options,
): Promise<Served[]> => {
  const addresses = (await freePorts(3 * count)).map((port) => `127.0.0.1:${port}`);
  const nodes = addresses.splice(0, count).map((address, at) => ({ nodeId: at + 1, address }));
  writeFileSync(scene.path('token'), TOKEN, { mode: 0o600 });
  writeFileSync(scene.path('secret'), SECRET, { mode: 0o600 });
  const start = async ({ nodeId }: { nodeId: number }): Promise<Served> => {
    const [address = '', adminAddress = ''] = addresses.splice(0, 2);
    const dataDir = scene.path(`node-${nodeId}`);
    const own = optionsOf(dataDir, nodeId);
    const options = {
      nodeId,
      nodes,
      dataDir,
      adminAddress,
      secret: SECRET,
      timeoutMs: TIMEOUT_MS,
      ...own,
      clients: { address, token: TOKEN, ...own.clients },
    } as NodeOptions;
    const variables = {
      GAIOS_ADMIN: adminAddress,
      GAIOS_SECRET_FILE: scene.path('secret'),
      GAIOS_CLIENTS: address,
      GAIOS_CLIENTS_TOKEN_FILE: scene.path('token'),
    };
    return { node: await runNode(scene, options), options, address, adminAddress, variables };
  };
  const served = await Promise.all(nodes.map(start));
  await Promise.all(served.map(({ node }) => node.readBarrier(0)));
  return served;
};

export const startNode = async (scene: Scene, optionsOf: (dataDir: string) => Options): Promise<Served> =>
  (await startNodes(scene, 1, optionsOf))[0]!;

export const clientOf = async (scene: Scene, address: string, token = TOKEN): Promise<Client> => {
  const client = await connect(address, { token, timeoutMs: TIMEOUT_MS });
  scene.defer(() => client.close());
  return client;
};
