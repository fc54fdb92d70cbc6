/**
 * Runs single-node clusters with an admin port, over real sockets and folders, and closes everything that a test opens.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Node, type ClientsOptions, type NodeOptions } from 'gaios';
import { freePort } from '../support/ports.ts';

const closers: (() => Promise<void> | void)[] = [];

/** Registers a function that runs at the end of the test, the last registered first. */
export const closesLater = (close: () => Promise<void> | void): void => void closers.push(close);

export const closeAll = async (): Promise<void> => {
  for (const close of closers.splice(0).toReversed()) await close();
};

const opened = (clients: ClientsOptions): ClientsOptions => {
  const { token, authenticate, tls = {} } = clients;
  const isGuarded = (token ?? authenticate) !== undefined || 'ca' in tls || 'caFile' in tls;
  return isGuarded ? clients : { allowAnonymous: true, ...clients };
};

/** Resolves when the node leads and serves group 0. A client port without credentials gets `allowAnonymous`. */
export const runAlone = async (more: Partial<NodeOptions> = {}): Promise<Node> => {
  const dataDir = mkdtempSync(join(tmpdir(), 'gaios-admin-'));
  closesLater(() => rmSync(dataDir, { recursive: true, force: true }));
  const nodes = [{ nodeId: 1, address: `127.0.0.1:${await freePort()}` }];
  const adminAddress = '127.0.0.1:0';
  // With `bootstrap`, it may grow without a restart.
  const options = { nodeId: 1, nodes, dataDir, synchronous: 'off', adminAddress, bootstrap: true } as const;
  const node = await Node.run({
    ...options,
    ...more,
    ports: { trustsBootstrap: true, ...more.ports },
    ...(more.clients && { clients: opened(more.clients) }),
  });
  closesLater(() => node.close());
  await node.waitFor({ groupIdx: 0, leader: 1 });
  await node.readBarrier(0);
  return node;
};
